// Finds the disks on which this node keeps data, and how full they are. It works only when facts are asked for, and never
// lets them wait long: what takes longer is in the next answer.
import { realpath, statfs } from 'node:fs/promises';
import { endsWithin } from '../../shared/async/time_limit.ts';
import type { Clock } from '../../shared/clock.ts';
import { type DiskKind, shortageOf } from '../../shared/doctor/disk_checks.ts';
import {
  type DataDisk,
  type DiskSpace,
  type DiskUse,
  MAX_DATA_DISKS,
  MAX_FACTS,
  type NodeFacts,
} from '../../shared/doctor/facts.ts';
import { storageOf } from '../../shared/model/volumes/storage.ts';
import { type MountEntry, mountOf } from '../../worker/kernel/mounts/mount_table.ts';
import type { DataPlace } from './data_places.ts';
import { type DiskTools, HANGS } from './disk_tools.ts';

/** How long the facts wait for a survey, ms. */
const WAIT_MS = 2_000;
/** A symbolic link seldom changes, and each look at one costs a process. */
const REAL_PATH_KEPT_MS = 3_600_000;
/** A walk through all files is costly. It is repeated sooner only if so much of the disk has been filled or freed. */
const MEASURED = { keptMs: 15 * 60_000, changedShare: 0.05 };

export type DiskFacts = Pick<NodeFacts, 'disk' | 'diskUse' | 'dataDisks'>;

export interface DiskSurveyDependencies {
  readonly clock: Clock;
  readonly tools: DiskTools;
  readonly mounts: () => Promise<readonly MountEntry[]>;
  readonly places: () => Promise<readonly DataPlace[]>;
}

interface Disk<Kind extends DiskKind = DiskKind> {
  readonly kind: Kind;
  /** Its mount point, or the folder of a volume with a size limit. */
  readonly path: string;
  readonly places: DataPlace[];
}

interface Measure {
  readonly at: number;
  readonly free: number;
  readonly unit: 'bytes' | 'inodes';
  amount: number | undefined;
  isRunning: boolean;
}

export class DiskSurvey {
  private readonly dependencies: DiskSurveyDependencies;
  private readonly root: string;
  private readonly realPaths = new Map<
    string,
    { readonly at: number; readonly real: string | typeof HANGS }
  >();
  /** These are by the path of the disk. */
  private readonly spaces = new Map<string, DiskSpace | typeof HANGS>();
  private readonly measures = new Map<string, Measure>();
  private stateDisk: Disk | undefined;
  private dataDisks: readonly Disk<DataDisk['kind']>[] = [];
  private running: Promise<void> | undefined;

  constructor(dependencies: DiskSurveyDependencies, { root }: { readonly root: string }) {
    this.dependencies = dependencies;
    this.root = root;
  }

  async facts(): Promise<DiskFacts> {
    const { blocks, bavail, bsize, files, ffree } = await statfs(this.root);
    const disk = { bytes: blocks * bsize, freeBytes: bavail * bsize, inodes: files, freeInodes: ffree };
    // After a failure the last survey stands, and the other facts are still wanted.
    this.running ??= this.survey()
      .catch(() => undefined)
      .finally(() => {
        this.running = undefined;
      });
    const measured = this.running.then(() => this.measureShortDisks(disk));
    await endsWithin(this.dependencies.clock, WAIT_MS, measured);
    return {
      disk,
      ...(this.stateDisk && { diskUse: this.useOf(this.stateDisk) }),
      dataDisks: this.dataDisks.flatMap((one) => this.factsOf(one)),
    };
  }

  private factsOf(disk: Disk<DataDisk['kind']>): readonly DataDisk[] {
    const space = this.spaces.get(disk.path);
    return space === undefined
      ? []
      : [{ ...this.useOf(disk), kind: disk.kind, ...(space !== HANGS && { space }) }];
  }

  private useOf({ path, places }: Disk): DiskUse {
    const { unit, amount } = this.measures.get(path) ?? {};
    const data = places.map(({ name }) => name);
    return { path, data, ...(unit !== undefined && amount !== undefined && { taken: { unit, amount } }) };
  }

  private async survey(): Promise<void> {
    const { tools, mounts, places } = this.dependencies;
    const table = await mounts();
    const root = await realpath(this.root);
    const own = mountOf(table, root);
    const stateDisk: Disk = { kind: 'state', path: topOf(table, own) ?? root, places: [] };
    const others = new Map<string, Disk<DataDisk['kind']>>();
    for (const { place, mount } of await this.locate((await places()).slice(0, MAX_FACTS), table)) {
      const hasOwnSize = place.kind === 'limit' || mount === undefined;
      if (!hasOwnSize && mount.device === own?.device) {
        stateDisk.places.push(place);
      } else if (mount?.isReadOnly !== true) {
        const path = hasOwnSize ? place.path : (topOf(table, mount) ?? place.path);
        const disk = others.get(path) ?? { kind: place.kind, path, places: [] };
        disk.places.push(place);
        others.set(path, disk);
      }
    }
    this.stateDisk = stateDisk;
    this.dataDisks = [...others.values()].slice(0, MAX_DATA_DISKS);
    keepOnly(this.spaces, others);
    keepOnly(this.measures, new Set([stateDisk.path, ...others.keys()]));
    await Promise.all(
      this.dataDisks.map(async ({ path }) => {
        const space = await tools.space(path);
        if (space === undefined) {
          this.spaces.delete(path);
        } else {
          this.spaces.set(path, space);
        }
      }),
    );
  }

  /** Follows symbolic links. A place has no mount if its link leads to one that hangs. */
  private async locate(places: readonly DataPlace[], table: readonly MountEntry[]) {
    const { clock, tools } = this.dependencies;
    const known = this.realPaths;
    const located: { readonly place: DataPlace; readonly mount: MountEntry | undefined }[] = [];
    const hanging = new Set<string | undefined>();
    keepOnly(known, new Set(places.map(({ path }) => path)));
    for (const place of places) {
      const { path } = place;
      const named = mountOf(table, path);
      // The table names a file server without a word to it.
      const needsNoLook = storageOf(named?.type ?? '') === 'shared' || hanging.has(named?.device);
      const isFresh = clock.monotonic() - (known.get(path)?.at ?? -Infinity) < REAL_PATH_KEPT_MS;
      if (!needsNoLook && !isFresh) {
        const real = (await tools.realPath(path)) ?? path;
        // If the mount itself hangs, so do all its paths, and the mount is what the finding should name.
        const isMountHanging = real === HANGS && (await tools.space(named?.point ?? '/')) === HANGS;
        if (isMountHanging) {
          hanging.add(named?.device);
        }
        known.set(path, { at: clock.monotonic(), real: isMountHanging ? path : real });
      }
      const real = known.get(path)?.real ?? path;
      located.push(
        real === HANGS
          ? { place, mount: undefined }
          : { place: { ...place, path: real }, mount: mountOf(table, real) },
      );
    }
    return located;
  }

  /** One disk at a time, and one walk at a time. */
  private async measureShortDisks(stateSpace: DiskSpace): Promise<void> {
    if (this.stateDisk !== undefined) {
      await this.measure(this.stateDisk, stateSpace, [`${this.root}/`]);
    }
    for (const disk of this.dataDisks) {
      const space = this.spaces.get(disk.path);
      if (space !== undefined && space !== HANGS) {
        await this.measure(
          disk,
          space,
          disk.places.map(({ path }) => path),
        );
      }
    }
  }

  private async measure({ kind, path }: Disk, space: DiskSpace, paths: readonly string[]): Promise<void> {
    const { clock, tools } = this.dependencies;
    const shortage = shortageOf(kind, space);
    if ([...this.measures.values()].some(({ isRunning }) => isRunning)) {
      return;
    }
    if (shortage === undefined) {
      this.measures.delete(path);
      return;
    }
    const { unit, free, all } = shortage;
    const last = this.measures.get(path);
    const isRecent = last?.unit === unit && clock.monotonic() - last.at < MEASURED.keptMs;
    if (isRecent && Math.abs(last.free - free) < all * MEASURED.changedShare) {
      return;
    }
    const earlier = last?.unit === unit ? last.amount : undefined;
    const measure: Measure = { at: clock.monotonic(), free, unit, amount: earlier, isRunning: true };
    this.measures.set(path, measure);
    measure.amount = await tools.taken(paths, unit);
    measure.isRunning = false;
  }
}

/** Where the whole file system is mounted, because a bind shows only one folder of it. */
function topOf(table: readonly MountEntry[], mount: MountEntry | undefined): string | undefined {
  const isVisible = (one: MountEntry) => mountOf(table, one.point) === one;
  const whole = table.find((one) => one.device === mount?.device && one.isWhole && isVisible(one));
  return (whole ?? mount)?.point;
}

function keepOnly(map: Map<string, unknown>, wanted: { has(key: string): boolean }): void {
  for (const key of [...map.keys()].filter((one) => !wanted.has(one))) {
    map.delete(key);
  }
}
