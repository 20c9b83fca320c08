// This node's share of backups and restores, one piece of each at a time. The leader sends the target with each, and the
// node stores none of it.
import { realpath, stat } from 'node:fs/promises';
import { WorkQueue } from '../../shared/async/work_queue.ts';
import { untilAborted } from '../../shared/async/until_aborted.ts';
import type { Clock } from '../../shared/clock.ts';
import { newId } from '../../shared/ids.ts';
import { type BackupTarget, unsavedText } from '../../shared/model/volumes/backup.ts';
import { isFolder } from '../../shared/model/volumes/volume.ts';
import { planOf } from '../../shared/model/volumes/volume_options.ts';
import type { BackupJob, UnnamedVolume } from '../../shared/protocol/backup.ts';
import type { Random } from '../../shared/random.ts';
import { hasErrno } from '../../shared/system_calls/errors.ts';
import type { LocalImageStore } from '../image/local_store.ts';
import type { ContainerRuntime } from '../runtime/runtime.ts';
import type { LocalVolume } from '../volume/api.ts';
import type { LocalVolumes } from '../volume/local_volumes.ts';
import type { DataMarks } from '../volume/marks/data_marks.ts';
import { draftTags, FILENAMES, type Part, partOf, partTags, type SavedVolume } from './catalog.ts';
import { dumpOf } from './dump.ts';
import { backupFailed } from './errors.ts';
import { omittedPaths } from './omitted.ts';
import { type Input, Restic, type ResticFolders, type Work } from './restic.ts';
import { arePresent, type Fetch, restoreData } from './restore_data.ts';
import { RestorePermits } from './restore_permits.ts';
import { saveFiles } from './save_files.ts';
import { unnamedVolumes } from './unnamed.ts';
import { hasReceipt, type RestoreWork, receiptBeside } from './unpack.ts';
import { type DataPath, MountPlaces } from './writers.ts';

const HOLDER = 'a backup';
const RESTORER = 'a restore';

export interface NodeBackupsDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly runtime: ContainerRuntime;
  readonly volumes: LocalVolumes;
  readonly marks: Pick<DataMarks, 'check' | 'count' | 'noteArrival'>;
  readonly images: LocalImageStore;
}

export interface SaveOrder extends Pick<BackupJob, 'kind' | 'names' | 'data' | 'nodeId' | 'dump'> {
  readonly target: BackupTarget;
  readonly series: string;
  /** The last good snapshot of these files, or empty. */
  readonly parent: string;
  /** Of the repository. */
  readonly keyIds: readonly string[];
  readonly maxPauseMs: number;
}

type CountedOrder = SaveOrder & Pick<Part, 'counts'>;

export interface RestoreOrder {
  readonly target: BackupTarget;
  readonly fetches: readonly Fetch[];
  /** Empty if the restore is no operation. It then needs no permit. */
  readonly operation: string;
}

export interface Saved {
  /** Of the part. */
  readonly key: string;
  readonly pausedMs: number;
}

export class NodeBackups {
  readonly permits: RestorePermits;
  private readonly dependencies: NodeBackupsDependencies;
  private readonly folders: ResticFolders;
  private readonly places: MountPlaces;
  private readonly saves = new WorkQueue();
  private readonly restores = new WorkQueue();

  constructor(dependencies: NodeBackupsDependencies, folders: ResticFolders) {
    this.dependencies = dependencies;
    this.folders = folders;
    this.places = new MountPlaces(dependencies);
    this.permits = new RestorePermits(dependencies.clock);
  }

  open(target: BackupTarget): Restic {
    return new Restic(this.dependencies, this.folders, target);
  }

  save(order: SaveOrder, work: Work): Promise<Saved> {
    const restic = this.open(order.target);
    const once = (counted: CountedOrder) =>
      order.kind === 'files'
        ? this.dependencies.volumes.sideWork.run(order.names, work.signal, (signal) =>
            this.saveData(restic, counted, { ...work, signal }),
          )
        : this.saveStream(restic, counted, work);
    return this.saves.run(async () => {
      await this.requireData(order, work);
      const marked = order.data.map(({ expected }) => expected).filter((one) => one !== undefined);
      const counts = await untilAborted(this.dependencies.marks.count(marked), work.signal);
      const saved = await restic.whenUnlocked(work, () => once({ ...order, counts }));
      // A disk may have gone meanwhile. No backup names the snapshot then.
      await this.requireData(order, work);
      return saved;
    });
  }

  unnamed(): Promise<readonly UnnamedVolume[]> {
    return unnamedVolumes(this.dependencies);
  }

  /**
   * @param askPermit tells the leader that all files are on the disk
   * @returns the names under which present copies were set aside
   */
  restore(order: RestoreOrder, work: RestoreWork, askPermit: () => void): Promise<readonly string[]> {
    const { target, fetches, operation } = order;
    const { volumes } = this.dependencies;
    const untilPermitted = async () =>
      operation === '' ? undefined : this.permits.untilPermitted(operation, askPermit, work.signal);
    return this.restores.run(async () => {
      work.signal.throwIfAborted();
      const earlier = operation === '' ? undefined : this.permits.recall(operation, fetches);
      if (earlier !== undefined && (await arePresent(volumes, fetches))) {
        return earlier;
      }
      try {
        await volumes.sideWork.claim(
          fetches.map(({ name }) => name),
          RESTORER,
          'restored',
        );
        const aside = await restoreData(
          { ...this.dependencies, restic: this.open(target), untilPermitted },
          fetches,
          work,
        );
        for (const { name } of fetches.filter((one) => isFolder(one.name))) {
          await this.dependencies.marks.noteArrival(name);
        }
        this.permits.remember(operation, fetches, aside);
        return aside;
      } finally {
        volumes.sideWork.release(RESTORER);
      }
    });
  }

  /** The leader hears of a missing disk only within a minute. */
  private async requireData({ data }: SaveOrder, { signal }: Work): Promise<void> {
    for (const { expected } of data) {
      const trouble = expected && (await untilAborted(this.dependencies.marks.check(expected), signal));
      if (trouble !== undefined) {
        throw backupFailed(unsavedText(trouble));
      }
    }
  }

  private async saveData(restic: Restic, order: CountedOrder, work: Work): Promise<Saved> {
    const { random, volumes } = this.dependencies;
    const { series, parent, maxPauseMs } = order;
    try {
      const paths = new Map<string, string>();
      for (const name of order.names) {
        paths.set(name, await untilAborted(this.pathOf(name, work.signal), work.signal));
      }
      const data = Array.from(paths, ([name, path]): DataPath => ({ path, isVolume: !isFolder(name) }));
      for (const { path } of data.filter(({ isVolume }) => isVolume)) {
        if (await hasReceipt(path)) {
          data.push({ path: receiptBeside(path), isVolume: true });
        }
      }
      const saved = savedVolumes(await volumes.list(), order.names);
      let key = '';
      const nextTags = () => {
        key = newId(random);
        return partTags(series, { ...partOf(order), key, paths, volumes: saved });
      };
      const omitted = { ...(await omittedPaths(order.data, paths)), keyIds: order.keyIds };
      const backup = { data, parent, omitted, draftTags: draftTags(series), nextTags, maxPauseMs };
      const pausedMs = await saveFiles({ ...this.dependencies, restic, places: this.places }, backup, work);
      return { key, pausedMs };
    } finally {
      await volumes.release(HOLDER);
    }
  }

  /** Of a symbolic link, restic would save only the link. */
  private async pathOf(name: string, signal: AbortSignal): Promise<string> {
    const { volumes } = this.dependencies;
    const volume = isFolder(name) ? undefined : await volumes.inspect(name);
    if (volume !== undefined) {
      volumes.hold(name, HOLDER);
    }
    if (volume !== undefined && planOf(volume).fileSystem !== undefined) {
      await volumes.mount(volume, HOLDER, signal);
    }
    const path = volume?.mountpoint ?? name;
    const found = await stat(path).catch((error: unknown) =>
      hasErrno(error, 'ENOENT') ? undefined : Promise.reject(error),
    );
    if (!found?.isDirectory()) {
      throw backupFailed(`there is no folder ${path}, so it is not saved`);
    }
    return realpath(path);
  }

  private async saveStream(restic: Restic, order: CountedOrder, work: Work): Promise<Saved> {
    const { random, runtime, images } = this.dependencies;
    const { dump, names } = order;
    const input: Input = (signal) =>
      dump === undefined ? images.save(names) : dumpOf(runtime.execs, dump.taskId, dump.command, signal);
    const key = newId(random);
    const tags = partTags(order.series, {
      ...partOf(order),
      key,
      paths: new Map(names.map((name) => [name, ''])),
    });
    await restic.backup(
      { filename: dump === undefined ? FILENAMES.image : FILENAMES.dump, input },
      tags,
      work,
    );
    return { key, pausedMs: 0 };
  }
}

function savedVolumes(
  all: readonly LocalVolume[],
  names: readonly string[],
): ReadonlyMap<string, SavedVolume> {
  return new Map(
    all
      .filter(({ name }) => names.includes(name))
      .map(({ name, labels, driver, options }) => [
        name,
        {
          labels,
          size: options['size'] ?? '',
          fileSystem: planOf({ driver, options }).fileSystem?.type ?? '',
        },
      ]),
  );
}
