// Makes one backup: the nodes save their parts, the cluster's state closes it, and the repository is asked whether all of that
// has arrived. Only then are old backups forgotten.
import { eachOf } from '../../shared/async/each_of.ts';
import { withTimeLimit } from '../../shared/async/time_limit.ts';
import { readableMessage } from '../../shared/errors.ts';
import { shortId } from '../../shared/formats/units.ts';
import { same } from '../../shared/model/same.ts';
import { dataText } from '../../shared/model/volumes/volume.ts';
import type { BackupJob } from '../../shared/protocol/backup.ts';
import { shellWord } from '../../shared/text.ts';
import { type Backup, backupTags, FILENAMES, type Part, readBackups } from '../../worker/backup/catalog.ts';
import { backupFailed } from '../../worker/backup/errors.ts';
import type { Work } from '../../worker/backup/restic.ts';
import { forgetExpired } from './forget.ts';
import { tellLeftOut } from './left_out.ts';
import { contentsOf, openKnown } from './repository.ts';
import { byNode, NODES_AT_ONCE, orderFrom, type Run } from './run.ts';

/** People deploy during a backup. The state must not name an image or a home that came after the plan. */
const MAX_PLANS = 4;
/** A part that hangs must not stop all later backups. restic reuses what an unfinished try has sent. */
const PART_MS = 24 * 3_600_000;
/** A backup waits so long for moves. After that it saves the other data, and is incomplete. */
const MOVE_WAIT_MS = 10 * 60_000;
const MOVE_LOOK_MS = 1_000;

/** What the repository had before. */
interface Earlier {
  readonly parts: readonly Part[];
  readonly keyIds: readonly string[];
}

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
  const { backup, outcomes, snapshots, repositoryId } = await saveAll(run, startedAt).catch(
    async (cause: unknown) => {
      run.signal.throwIfAborted();
      const error = readableMessage(cause);
      const data = dataOf((await manager.plan(run)).map((job) => ({ job, key: '', error })));
      await manager.record({ startedAt, error, pruneError: '', data }, run);
      throw backupFailed(`the backup has failed: ${error}`);
    },
  );
  const error = await failureText(
    run,
    outcomes.filter((one) => one.error !== ''),
  );
  const report = { startedAt, error, pruneError: '', data: dataOf(outcomes) };
  // This write also proves that this manager still leads, before anything is forgotten.
  await manager.record(report, run);
  const contents = contentsOf(repositoryId, snapshots, backup.clusterId);
  await manager.change({ kind: 'contents', contents }, run);
  await tellLeftOut(run);
  if (error !== '') {
    throw backupFailed(`the backup is incomplete, so all earlier ones are kept:\n${error}`);
  }
  await forgetExpired(run, snapshots).catch((cause: unknown) => {
    const pruneError = readableMessage(cause);
    run.tell({ Note: `Old backups were not removed: ${pruneError}` });
    return manager.record({ ...report, pruneError, data: [] }, run);
  });
  return backup;
}

/** Data that no service uses would fail every backup, and nothing else tells of it. */
async function failureText(run: Run, failed: readonly Outcome[]): Promise<string> {
  if (failed.length === 0) {
    return '';
  }
  const unused = (await run.node.backup().getStatus(run)).Data.filter(
    ({ Name, Node, Unused }) =>
      Unused && failed.some(({ job }) => job.hostname === Node && job.names.includes(Name)),
  );
  return [
    ...failed.map(({ job, error }) => `${titleOf(job)}: ${error}`),
    ...unused.map(
      ({ Name, Node }) =>
        `No service uses ${dataText(Name)}. If nobody needs it, end its backups with \`skein volume release --node ${shellWord(Node)} ${shellWord(Name)}\``,
    ),
  ].join('\n');
}

async function saveAll(run: Run, time: number) {
  const { restic, signal } = run;
  const { series, settings } = run.backups;
  const repositoryId = await openKnown(restic, run.backups, signal);
  const [before, keyIds] = await Promise.all([restic.snapshots(signal), restic.keyIds(signal)]);
  const earlier = readBackups(before).filter((backup) => backup.series === series);
  const told = await saveParts(run, { keyIds, parts: [...new Set(earlier.flatMap(({ parts }) => parts))] });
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
  const work = workOf(run, "saving the cluster's state");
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
  return { backup, outcomes, snapshots, repositoryId };
}

async function saveParts(run: Run, earlier: Earlier): Promise<readonly Outcome[]> {
  const done = new Map<string, Outcome>();
  const jobId = ({ kind, names, nodeId, data }: BackupJob) =>
    JSON.stringify([names, kind === 'image' ? '' : nodeId, data.map(({ expected }) => expected?.mark)]);
  const movesEndAt = run.clock.monotonic() + MOVE_WAIT_MS;
  for (let plans = 1; ; plans += 1) {
    let jobs = await run.node.backup().plan(run);
    // A node gives a part up when a move begins. The move may fail, and leave the data where it was.
    const interrupted = jobs.filter((job) => job.isMoving && done.get(jobId(job))?.error !== '');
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

/** @param limitAt by the monotonic clock */
async function planAfterMoves(run: Run, limitAt: number): Promise<readonly BackupJob[]> {
  for (;;) {
    const jobs = await run.node.backup().plan(run);
    const moving = jobs.find(({ isMoving }) => isMoving);
    if (moving === undefined || run.clock.monotonic() >= limitAt) {
      return jobs;
    }
    run.tell({ Progress: `${titleOf(moving)}: waiting for its move` });
    await run.clock.sleep(MOVE_LOOK_MS, run.signal);
  }
}

/** @returns the part's key */
async function savePart(run: Run, job: BackupJob, { parts, keyIds }: Earlier): Promise<string> {
  const { kind, names, nodeId, obstacle } = job;
  const { series, settings } = run.backups;
  const alike = parts.filter((part) => part.kind === kind && names.some((name) => part.paths.has(name)));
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
  const order = { ...job, series, parent, keyIds, maxPauseMs: settings.maxPauseMs };
  const saved = await withTimeLimit({ clock: run.clock, limitMs: PART_MS, signal: run.signal }, (signal) =>
    orderFrom({ ...run, signal }, nodeId, 'save', titleOf(job), order),
  );
  const seconds = saved.float('PausedMs') / 1_000;
  run.tell({ Note: `Saved ${titleOf(job)}${seconds > 0 ? ` (paused for ${seconds.toFixed(1)} s)` : ''}` });
  return saved.string('Key');
}

function workOf({ signal, tell }: Run, title: string): Work {
  tell({ Progress: title });
  return { signal, onProgress: (text) => tell({ Progress: `${title}: ${text}` }) };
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
