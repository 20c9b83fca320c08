// Makes one backup: the nodes save their parts, the cluster's state closes it, and restic checks the repository.
// Only then are old backups forgotten.
import { eachOf } from '../../shared/async/each_of.ts';
import { withTimeLimit } from '../../shared/async/time_limit.ts';
import { readableMessage } from '../../shared/errors.ts';
import { shortId } from '../../shared/formats/units.ts';
import { same } from '../../shared/model/same.ts';
import { markText } from '../../shared/model/volumes/backup.ts';
import type { BackupDetails } from '../../shared/model/volumes/backup_work.ts';
import { dataText } from '../../shared/model/volumes/volume.ts';
import type { BackupJob } from '../../shared/protocol/backup.ts';
import { type Backup, backupTags, FILENAMES, type Part, readBackups } from '../../worker/backup/catalog.ts';
import { backupFailed } from '../../worker/backup/errors.ts';
import type { Snapshot } from '../../worker/backup/restic.ts';
import { damageIn } from '../../worker/backup/restic_reason.ts';
import { continuedBy } from '../../worker/backup/retention.ts';
import { idOf, madeOf, namedBackup, sourceText } from './choose.ts';
import { forgetExpired } from './forget.ts';
import { tellLeftOut } from './left_out.ts';
import { despiteStaleLocks } from './locks.ts';
import { isSuspect, readBack, repairIndex } from './read_back.ts';
import { contentsOf, openKnown } from './repository.ts';
import { despiteRestart, RESTART_PAUSES_MS } from './restarts.ts';
import { byNode, NODES_AT_ONCE, orderFrom, type Run, workOf } from './run.ts';
import { followedBy, otherSeriesOf } from './series.ts';

/** People deploy during a backup. The state must not name an image or a home that came after the plan. */
const MAX_PLANS = 4;
/** A part that hangs must not stop all later backups. restic reuses what an unfinished try has sent. */
const PART_MS = 24 * 3_600_000;
/** A backup waits so long for moves and restores. After that it saves the other data, and is incomplete. */
const MOVE_WAIT_MS = 10 * 60_000;
const MOVE_LOOK_MS = 1_000;
/** Each attempt closes a backup at most once, and each closing counts as one millisecond later. */
const MAX_CLOSINGS = 20;

/** What the repository had before. */
interface Earlier {
  readonly parts: readonly Part[];
  readonly keyIds: readonly string[];
  /** By earlier attempts at this backup. */
  readonly saved: BackupDetails['saved'];
}

interface Recorded {
  readonly backup: Backup;
  /** Empty if the backup is complete and sound. */
  readonly failure: string;
  readonly snapshots: readonly Snapshot[];
  readonly repositoryId: string;
}

/** Has a key or an error. */
interface Outcome {
  readonly job: BackupJob;
  readonly key: string;
  readonly error: string;
}

/** Goes on from the stored phase. Records the outcome, unless it was cancelled. @throws SkeinError `backup-failed` unless the backup is complete */
export async function makeBackup(run: Run, details: BackupDetails): Promise<Backup> {
  const { backup, failure, snapshots, repositoryId } = await (details.phase === 'saving'
    ? saveAndRecord
    : findRecorded)(run, details);
  const listed = contentsOf(repositoryId, snapshots, backup.clusterId, run.backups);
  // The repository also lists a backup as complete that has failed its check.
  const contents =
    failure !== '' && backup.isComplete ? { ...listed, completeAt: run.backups.outcome.goodAt } : listed;
  await run.write({ kind: 'change', change: { kind: 'contents', contents } });
  await tellLeftOut(run);
  tellOfOriginal(run, readBackups(snapshots), backup);
  if (failure !== '') {
    throw backupFailed(failure);
  }
  // A person may still need what can be read of a damaged backup, or the backup whose restore has failed.
  const { backups } = await run.node.backup().getSettings(run);
  if (isSuspect(run.backups) || backups?.check?.damagedBackups.length) {
    return backup;
  }
  await forgetExpired(run, snapshots).catch((cause: unknown) => {
    run.signal.throwIfAborted();
    const report = { startedAt: backup.time, error: '', pruneError: readableMessage(cause), data: [] };
    return run.write({ kind: 'record', report, failure }, [
      `Old backups still take room: ${report.pruneError}`,
    ]);
  });
  return backup;
}

/** Only of a backup since this cluster's previous one, because the original may be gone for good by now. */
function tellOfOriginal(run: Run, all: readonly Backup[], made: Backup): void {
  const others = otherSeriesOf(all, made.clusterId, run.backups, run.clock.now());
  const last = all.find((one) => others.get(one) === 'original');
  const previous = all.find((one) => one.series === made.series && one.number < made.number);
  if (last !== undefined && last.time > (previous?.time ?? 0)) {
    run.tell({
      Note: `The cluster from which this one was restored has made backup ${sourceText(last)} since. If this is a drill, run \`skein backup off\` here`,
    });
  }
}

async function saveAndRecord(run: Run, details: BackupDetails): Promise<Recorded> {
  const startedAt = details.startedAt || run.clock.now();
  const { outcomes, fault, ...saved } = await saveAll(run, startedAt, details).catch(
    async (cause: unknown) => {
      run.signal.throwIfAborted();
      const error = readableMessage(cause);
      const data = dataOf((await run.node.backup().plan(run)).map((job) => ({ job, key: '', error })));
      const failure = `the backup has failed: ${error}`;
      await run.write({ kind: 'record', report: { startedAt, error, pruneError: '', data }, failure });
      throw backupFailed(failure);
    },
  );
  const failed = outcomes.filter((one) => one.error !== '');
  const error = [
    ...failed.map((one) => `${titleOf(one.job)}: ${one.error}`),
    ...failed.flatMap(({ job }) => job.advice ?? []),
    ...(fault === '' ? [] : [fault]),
  ].join('\n');
  const state = failed.length > 0 ? 'incomplete' : 'saved but not good';
  const way = fault === '' ? '' : '\n`skein doctor` names the next step';
  const failure = error && `the backup is ${state}, so all earlier ones are kept:\n${error}${way}`;
  const data = dataOf(outcomes.map((one) => ({ ...one, error: one.error || fault })));
  const report = { startedAt: saved.backup.time, error, pruneError: '', data };
  await run.write({ kind: 'record', report, made: madeOf(saved.backup), failure });
  return { ...saved, failure };
}

async function findRecorded(run: Run, { made, failure }: BackupDetails): Promise<Recorded> {
  if (made === undefined) {
    throw backupFailed(failure);
  }
  const repositoryId = await openKnown(run.restic, run.backups, run.signal);
  const snapshots = await run.restic.snapshots(run.signal);
  return { backup: namedBackup(readBackups(snapshots), made.id), failure, snapshots, repositoryId };
}

async function saveAll(run: Run, startedAt: number, { saved, isScheduled }: BackupDetails) {
  const { restic, signal } = run;
  const { series } = run.backups;
  const repositoryId = await openKnown(restic, run.backups, signal);
  const [before, keyIds] = await Promise.all([
    restic.snapshots(signal),
    // A host that died while it pruned has left a lock, which would fail each part.
    despiteStaleLocks(run, 'opening the repository', () => restic.keyIds(signal)),
  ]);
  const isRepaired = await repairIndex(run, isScheduled);
  const all = readBackups(before);
  const earlier = all.filter((backup) => backup.series === series);
  const follows = followedBy(all, run.node.status().clusterId, run.backups, run.clock.now());
  const parts = soundParts(run, earlier);
  const told = await saveParts(run, { keyIds, parts, saved });
  const id = await closeBackup(run, startedAt, told, earlier, follows).catch(async (error: unknown) => {
    signal.throwIfAborted();
    // With a corrupt index, restic saves nothing.
    if (damageIn(readableMessage(error)) !== undefined) {
      await readBack(run, { backups: [], isScheduled, isRepaired });
    }
    throw error;
  });
  const snapshots = await restic.snapshots(signal);
  const backup = readBackups(snapshots).find(({ snapshotId }) => snapshotId.startsWith(id));
  if (backup === undefined) {
    throw backupFailed('the repository does not list the snapshot that it has just taken');
  }
  const arrived = new Set(backup.parts.map(({ key }) => key));
  const missing = 'the leader does not find its snapshot: all nodes must reach the same repository';
  const outcomes = told.map((one) => (arrived.has(one.key) ? one : { ...one, error: one.error || missing }));
  const backups = readBackups(snapshots).filter(({ clusterId }) => clusterId === backup.clusterId);
  const fault = await readBack(run, { backups, made: backup, isScheduled, isRepaired });
  return { backup, outcomes, fault, snapshots, repositoryId };
}

/** The parts on which a new backup may build. */
function soundParts({ backups }: Run, earlier: readonly Backup[]): readonly Part[] {
  const damaged = backups.check?.damagedBackups ?? [];
  const sound = isSuspect(backups) ? [] : earlier.filter((backup) => !damaged.includes(idOf(backup)));
  return [...new Set(sound.flatMap((backup) => backup.parts))];
}

/** Saves the cluster's state, whose tags name the parts. @returns the snapshot's id */
async function closeBackup(
  run: Run,
  startedAt: number,
  told: readonly Outcome[],
  earlier: readonly Backup[],
  follows: ReadonlyMap<string, number>,
): Promise<string> {
  const { restic, node, backups } = run;
  const keys = told.flatMap(({ key }) => key || []);
  const isComplete = keys.length === told.length;
  // An earlier attempt may have come as far. If its parts differ, this one must count as the newer backup.
  const closed = earlier.filter(({ time }) => time >= startedAt && time < startedAt + MAX_CLOSINGS);
  const twin = closed.find(
    (one) =>
      one.isComplete === isComplete &&
      same(
        one.parts.map(({ key }) => key),
        keys,
      ),
  );
  if (twin !== undefined) {
    return twin.snapshotId;
  }
  const time = startedAt + closed.length;
  const number = earlier.reduce((last, backup) => Math.max(last, backup.number), 0) + 1;
  const ancestors = told.filter(({ key }) => key !== '').flatMap(({ job }) => job.continues ?? []);
  const continues = continuedBy(
    ancestors,
    earlier.toSorted((a, b) => b.number - a.number),
  );
  const { series, seriesAt } = backups;
  const tags = backupTags(
    {
      clusterId: node.status().clusterId,
      series,
      ...(seriesAt && { seriesAt }),
      number,
      follows,
      time,
      isComplete,
      continues,
    },
    keys,
  );
  async function* input() {
    const request = { passphrase: backups.settings.passphrase, useUnlockKey: false };
    for await (const { data } of node.backup().create(request, run)) {
      yield data;
    }
  }
  const work = workOf(run, "saving the cluster's state");
  return restic.whenUnlocked(work, () => restic.backup({ filename: FILENAMES.cluster, input }, tags, work));
}

async function saveParts(run: Run, earlier: Earlier): Promise<readonly Outcome[]> {
  const done = new Map<string, Outcome>();
  const movesEndAt = run.clock.monotonic() + MOVE_WAIT_MS;
  for (let plans = 1; ; plans += 1) {
    let jobs = await run.node.backup().plan(run);
    // A node gives a part up when a move or a restore begins. That may fail, and leave the data where it was.
    const interrupted = jobs.filter((job) => job.isBusy && done.get(jobId(job))?.error !== '');
    if (interrupted.length > 0 && run.clock.monotonic() < movesEndAt) {
      for (const job of interrupted) {
        done.delete(jobId(job));
      }
      jobs = await planAfterMoves(run, movesEndAt);
    }
    const open = jobs.filter((job) => !done.has(jobId(job)));
    if (open.length === 0 || plans === MAX_PLANS) {
      return jobs.map((job) => done.get(jobId(job)) ?? { job, key: '', error: 'it came during the backup' });
    }
    await eachOf(byNode(open), NODES_AT_ONCE, run.signal, async (ofNode) => {
      const pausesMs = RESTART_PAUSES_MS.values();
      for (const job of ofNode) {
        const outcome = await savePart(run, job, earlier, pausesMs).then(
          (key) => ({ job, key, error: '' }),
          (error: unknown) => ({ job, key: '', error: readableMessage(error) }),
        );
        run.signal.throwIfAborted();
        done.set(jobId(job), outcome);
      }
    });
  }
}

function jobId({ kind, names, nodeId, data }: BackupJob): string {
  return JSON.stringify([
    names,
    kind === 'image' ? '' : nodeId,
    data.map(({ expected }) => markText(expected?.mark)),
  ]);
}

/** @param limitAt by the monotonic clock */
async function planAfterMoves(run: Run, limitAt: number): Promise<readonly BackupJob[]> {
  for (;;) {
    const jobs = await run.node.backup().plan(run);
    const busy = jobs.find(({ isBusy }) => isBusy);
    if (busy === undefined || run.clock.monotonic() >= limitAt) {
      return jobs;
    }
    run.tell({ Progress: `${titleOf(busy)}: waiting, because ${busy.obstacle}` });
    await run.clock.sleep(MOVE_LOOK_MS, run.signal);
  }
}

/** @returns the part's key */
async function savePart(
  run: Run,
  job: BackupJob,
  { parts, keyIds, saved }: Earlier,
  pausesMs: Iterator<number, undefined>,
): Promise<string> {
  const { kind, names, nodeId, data, dump, obstacle } = job;
  const { series } = run.backups;
  const { target, maxPauseMs } = run.backups.settings;
  const alike = parts.filter((part) => part.kind === kind && names.some((name) => part.paths.has(name)));
  const unchanged = alike.find(
    ({ paths }) => kind === 'image' && (obstacle !== '' || same([...paths.keys()], names)),
  );
  const known = saved.find((one) => one.job === jobId(job)) ?? unchanged;
  if (known !== undefined) {
    return known.key;
  }
  if (obstacle !== '') {
    throw backupFailed(obstacle);
  }
  const parent = alike.find((part) => part.nodeId === nodeId)?.snapshotId ?? '';
  const order = {
    kind,
    names,
    nodeId,
    data,
    ...(dump && { dump }),
    series,
    parent,
    keyIds,
    target,
    maxPauseMs,
  };
  const title = titleOf(job);
  const { key, pausedMs } = await withTimeLimit(
    { clock: run.clock, limitMs: PART_MS, signal: run.signal },
    (signal) => {
      const limited = { ...run, signal };
      return despiteRestart(limited, title, pausesMs, () => orderFrom(limited, nodeId, 'save', title, order));
    },
  );
  const seconds = pausedMs / 1_000;
  const note = `Saved ${title}${seconds > 0 ? ` (paused for ${seconds.toFixed(1)} s)` : ''}`;
  await run.write({ kind: 'saved', job: jobId(job), key }, [note]);
  return key;
}

function dataOf(outcomes: readonly Outcome[]) {
  return outcomes.flatMap(({ job: { kind, names, nodeId }, error }) =>
    kind === 'image' ? [] : names.map((name) => ({ name, nodeId, holds: kind, error })),
  );
}

function titleOf({ kind, names, hostname }: BackupJob): string {
  const [id = '', name = shortId(id)] = names;
  return kind === 'image'
    ? `image ${name}`
    : `${kind === 'dump' ? 'the dump of ' : ''}${names.map(dataText).join(', ')} on ${hostname}`;
}
