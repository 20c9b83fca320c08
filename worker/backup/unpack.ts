// Has restic write one folder or dump of a snapshot into a scratch folder.
import { chmod, lstat, mkdir, realpath, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { endsWithin } from '../../shared/async/time_limit.ts';
import type { Clock } from '../../shared/clock.ts';
import { RECEIPT_FILE } from '../volume/shipped/receive.ts';
import { runTool } from '../volume/tool.ts';
import { FILENAMES } from './catalog.ts';
import { backupFailed } from './errors.ts';
import { mendTree } from './likeness.ts';
import type { Restic, Work } from './restic.ts';

const TOOL_MS = 24 * 3_600_000;

export interface RestoreWork extends Work {
  /** Takes a sentence about what differs from the saved files. */
  readonly onNote: (text: string) => void;
}

export interface Packed {
  readonly snapshotId: string;
  /** In the snapshot. Empty for a dump. */
  readonly path: string;
}

/** A volume with shipped files has one. Without it, a deploy cannot tell which files the application has changed. */
export function receiptBeside(folder: string): string {
  return join(dirname(folder), RECEIPT_FILE);
}

export async function hasReceipt(folder: string): Promise<boolean> {
  return (await lstat(receiptBeside(folder)).catch(() => undefined))?.isFile() === true;
}

/** @returns a folder below `scratch`, with the owner and mode of the saved one */
export async function unpack(
  { clock, restic }: { readonly clock: Clock; readonly restic: Restic },
  { snapshotId, path }: Packed,
  scratch: string,
  { signal, onProgress, onNote }: RestoreWork,
): Promise<string> {
  await rm(scratch, { recursive: true, force: true });
  await mkdir(scratch, { mode: 0o700 });
  const root = join(await realpath(scratch), 'root');
  const began = clock.monotonic();
  const restoring = restic.restore(
    snapshotId,
    path === '' ? [`/${FILENAMES.dump}`] : [path, receiptBeside(path)],
    root,
    signal,
  );
  // restic 0.14 tells nothing while it restores.
  while (!(await endsWithin(clock, 1_000, restoring))) {
    onProgress(`${Math.round((clock.monotonic() - began) / 1_000)} s`);
  }
  const keepsHoles = await restoring;
  // The path comes from the repository, so it must not lead out of the scratch folder.
  const folder = root + path;
  if ((await realpath(folder).catch(() => '')) !== folder || !(await lstat(folder)).isDirectory()) {
    throw backupFailed(`the snapshot ${snapshotId} lacks ${path || 'its dump'}`);
  }
  if (path === '') {
    await chmod(folder, 0o755);
  }
  for (const note of await mendTree(folder, !keepsHoles, signal)) {
    onNote(note);
  }
  await runTool(clock, ['sync', '--file-system', folder], { timeoutMs: TOOL_MS, signal });
  return folder;
}
