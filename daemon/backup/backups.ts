// Drives backups and restores while this node leads, one at a time, and starts backups when they are due. A backup that a
// change of the leader cuts off is not recorded, so it stays due.
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { BackupStatus, ListedBackup } from '../../shared/api/backups.ts';
import { ChildAbort } from '../../shared/async/child_abort.ts';
import { withTimeLimit } from '../../shared/async/time_limit.ts';
import { untilAborted } from '../../shared/async/until_aborted.ts';
import { errorMessage } from '../../shared/errors.ts';
import { shortId } from '../../shared/formats/units.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Logger } from '../../shared/log.ts';
import type { BackupSettings } from '../../shared/model/volumes/backup.ts';
import type { RestoreWish } from '../../shared/protocol/backup.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import { type Backup, readBackups } from '../../worker/backup/catalog.ts';
import { backupFailed } from '../../worker/backup/errors.ts';
import { NodeBackups, type NodeBackupsDependencies } from '../../worker/backup/node_backups.ts';
import { lastOfEarlierGenerations } from '../../worker/backup/retention.ts';
import type { Followed } from '../api/remote/follow_node.ts';
import { idOf, type Moment } from './choose.ts';
import { forgetNamed } from './forget.ts';
import { makeBackup } from './make_backup.ts';
import { type Dump, readDump } from './read_dump.ts';
import { contentsOf, isSamePlace, openKnown, openOrCreate } from './repository.ts';
import { type ClusterRestore, restoreCluster } from './restore_cluster.ts';
import { restoreHomes } from './restore_homes.ts';
import type { BackupNode, Run } from './run.ts';

/** A backup begins at most this late. */
const CHECK_MS = 5_000;
/** A backup stays due if its failure cannot be recorded. It must not pause the writers again and again. */
const AFTER_FAILURE_MS = 60_000;
/** Ends work that hangs. A week restores 7 TB at 100 Mbit/s. */
const WORK_MS = 7 * 86_400_000;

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

interface Turn {
  /** `scheduled` gives way to a person. */
  readonly what: 'backup' | 'scheduled' | 'restore' | 'change of settings' | 'removal of backups';
  readonly abort: ChildAbort;
  readonly ended: Promise<unknown>;
}

export class Backups implements Startable {
  readonly here: NodeBackups;
  private readonly dependencies: BackupsDependencies;
  private readonly keys: string;
  private readonly ending = new AbortController();
  private turn: Turn | undefined;

  constructor(
    dependencies: BackupsDependencies,
    options: { readonly root: string; readonly execRoot: string },
  ) {
    this.dependencies = dependencies;
    this.keys = join(options.execRoot, 'backup-keys');
    this.here = new NodeBackups(dependencies, { cache: join(options.root, 'backup-cache'), keys: this.keys });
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
    return this.alone('change of settings', signal, async (limited) => {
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
      const contents = contentsOf(id, snapshots, this.dependencies.node.status().clusterId);
      await manager.change({ kind: 'set', settings, contents }, contextOf(limited));
      tell({
        Note: `${isNew ? 'Made the new' : 'Found the'} repository ${shortId(id)} at ${settings.target.repository}`,
      });
    });
  }

  forget(ids: readonly string[], { signal, tell }: Followed): Promise<void> {
    return this.alone('removal of backups', signal, async (limited) =>
      forgetNamed(await this.runOf({ signal: limited, tell }), ids),
    );
  }

  change(kind: 'resume' | 'off', { signal }: Followed): Promise<void> {
    return this.alone('change of settings', signal, (limited) =>
      this.dependencies.node.backup().change({ kind }, contextOf(limited)),
    );
  }

  async list(followed: Followed): Promise<readonly ListedBackup[]> {
    const { restic } = await this.runOf(followed);
    const backups = readBackups(await restic.snapshots(followed.signal));
    const earlier = lastOfEarlierGenerations(backups);
    return backups.map((backup) => ({
      ...listed(backup),
      LastOf: earlier.filter((last) => last.backup === backup).map(({ name }) => name),
    }));
  }

  make({ signal, tell }: Followed, what: Turn['what'] = 'backup'): Promise<ListedBackup> {
    return this.alone(what, signal, async (limited) => {
      const run = await this.runOf({ signal: limited, tell });
      if (run.backups.isPaused) {
        throw backupFailed(
          'this cluster was restored, so it makes no backups yet: check its data, then run `skein backup resume`',
        );
      }
      return listed(await makeBackup(run));
    });
  }

  restoreData(wish: RestoreWish, moment: Moment, { signal, tell }: Followed): Promise<void> {
    return this.alone('restore', signal, async (limited) =>
      restoreHomes(await this.runOf({ signal: limited, tell }), wish, moment),
    );
  }

  async dump(wish: RestoreWish, moment: Moment, signal: AbortSignal): Promise<Dump> {
    return readDump(await this.runOf({ signal, tell: () => undefined }), wish, moment);
  }

  restoreCluster(request: ClusterRestore, { signal, tell }: Followed): Promise<ListedBackup> {
    const dependencies = { ...this.dependencies, restic: this.here.open(request.target) };
    return this.alone('restore', signal, async (limited) => {
      const backup = await restoreCluster(dependencies, request, { signal: limited, tell });
      // The state in a backup does not know that backup, or any later one.
      const { restic, node } = dependencies;
      const [id, snapshots] = await Promise.all([restic.repositoryId(limited), restic.snapshots(limited)]);
      const contents = contentsOf(id, snapshots, backup.clusterId);
      await node
        .backup()
        .change({ kind: 'contents', contents }, contextOf(limited))
        .catch((error: unknown) =>
          dependencies.log.warn({ error: errorMessage(error) }, 'cannot record what the repository has'),
        );
      return listed(backup);
    });
  }

  private async runOf({ signal, tell }: Followed): Promise<Run> {
    const { clock, node } = this.dependencies;
    const { backups } = await node.backup().getSettings(contextOf(signal));
    if (backups === undefined) {
      throw backupFailed('backups have no target: see `skein backup set --help`');
    }
    return {
      ...contextOf(signal),
      tell,
      clock,
      node,
      backups,
      restic: this.here.open(backups.settings.target),
    };
  }

  private async alone<T>(
    what: Turn['what'],
    signal: AbortSignal,
    work: (signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    if (this.turn?.what === 'scheduled' || this.turn?.abort.signal.aborted) {
      this.turn.abort.abort(backupFailed(`it gave way to a ${what}`));
      await this.turn.ended.catch(() => undefined);
    }
    if (this.turn !== undefined) {
      throw backupFailed(`a ${this.turn.what} is under way: try again when it has ended`);
    }
    const abort = new ChildAbort(signal, this.ending.signal);
    const limit = { clock: this.dependencies.clock, limitMs: WORK_MS, signal: abort.signal };
    const ended = withTimeLimit(limit, work).finally(() => {
      abort.release();
      this.turn = undefined;
    });
    this.turn = { what, abort, ended };
    return ended;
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
      if (isDue && this.turn === undefined) {
        await this.make({ signal, tell: () => undefined }, 'scheduled').then(
          ({ ID }) => log.info({ backup: ID }, 'made a backup'),
          (error: unknown) => {
            log.warn({ error: errorMessage(error) }, 'a backup has failed');
            return clock.sleep(AFTER_FAILURE_MS, signal).catch(() => undefined);
          },
        );
      }
    }
  }

  private async isDue(): Promise<boolean> {
    const { clock, node } = this.dependencies;
    if (!node.status().controlAvailable) {
      return false;
    }
    const { backups } = await node.backup().getSettings(contextOf(this.ending.signal));
    return backups?.isPaused === false && backups.dueAt <= clock.now() && (await node.managerState()).leader;
  }
}

function contextOf(signal: AbortSignal): CallContext {
  return { peer: { kind: 'local' }, signal };
}

function listed(backup: Backup): ListedBackup {
  const data = backup.parts.filter(({ kind }) => kind !== 'image');
  return {
    ID: idOf(backup),
    ClusterID: backup.clusterId,
    Time: backup.time,
    Complete: backup.isComplete,
    Data: data.flatMap(({ paths }) => [...paths.keys()]).sort(),
    Images: backup.parts.length - data.length,
  };
}
