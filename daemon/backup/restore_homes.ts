// Restores volumes and folders in a running cluster. A home changes only after its new node has all files on its disk, so
// tasks wait until then, and a restore that fails can be repeated.
import { BEFORE_LOADING, earlierDataText } from '../../shared/api/backups.ts';
import { eachOf } from '../../shared/async/each_of.ts';
import { poll } from '../../shared/async/poll.ts';
import { readableMessage } from '../../shared/errors.ts';
import { dataText, isFolder } from '../../shared/model/volumes/volume.ts';
import type { RestoredData, RestoreGroup, RestoreWish } from '../../shared/protocol/backup.ts';
import { shellWord } from '../../shared/text.ts';
import { readBackups } from '../../worker/backup/catalog.ts';
import { backupFailed } from '../../worker/backup/errors.ts';
import type { Fetch } from '../../worker/backup/restore_data.ts';
import { backupsUpTo, type Chosen, choosePart, type Moment, momentFlag, sourceText } from './choose.ts';
import { tellUnrestored } from './left_out.ts';
import { differences, fetchOf } from './restored_volume.ts';
import { byNode, NODES_AT_ONCE, orderFrom, type Run } from './run.ts';

const REPORT_WAIT = { everyMs: 100, limitMs: 30_000 };
/** Longer than the usual grace periods of databases. */
const STOP_WAIT = { everyMs: 250, limitMs: 120_000 };

/** Restores as much as it can. @throws SkeinError `backup-failed` with all that is left */
export async function restoreHomes(run: Run, wish: RestoreWish, moment: Moment): Promise<void> {
  const { node, restic, signal } = run;
  const backups = backupsUpTo(readBackups(await restic.snapshots(signal)), moment, node.status().clusterId);
  const choose = (data: RestoredData) => choosePart(backups, moment, data);
  const problems: string[] = [];
  await eachOf(byNode(await prepare(run, wish)), NODES_AT_ONCE, signal, async (groups) => {
    for (const group of groups) {
      const left = await restoreGroup(run, wish, moment, group, choose).catch((error: unknown) => [
        `${group.data.map(({ name }) => dataText(name)).join(', ')} was not restored: ${readableMessage(error)}`,
      ]);
      signal.throwIfAborted();
      problems.push(...left);
    }
  });
  if (wish.names.length === 0) {
    await tellUnrestored(run);
  }
  if (problems.length > 0) {
    throw backupFailed(problems.join('\n'));
  }
}

async function prepare(run: Run, wish: RestoreWish): Promise<readonly RestoreGroup[]> {
  let groups: readonly RestoreGroup[] = [];
  await poll({ ...STOP_WAIT, clock: run.clock, signal: run.signal }, async () => {
    groups = await run.node.backup().prepareRestore(wish, run);
    if (groups.some(({ isStopping }) => isStopping)) {
      run.tell({ Progress: 'waiting until the tasks have ended' });
      return undefined;
    }
    return true;
  });
  return groups;
}

/** @returns a sentence for each piece of the group that the backups cannot bring back */
async function restoreGroup(
  run: Run,
  wish: RestoreWish,
  moment: Moment,
  group: RestoreGroup,
  choose: (data: RestoredData) => Chosen | undefined,
): Promise<readonly string[]> {
  const isNew = wish.as !== '';
  const lacks = new Map<string, string>();
  const found = group.data.flatMap((data) => {
    const last = choose(data);
    if (last !== undefined && (isNew || last.part.kind === 'files')) {
      return { ...last, data };
    }
    lacks.set(data.name, lackText(data, last, moment));
    return [];
  });
  if (found.length === 0 || wish.names.some((name) => lacks.has(name))) {
    return [...lacks.values()];
  }
  if (group.obstacle !== '') {
    throw backupFailed(group.obstacle);
  }
  if (group.note !== undefined) {
    run.tell({ Note: group.note });
  }
  const fetches = found.map(({ data, part }) => fetchOf(data, part, wish.as));
  const answer = await orderFrom(run, group.nodeId, 'restore', `restoring on ${group.hostname}`, { fetches });
  for (const name of answer.strings('Aside')) {
    run.tell({ Note: `The copy that ${group.hostname} had is now ${dataText(name)}` });
  }
  await untilReported(run, group.nodeId, fetches);
  if (!isNew) {
    const restored = found.map(({ data, backup }) => ({ ...data, restoredFrom: backup.time }));
    await run.node.backup().commitRestore({ ...group, data: restored }, run);
  }
  for (const { data, backup, part, earlier, newer } of found) {
    run.tell({
      Note: `Restored ${dataText(wish.as || data.name)} on ${group.hostname} from backup ${sourceText(backup)}`,
    });
    if (earlier !== undefined) {
      run.tell({ Note: earlierDataText(sourceText(earlier)) });
    }
    if (newer !== undefined) {
      run.tell({
        Note: `Backup ${sourceText(newer)} is newer, but has other data than the home had last. To get that, name it with --backup`,
      });
    }
    for (const Note of differences(data, part, wish.as)) {
      run.tell({ Note });
    }
  }
  return [...lacks.values()];
}

/** So that the next command finds the volumes. On a node without marks, an older report would also end their new homes. */
async function untilReported(run: Run, nodeId: string, fetches: readonly Fetch[]): Promise<void> {
  await poll({ ...REPORT_WAIT, clock: run.clock, signal: run.signal }, async () => {
    const { copies } = await run.node.control().listData({ node: nodeId }, run);
    return (
      fetches.every(({ name }) => isFolder(name) || copies.some((copy) => copy.name === name)) || undefined
    );
  });
}

/** The leader has worded the advice for a lost home, which leads to its last backup. */
function lackText({ name, advice }: RestoredData, dump: Chosen | undefined, moment: Moment): string {
  if (dump === undefined) {
    return `no backup has ${dataText(name)}: ${advice ? `its tasks wait until you ${advice.giveUp}` : 'see `skein backup ls`'}`;
  }
  const flag = momentFlag(moment, dump.backup);
  const get = `get it with \`skein volume restore --stdout ${flag}${shellWord(name)}\`. ${BEFORE_LOADING}`;
  return `the backup of ${dataText(name)} is a dump, which only its program can load: ${(flag === '' && advice?.dump) || get}`;
}
