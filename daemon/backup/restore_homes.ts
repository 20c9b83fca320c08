// Restores volumes and folders in a running cluster. A home changes only after its new node has all files on its disk, so
// tasks wait until then, and a restore that fails can be repeated.
import { BEFORE_LOADING, earlierDataText } from '../../shared/api/backups.ts';
import { eachOf } from '../../shared/async/each_of.ts';
import { poll } from '../../shared/async/poll.ts';
import { readableMessage } from '../../shared/errors.ts';
import type { RestoreDetails } from '../../shared/model/volumes/backup_work.ts';
import { dataText, isFolder } from '../../shared/model/volumes/volume.ts';
import type { RestoredData, RestoreGroup } from '../../shared/protocol/backup.ts';
import { shellWord } from '../../shared/text.ts';
import { upTo } from '../../worker/backup/catalog.ts';
import { backupFailed } from '../../worker/backup/errors.ts';
import type { Fetch } from '../../worker/backup/restore_data.ts';
import {
  backupsUpTo,
  type Chosen,
  choosePart,
  idOf,
  isChosen,
  type Moment,
  momentFlag,
  passedOverText,
  sourceText,
} from './choose.ts';
import { backupsToRestore, watchRestic } from './failed_restore.ts';
import { tellUnrestored } from './left_out.ts';
import { differences, fetchOf } from './restored_volume.ts';
import { byNode, NODES_AT_ONCE, orderFrom, type Run } from './run.ts';
import { rivalsOf } from './series.ts';

const REPORT_WAIT = { everyMs: 100, limitMs: 30_000 };
/** Longer than the usual grace periods of databases. */
const STOP_WAIT = { everyMs: 250, limitMs: 120_000 };

const LOOK_AT_BACKUPS =
  'see `skein backup ls`. Backups leave out shared storage, such as the volumes of plugins';

/** Restores as much as it can of what is not committed yet. @throws SkeinError `backup-failed` with all that is left */
export async function restoreHomes(run: Run, restore: RestoreDetails): Promise<void> {
  const { node, signal } = run;
  const { latestAt } = restore;
  const { backups: listed, vanished } = await backupsToRestore(run);
  const all = latestAt === 0 ? listed : upTo(listed, latestAt);
  const backups = backupsUpTo(all, restore, node.status().clusterId, run.backups);
  if (latestAt === 0) {
    await run.write({ kind: 'chosen', latestAt: backups[0].time });
    if (vanished !== undefined) {
      run.tell({ Note: vanished });
    }
    const [rival] = rivalsOf(all, backups[0]);
    if (rival !== undefined && rival.time > backups[0].time && !isChosen(restore)) {
      run.tell({ Note: passedOverText(rival) });
    }
  }
  const choose = (data: RestoredData) => choosePart(backups, restore, data);
  const problems = [...restore.lacks];
  await eachOf(byNode(await prepare(run, restore)), NODES_AT_ONCE, signal, async (groups) => {
    for (const group of groups) {
      const left = await restoreGroup(run, restore, group, choose).catch((error: unknown) => [
        `${group.data.map(({ name }) => dataText(name)).join(', ')} was not restored: ${readableMessage(error)}`,
      ]);
      signal.throwIfAborted();
      problems.push(...left);
    }
  });
  if (restore.names.length === 0) {
    await tellUnrestored(run);
  }
  if (problems.length > 0) {
    throw backupFailed([...new Set(problems)].join('\n'));
  }
}

async function prepare(run: Run, restore: RestoreDetails): Promise<readonly RestoreGroup[]> {
  let groups: readonly RestoreGroup[] = [];
  await poll({ ...STOP_WAIT, clock: run.clock, signal: run.signal }, async () => {
    groups = await run.node.backup().prepareRestore(restore, run);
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
  restore: RestoreDetails,
  group: RestoreGroup,
  choose: (data: RestoredData) => Chosen | undefined,
): Promise<readonly string[]> {
  const isNew = restore.as !== '';
  const lacks = new Map<string, string>();
  const found = group.data.flatMap((data) => {
    const last = choose(data);
    if (last !== undefined && (isNew || last.part.kind === 'files')) {
      return { ...last, data };
    }
    lacks.set(data.name, lackText(data, last, restore));
    return [];
  });
  if (found.length === 0 || restore.names.some((name) => lacks.has(name))) {
    return [...lacks.values()];
  }
  if (group.obstacle !== '') {
    throw backupFailed(group.obstacle);
  }
  if (group.note !== undefined) {
    run.tell({ Note: group.note });
  }
  const fetches = found.map(({ data, part }) => fetchOf(data, part, restore.as));
  const read = {
    names: found.map(({ data }) => data.name),
    backup: found.map(({ backup }) => idOf(backup))[0] ?? '',
  };
  for (const name of await watchRestic(run, read, () => fetchOn(run, group, fetches))) {
    run.tell({ Note: `The copy that ${group.hostname} had is now ${dataText(name)}` });
  }
  const notes = found.flatMap((one) => restoredNotes(one, one.data, group, restore.as));
  if (isNew) {
    // First, because another attempt would find the name taken.
    await run.write({ kind: 'copied' }, notes);
  }
  await untilReported(run, group.nodeId, fetches);
  if (!isNew) {
    const data = found.map((one) => ({ ...one.data, restoredFrom: one.backup.time }));
    await run.write({ kind: 'commit', group: { ...group, data }, lacks: [...lacks.values()] }, notes);
  }
  return [...lacks.values()];
}

/** @returns the names under which present copies were set aside */
async function fetchOn(
  run: Run,
  { nodeId, hostname }: RestoreGroup,
  fetches: readonly Fetch[],
): Promise<readonly string[]> {
  const { operation, backups } = run;
  const title = `restoring on ${hostname}`;
  const onReady = async () => {
    // The write proves that the attempt still holds.
    await run.write({ kind: 'notes' });
    await orderFrom(run, nodeId, 'permit', title, { operation });
  };
  const order = { target: backups.settings.target, fetches, operation };
  return (await orderFrom({ ...run, onReady }, nodeId, 'restore', title, order)).aside;
}

function restoredNotes(
  { backup, part, earlier, newer }: Chosen,
  data: RestoredData,
  { hostname }: RestoreGroup,
  as: string,
): readonly string[] {
  const notes = [`Restored ${dataText(as || data.name)} on ${hostname} from backup ${sourceText(backup)}`];
  if (earlier !== undefined) {
    notes.push(earlierDataText(sourceText(earlier)));
  }
  if (newer !== undefined) {
    notes.push(
      `Backup ${sourceText(newer)} is newer, but has other data than the home had last. To get that, name it with --backup`,
    );
  }
  return [...notes, ...differences(data, part, as)];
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
    return `no backup has ${dataText(name)}: ${advice ? `its tasks wait until you ${advice.giveUp}` : LOOK_AT_BACKUPS}`;
  }
  const flag = momentFlag(moment, dump.backup);
  const get = `get it with \`skein volume restore --stdout ${flag}${shellWord(name)}\`. ${BEFORE_LOADING}`;
  return `the backup of ${dataText(name)} is a dump, which only its program can load: ${(flag === '' && advice?.dump) || get}`;
}
