// This daemon's share of backups and restores. While this node leads, it begins them, also when one is due, and does the work
// for the manager's attempts.
import type { Peer } from '../../shared/protocol/peer.ts';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { BackupStatus, BegunJson, ListedBackup } from '../../shared/api/backups.ts';
import { untilAborted } from '../../shared/async/until_aborted.ts';
import { errorMessage } from '../../shared/errors.ts';
import { shortId } from '../../shared/formats/units.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Logger } from '../../shared/log.ts';
import type { BackupSettings } from '../../shared/model/volumes/backup.ts';
import type { MadeBackup } from '../../shared/model/volumes/backup_work.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { AttemptId, BeginRequest, RestoreWish } from '../../shared/protocol/backup.ts';
import { readBackups } from '../../worker/backup/catalog.ts';
import { backupFailed } from '../../worker/backup/errors.ts';
import { NodeBackups, type NodeBackupsDependencies } from '../../worker/backup/node_backups.ts';
import { isBackupDue } from '../../shared/schedule/backup_time.ts';
import { lastOfEarlierGenerations } from '../../worker/backup/retention.ts';
import type { Followed } from '../api/remote/follow_node.ts';
import { idOf, madeOf, type Moment } from './choose.ts';
import { contextOf, requestJournal } from './journal.ts';
import { type Dump, readDump } from './read_dump.ts';
import { contentsOf, isSamePlace, openKnown, openOrCreate } from './repository.ts';
import { type ClusterRestore, refuseDrill, restoreCluster } from './restore_cluster.ts';
import { relay } from './relay.ts';
import { RequestTurns } from './request_turns.ts';
import type { BackupNode, Run } from './run.ts';
import { otherSeriesOf, withoutRivals } from './series.ts';
import { noteVanished } from './vanished.ts';
import { doAttempt, doWork, runOf, type WorkDependencies } from './work.ts';

/** A backup begins at most this late. */
const CHECK_MS = 5_000;
/** A backup stays due if its failure cannot be recorded. It must not pause the writers again and again. */
const AFTER_FAILURE_MS = 60_000;
const SCHEDULED: BeginRequest = { wish: { kind: 'backup', isScheduled: true }, author: 'schedule' };

export interface BackupsDependencies extends NodeBackupsDependencies {
  readonly log: Logger;
  readonly node: BackupNode;
}

export interface SetRequest {
  readonly update: (before: BackupSettings | undefined) => BackupSettings;
  readonly namesTarget: boolean;
  /** The target may have no repository, or another than before. */
  readonly isNewRepository: boolean;
}

export class Backups implements Startable {
  readonly here: NodeBackups;
  private readonly dependencies: BackupsDependencies;
  private readonly keys: string;
  private readonly ending = new AbortController();
  private readonly turns: RequestTurns;

  constructor(
    dependencies: BackupsDependencies,
    options: { readonly root: string; readonly execRoot: string },
  ) {
    this.dependencies = dependencies;
    this.keys = join(options.execRoot, 'backup-keys');
    this.here = new NodeBackups(dependencies, { cache: join(options.root, 'backup-cache'), keys: this.keys });
    this.turns = new RequestTurns(dependencies.clock, this.ending.signal);
  }

  async start(): Promise<void> {
    await rm(this.keys, { recursive: true, force: true });
    void this.keepSchedule();
  }

  async stop(): Promise<void> {
    this.ending.abort(backupFailed('the daemon is stopping'));
  }

  status(signal: AbortSignal): Promise<BackupStatus> {
    return this.dependencies.node.backup().getStatus(contextOf(signal));
  }

  /** Stores a target only if the repository opens with its keys. Other settings do not touch the repository. */
  set(request: SetRequest, { signal, tell }: Followed): Promise<void> {
    const manager = this.dependencies.node.backup();
    return this.turns.alone('change of settings', signal, async (limited) => {
      const { backups } = await manager.getSettings(contextOf(limited));
      const settings = request.update(backups?.settings);
      if (!request.namesTarget && !request.isNewRepository) {
        return manager.change({ kind: 'set', settings }, contextOf(limited));
      }
      const restic = this.here.open(settings.target);
      const { id, isNew } =
        backups !== undefined &&
        !request.isNewRepository &&
        (await untilAborted(
          isSamePlace(backups.settings.target.repository, settings.target.repository),
          limited,
        ))
          ? { id: await openKnown(restic, backups, limited), isNew: false }
          : await openOrCreate(restic, limited);
      const snapshots = isNew ? [] : await restic.snapshots(limited);
      const contents = contentsOf(id, snapshots, this.dependencies.node.status().clusterId, backups);
      await manager.change({ kind: 'set', settings, contents }, contextOf(limited));
      tell({
        Note: `${isNew ? 'Made the new' : 'Found the'} repository ${shortId(id)} at ${settings.target.repository}`,
      });
    });
  }

  off({ signal }: Followed): Promise<void> {
    return this.turns.alone('change of settings', signal, (limited) =>
      this.dependencies.node.backup().change({ kind: 'off' }, contextOf(limited)),
    );
  }

  resume(isForced: boolean, { signal, tell }: Followed): Promise<void> {
    return this.turns.alone('change of settings', signal, async (limited) => {
      if (!isForced) {
        await refuseDrill(await this.runOf({ signal: limited, tell }));
      }
      await this.dependencies.node.backup().change({ kind: 'resume' }, contextOf(limited));
    });
  }

  async list(followed: Followed): Promise<readonly ListedBackup[]> {
    const run = await this.runOf(followed);
    const { restic, node, backups: settings } = run;
    const snapshots = await restic.snapshots(followed.signal);
    await noteVanished(run, snapshots);
    const backups = readBackups(snapshots);
    const others = otherSeriesOf(backups, node.status().clusterId, settings, run.clock.now());
    const damaged = settings.check?.damagedBackups ?? [];
    const earlier = lastOfEarlierGenerations(withoutRivals(backups, others));
    return backups.map((backup) => {
      const OtherSeries = others.get(backup);
      return {
        ...listed(madeOf(backup)),
        ...(damaged.includes(idOf(backup)) && { Damaged: true }),
        ...(OtherSeries && { OtherSeries }),
        LastOf: earlier.filter((last) => last.backup === backup).map(({ name }) => name),
      };
    });
  }

  /** While a manager lacks the feature `operations`, this does the work at once, for as long as the client stays. */
  async begin(
    request: BeginRequest,
    { signal, tell }: Followed,
    peer: Peer = { kind: 'local' },
  ): Promise<BegunJson | ListedBackup | undefined> {
    const manager = this.dependencies.node.backup();
    const { id, work } = await manager.begin(request, { peer, signal });
    if (id !== '') {
      return { Operation: id };
    }
    const what = work.kind === 'backup' && work.backup.isScheduled ? 'scheduled backup' : work.kind;
    const made = await this.turns.alone(what, signal, async (limited) =>
      doWork(await this.runOf({ signal: limited, tell }), work),
    );
    return made && listed(made);
  }

  /** @returns why the work has failed for good, or nothing */
  async work(attempt: AttemptId, signal: AbortSignal): Promise<string> {
    await untilAborted(this.turns.ended(), signal);
    return doAttempt(this.forWork(), attempt, signal, this.ending.signal);
  }

  /** Ends when the operation does. */
  async follow(id: Id, followed: Followed): Promise<ListedBackup | undefined> {
    await relay(this.dependencies, id, followed);
    return this.madeBy(id, followed.signal);
  }

  async madeBy(id: Id, signal: AbortSignal): Promise<ListedBackup | undefined> {
    const work = await this.dependencies.node.backup().getWork({ id, round: 0 }, contextOf(signal));
    return work.kind === 'backup' ? work.backup.made && listed(work.backup.made) : undefined;
  }

  async dump(wish: RestoreWish, moment: Moment, signal: AbortSignal): Promise<Dump> {
    return readDump(await this.runOf({ signal, tell: () => undefined }), wish, moment);
  }

  /** It replaces the store, so it cannot be an operation. It goes on without its client. */
  restoreCluster(request: ClusterRestore, { tell }: Followed): Promise<ListedBackup> {
    const dependencies = { ...this.dependencies, restic: this.here.open(request.target) };
    return this.turns.alone('restore', this.ending.signal, async (limited) => {
      const backup = await restoreCluster(dependencies, request, { signal: limited, tell });
      // The state in a backup does not know that backup, or any later one.
      const { restic, node } = dependencies;
      const [id, snapshots] = await Promise.all([restic.repositoryId(limited), restic.snapshots(limited)]);
      const { backups } = await node.backup().getSettings(contextOf(limited));
      const contents = contentsOf(id, snapshots, backup.clusterId, backups);
      await node
        .backup()
        .change({ kind: 'contents', contents }, contextOf(limited))
        .catch((error: unknown) =>
          dependencies.log.warn({ error: errorMessage(error) }, 'cannot record what the repository has'),
        );
      return listed(madeOf(backup));
    });
  }

  private forWork(): WorkDependencies {
    return { ...this.dependencies, open: (target) => this.here.open(target) };
  }

  private runOf(followed: Followed): Promise<Run> {
    return runOf(this.forWork(), requestJournal(this.dependencies.node.backup(), followed));
  }

  private async keepSchedule(): Promise<void> {
    const { clock, log } = this.dependencies;
    const { signal } = this.ending;
    let lastProblem = '';
    while (!signal.aborted) {
      let problem = '';
      const isDue = await clock
        .sleep(CHECK_MS, signal)
        .then(() => this.isDue())
        .catch((error: unknown) => {
          problem = errorMessage(error);
          return false;
        });
      if (problem !== '' && problem !== lastProblem && !signal.aborted) {
        log.warn({ error: problem }, 'cannot tell whether a backup is due');
      }
      lastProblem = problem;
      if (isDue && this.turns.isFree) {
        await this.begin(SCHEDULED, { signal, tell: () => undefined }).catch((error: unknown) => {
          log.warn({ error: errorMessage(error) }, 'a backup has failed');
          return clock.sleep(AFTER_FAILURE_MS, signal).catch(() => undefined);
        });
      }
    }
  }

  private async isDue(): Promise<boolean> {
    const { clock, node } = this.dependencies;
    if (!node.status().controlAvailable) {
      return false;
    }
    const { backups } = await node.backup().getSettings(contextOf(this.ending.signal));
    return backups !== undefined && isBackupDue(backups, clock.now()) && (await node.managerState()).leader;
  }
}

function listed({ id, clusterId, time, isComplete, data, images }: MadeBackup): ListedBackup {
  return { ID: id, ClusterID: clusterId, Time: time, Complete: isComplete, Data: data, Images: images };
}
