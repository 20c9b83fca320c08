// Reads a dump from the repository as a stream. It changes nothing, so any manager may do it, also beside a backup.
import { PassThrough } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { dataText } from '../../shared/model/volumes/volume.ts';
import type { RestoreWish } from '../../shared/protocol/backup.ts';
import { shellWord } from '../../shared/text.ts';
import { FILENAMES } from '../../worker/backup/catalog.ts';
import { backupFailed, backupInvalid } from '../../worker/backup/errors.ts';
import { backupsUpTo, choosePart, idOf, type Moment, momentFlag, sourceText } from './choose.ts';
import { backupsToRestore, watchRestic } from './failed_restore.ts';
import type { Run } from './run.ts';

export interface Dump {
  /** The id and the time of its backup. */
  readonly source: string;
  /** The same of the last backup with earlier data. */
  readonly earlier: string | undefined;
  /** A sentence, if the last good backup has left the repository. */
  readonly vanished: string | undefined;
  /** Ends well only if restic does. */
  readonly bytes: AsyncIterable<Uint8Array>;
}

/** Resolves at the first byte, so that most failures still have an answer with their reason. */
export async function readDump(run: Run, wish: RestoreWish, moment: Moment): Promise<Dump> {
  const { node, restic, signal } = run;
  const [name, other] = wish.names;
  if (name === undefined || other !== undefined || wish.as !== '') {
    throw backupInvalid('--stdout takes one volume or folder, and no --as');
  }
  const from = wish.node === '' ? '' : (await node.control().getNode({ ref: wish.node }, run)).id;
  const { backups: listed, vanished } = await backupsToRestore(run);
  const all = backupsUpTo(listed, moment, node.status().clusterId, run.backups);
  const backups = all.map((backup) => ({
    ...backup,
    parts: backup.parts.filter(({ nodeId }) => from === '' || nodeId === from),
  }));
  const home = await node.backup().describeData({ name, nodeId: from }, run);
  const last = choosePart(
    backups,
    moment,
    from === '' && home.from !== '' ? home : { ...home, from, otherHomes: [] },
  );
  if (last === undefined) {
    throw backupFailed(`no backup has ${dataText(name)}: see \`skein backup ls\``);
  }
  if (last.part.kind !== 'dump') {
    throw backupFailed(
      `the backup of ${dataText(name)} has files, and no dump: restore it with \`skein volume restore ${momentFlag(moment, last.backup)}${shellWord(name)}\``,
    );
  }
  const output = new PassThrough({ signal });
  const hasBytes = new Promise((resolve, reject) => output.once('readable', resolve).on('error', reject));
  watchRestic(run, { names: [name], backup: idOf(last.backup) }, () =>
    restic.read(last.part.snapshotId, FILENAMES.dump, signal, (file) =>
      pipeline(file, output, { end: false }),
    ),
  ).then(
    () => output.end(),
    (error: Error) => output.destroy(error),
  );
  await hasBytes;
  return {
    source: sourceText(last.backup),
    earlier: last.earlier && sourceText(last.earlier),
    vanished,
    bytes: output,
  };
}
