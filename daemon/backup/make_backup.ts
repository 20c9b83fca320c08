// Makes one backup: the nodes save their parts, the cluster's state closes it, and the repository is asked whether all of that
// has arrived. Only then are old backups forgotten.
import { eachOf } from '../../shared/async/each_of.ts';
import { withTimeLimit } from '../../shared/async/time_limit.ts';
import { readableMessage } from '../../shared/errors.ts';
import { shortId } from '../../shared/formats/units.ts';
import { same } from '../../shared/model/same.ts';
import { dataText } from '../../shared/model/volumes/volume.ts';
import type { BackupJob } from '../../shared/protocol/backup.ts';
import {
  type Backup,
  backupTags,
  expired,
  FILENAMES,
  type Part,
  readBackups,
} from '../../worker/backup/catalog.ts';
import { backupFailed } from '../../worker/backup/errors.ts';
import type { Snapshot, Work } from '../../worker/backup/restic.ts';
import { idOf } from './choose.ts';
import { byNode, NODES_AT_ONCE, orderFrom, type Run } from './run.ts';

/** People deploy during a backup. The state must not name an image or a home that came after the plan. */
const MAX_PLANS = 4;
/** A part that hangs must not stop all later backups. restic reuses what an unfinished try has sent. */
const PART_MS = 24 * 3_600_000;

/** Has a key or an error. */
interface Outcome {
  readonly job: BackupJob;
  readonly key: string;
  readonly error: string;
}

/** Records the outcome, unless it was cancelled. @throws SkeinError `backup-failed` unless the backup is complete */
export async function makeBackup(run: Run): Promise<Backup> {
  const manager = run.node.backup();
  const startedAt = run.clock.now();
  const { backup, outcomes, snapshots } = await saveAll(run, startedAt).catch(async (cause: unknown) => {
    run.signal.throwIfAborted();
    const error = readableMessage(cause);
    const data = dataOf((await manager.plan(run)).map((job) => ({ job, key: '', error })));
    await manager.record({ startedAt, error, pruneError: '', data }, run);
    throw backupFailed(`the backup has failed: ${error}`);
  });
  const error = outcomes
    .flatMap((one) => (one.error === '' ? [] : `${titleOf(one.job)}: ${one.error}`))
    .join('\n');
  const report = { startedAt, error, pruneError: '', data: dataOf(outcomes) };
  // This write also proves that this manager still leads, before anything is forgotten.
  await manager.record(report, run);
  if (error !== '') {
    throw backupFailed(`the backup is incomplete, so all earlier ones are kept:\n${error}`);
  }
  await prune(run, snapshots).catch((cause: unknown) => {
    const pruneError = readableMessage(cause);
    run.tell({ Note: `Old backups were not removed: ${pruneError}` });
    return manager.record({ ...report, pruneError, data: [] }, run);
  });
  return backup;
}

async function saveAll(run: Run, time: number) {
  const { restic, signal } = run;
  const { series, settings } = run.backups;
  const earlier = readBackups(await restic.snapshots(signal)).filter((backup) => backup.series === series);
  const told = await saveParts(run, [...new Set(earlier.flatMap(({ parts }) => parts))]);
  const keys = told.flatMap(({ key }) => key || []);
  const number = earlier.reduce((last, backup) => Math.max(last, backup.number), 0) + 1;
  const { clusterId } = run.node.status();
  const tags = backupTags({ clusterId, series, number, time, isComplete: keys.length === told.length }, keys);
  async function* input() {
    for await (const { data } of run.node
      .backup()
      .create({ passphrase: settings.passphrase, useUnlockKey: false }, run)) {
      yield data;
    }
  }
  const work = workOf(run, "the cluster's state");
  const id = await restic.whenUnlocked(work, () =>
    restic.backup({ filename: FILENAMES.cluster, input }, tags, work),
  );
  const snapshots = await restic.snapshots(signal);
  const backup = readBackups(snapshots).find(({ snapshotId }) => snapshotId.startsWith(id));
  if (backup === undefined) {
    throw backupFailed('the repository does not list the snapshot that it has just taken');
  }
  const arrived = new Set(backup.parts.map(({ key }) => key));
  const missing = 'the leader does not find its snapshot: all nodes must reach the same repository';
  const outcomes = told.map((one) => (arrived.has(one.key) ? one : { ...one, error: one.error || missing }));
  return { backup, outcomes, snapshots };
}

async function saveParts(run: Run, earlier: readonly Part[]): Promise<readonly Outcome[]> {
  const done = new Map<string, Outcome>();
  const jobId = ({ kind, names, nodeId }: BackupJob) =>
    JSON.stringify([names, kind === 'image' ? '' : nodeId]);
  for (let plans = 1; ; plans += 1) {
    const jobs = await run.node.backup().plan(run);
    const open = jobs.filter((job) => !done.has(jobId(job)));
    if (open.length === 0 || plans === MAX_PLANS) {
      return jobs.map((job) => done.get(jobId(job)) ?? { job, key: '', error: 'it came during the backup' });
    }
    await eachOf(byNode(open), NODES_AT_ONCE, run.signal, async (ofNode) => {
      for (const job of ofNode) {
        const outcome = await savePart(run, job, earlier).then(
          (key) => ({ job, key, error: '' }),
          (error: unknown) => ({ job, key: '', error: readableMessage(error) }),
        );
        run.signal.throwIfAborted();
        done.set(jobId(job), outcome);
      }
    });
  }
}

/** @returns the part's key */
async function savePart(run: Run, job: BackupJob, earlier: readonly Part[]): Promise<string> {
  const { kind, names, nodeId, obstacle } = job;
  const { series, settings } = run.backups;
  const alike = earlier.filter((part) => part.kind === kind && names.some((name) => part.paths.has(name)));
  const unchanged = alike.find(
    ({ paths }) => kind === 'image' && (obstacle !== '' || same([...paths.keys()], names)),
  );
  if (unchanged !== undefined) {
    return unchanged.key;
  }
  if (obstacle !== '') {
    throw backupFailed(obstacle);
  }
  const parent = alike.find((part) => part.nodeId === nodeId)?.snapshotId ?? '';
  const order = { ...job, series, parent, maxPauseMs: settings.maxPauseMs };
  const saved = await withTimeLimit({ clock: run.clock, limitMs: PART_MS, signal: run.signal }, (signal) =>
    orderFrom({ ...run, signal }, nodeId, 'save', titleOf(job), order),
  );
  const seconds = saved.float('PausedMs') / 1_000;
  run.tell({ Note: `Saved ${titleOf(job)}${seconds > 0 ? ` (paused for ${seconds.toFixed(1)} s)` : ''}` });
  return saved.string('Key');
}

/** It does not wait for a lock, because the next backup tries again. */
async function prune(run: Run, snapshots: readonly Snapshot[]): Promise<void> {
  const { restic, backups, signal } = run;
  const nodes = await run.node.control().listNodes({ filters: {} }, run);
  const { snapshotIds, spared } = expired(snapshots, {
    series: backups.series,
    keep: backups.settings.keep,
    readyNodes: new Set(nodes.filter(({ status }) => status.state === 'ready').map(({ id }) => id)),
  });
  for (const backup of spared) {
    run.tell({
      Note: `Kept backup ${idOf(backup)}, because it has the last data of a node that is down or removed`,
    });
  }
  return restic.whenUnlocked(
    workOf(run, 'removing old backups'),
    () => restic.forget(snapshotIds, signal),
    1,
  );
}

function workOf({ signal, tell }: Run, title: string): Work {
  tell({ Progress: title });
  return { signal, onProgress: (text) => tell({ Progress: `${title}: ${text}` }) };
}

function dataOf(outcomes: readonly Outcome[]) {
  return outcomes.flatMap(({ job: { kind, names, nodeId }, error }) =>
    kind === 'image' ? [] : names.map((name) => ({ name, nodeId, error })),
  );
}

function titleOf({ kind, names, hostname }: BackupJob): string {
  const [id = '', name = shortId(id)] = names;
  return kind === 'image'
    ? `image ${name}`
    : `${kind === 'dump' ? 'the dump of ' : ''}${names.map(dataText).join(', ')} on ${hostname}`;
}
