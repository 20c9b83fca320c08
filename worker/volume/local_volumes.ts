// The volumes of this node: named directories below `<root>/volumes`. If a volume has a file system or a plugin, that is
// mounted while a container uses the volume.
import { join } from 'node:path';
import type { Clock } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import { isId, taskContainerId } from '../../shared/ids.ts';
import type { Logger } from '../../shared/log.ts';
import type { Labels } from '../../shared/model/meta.ts';
import { same } from '../../shared/model/same.ts';
import { LOCAL_DRIVER, planOf, pluginOf, volumeProblem } from '../../shared/model/volumes/volume_options.ts';
import { type Random, systemRandom } from '../../shared/random.ts';
import { poll } from '../../shared/async/poll.ts';
import { Turns } from '../../shared/async/turns.ts';
import { untilAborted } from '../../shared/async/until_aborted.ts';
import type { EmitEvent, EventAttributes } from '../events/api.ts';
import { pruneEvent } from '../events/prune_event.ts';
import { mountedOf, mountsBelow } from '../kernel/mounts/mount_table.ts';
import { liveTreeSize } from '../kernel/files/tree_size.ts';
import {
  ANONYMOUS_LABEL,
  type CreateVolume,
  type LocalVolume,
  type PrunedVolumes,
  type VolumeUser,
} from './api.ts';
import {
  badVolume,
  mirrorNotOpen,
  volumeDiffers,
  volumeInUse,
  volumeNotFound,
  volumeOfOtherDriver,
} from './errors.ts';
import { Mounter } from './mounter.ts';
import { PluginParts } from './plugins/plugin_parts.ts';
import { PluginWatch } from './plugins/plugin_watch.ts';
import { pruneVolumes } from './prune.ts';
import { type MirrorHooks, Replacements } from './replacements.ts';
import { SizedRecords } from './sized_records.ts';
import { VolumeContents } from './volume_contents.ts';
import { SideWork } from './side_work.ts';
import { VolumeMounts } from './volume_mounts.ts';
import { VolumeUsers } from './volume_users.ts';
import { VOLUME_NAME, type VolumeDefinition, VolumeRecords } from './volume_records.ts';

/** A replaced task releases its volumes within this time. After it, the volume counts as in use. */
const RELEASE_WAIT_MS = 10_000;
const RELEASE_POLL_MS = 100;

type Named = Pick<LocalVolume, 'name' | 'driver'>;

export interface LocalVolumesDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  /** Absent: nobody reads events. */
  readonly emit?: EmitEvent;
  /** For the ids of mounts. Absent: the system's. */
  readonly random?: Random;
  /** Absent: a `Mounter`. */
  readonly newMounter?: () => Pick<Mounter, 'mount' | 'unmount'>;
}

export interface LocalVolumesOptions {
  readonly root: string;
  /** Where plugins make themselves known. Absent: nowhere. */
  readonly pluginFolders?: readonly string[];
}

export class LocalVolumes {
  readonly sideWork = new SideWork();
  readonly plugins: PluginWatch;
  readonly replacements: Replacements;
  readonly contents: VolumeContents;
  private readonly sized: SizedRecords;
  private readonly pluginParts: PluginParts;
  private readonly emit: EmitEvent;
  private readonly clock: Clock;
  private readonly log: Logger;
  readonly directory: string;
  private readonly records: VolumeRecords;
  private readonly mounts: VolumeMounts;
  private readonly users = new VolumeUsers();
  private readonly definitions = new Turns();
  private readonly listeners = new Set<(hasComeOrGone: boolean) => void>();
  private mirrors: MirrorHooks | undefined;
  private readonly afterRemoval: ((volume: LocalVolume) => Promise<void>)[] = [];

  constructor(dependencies: LocalVolumesDependencies, options: LocalVolumesOptions) {
    const { clock, log, newMounter = () => new Mounter({ clock }) } = dependencies;
    this.clock = clock;
    this.log = log;
    this.emit = dependencies.emit ?? (() => undefined);
    this.directory = join(options.root, 'volumes');
    this.records = new VolumeRecords({ directory: this.directory });
    this.sized = new SizedRecords({ records: this.records }, { directory: this.directory });
    this.contents = new VolumeContents({
      clock,
      log,
      inspect: (name) => this.inspect(name),
      mirrors: () => this.mirrors,
    });
    this.replacements = new Replacements(
      {
        records: this.records,
        sized: this.sized,
        users: this.users,
        definitions: this.definitions,
        mirrors: () => this.mirrors,
        fromDisk: (name) => this.fromDisk(name),
        onCreated: (name) => this.created({ name, driver: LOCAL_DRIVER }),
        onRenamed: () => this.changed(),
      },
      { directory: this.directory },
    );
    this.plugins = new PluginWatch(
      { clock, log, onList: (driver, names) => this.followPlugin(driver, names) },
      { folders: options.pluginFolders ?? [] },
    );
    this.pluginParts = new PluginParts({
      clock,
      random: dependencies.random ?? systemRandom,
      newMounter,
      plugins: this.plugins,
      records: this.records,
      definitions: this.definitions,
      dropUnused: async (name) => (this.users.isHeld(name) ? undefined : this.drop(name)),
      onFound: () => this.changed(),
      onCreated: (volume) => this.created(volume),
    });
    const pluginMounter = (plugin: string) => this.pluginParts.mounter(plugin);
    this.mounts = new VolumeMounts({ log, mounter: newMounter(), pluginMounter });
  }

  /**
   * Adopts the mounts of an earlier skeind, and unmounts those that no container uses any more.
   * @param living all containers that run, of tasks and plain ones
   */
  async takeUp(living: readonly VolumeUser[]): Promise<void> {
    const volumes = await this.records.all();
    await this.mounts.takeUp(volumes, living);
    this.users.takeUp(volumes, living);
    await this.records.removeAbandoned(this.clock.now());
    await this.records.finishRemovals();
  }

  /** Creates the volume, or returns the existing one of that name. @throws SkeinError `bad-volume`, `volume-differs`, or a plugin's error */
  async create(request: CreateVolume): Promise<LocalVolume> {
    const { name, labels, options, driver = '' } = request;
    if (!VOLUME_NAME.test(name)) {
      throw badVolume(
        `volume name "${name}" is invalid: use letters, digits, "_", "." and "-", beginning with a letter or digit`,
      );
    }
    const plugin = pluginOf(driver) ?? (await this.ownerOf(request));
    if (plugin !== undefined && driver === LOCAL_DRIVER) {
      throw volumeOfOtherDriver(name, plugin);
    }
    if (plugin !== undefined) {
      return (await this.pluginParts.volumes()).define(plugin, request);
    }
    const problem = volumeProblem(driver, options);
    if (problem !== undefined) {
      throw badVolume(problem);
    }
    // Replicas that start together ask for the same new volume. Only the first one creates it.
    return this.definitions.run(name, async () => {
      // A disk may have come since, and its volume must not get a new record.
      const existing = (await this.records.get(name)) ?? (await this.fromDisk(name));
      if (existing === undefined) {
        const created = await this.sized.write({ name, labels, options, createdAt: this.clock.now() });
        this.created(created);
        return created;
      }
      if (existing.driver !== LOCAL_DRIVER) {
        throw volumeOfOtherDriver(name, existing.driver);
      }
      const isAsked = Object.keys(options).length === 0 || same(options, existing.options);
      return isAsked ? existing : this.redefine(existing, request);
    });
  }

  async inspect(name: string): Promise<LocalVolume> {
    const volume = await this.records.get(name);
    if (volume === undefined) {
      throw volumeNotFound(name);
    }
    return volume;
  }

  relabel(name: string, labels: Labels): Promise<void> {
    return this.definitions.run(name, async () => {
      await this.records.put({ ...(await this.inspect(name)), labels });
    });
  }

  async list(): Promise<readonly LocalVolume[]> {
    if (await this.records.followDisk()) {
      this.changed();
    }
    return this.records.all();
  }

  /** Has the volume's record and `_data`, if the volume exists. */
  folderOf(name: string): string {
    return this.records.folderOf(name);
  }

  /** The volume as the disk has it now. */
  find(name: string): Promise<LocalVolume | undefined> {
    return this.definitions.run(name, () => this.fromDisk(name));
  }

  /** @returns false if there is no such volume */
  annotate(name: string, fields: Pick<LocalVolume, 'note' | 'isWritten'>): Promise<boolean> {
    return this.definitions.run(name, async () => {
      const volume = await this.records.get(name);
      if (volume !== undefined) {
        await this.records.save({ ...volume, ...fields }, volume.usedAt);
      }
      return volume !== undefined;
    });
  }

  /**
   * Changes a volume in its turn, so no container mounts it meanwhile.
   * @param change gives its next record, or undefined to keep it. `gone` forgets it, and is no person's removal
   */
  rewrite(
    name: string,
    change: (volume: LocalVolume) => Promise<VolumeDefinition | 'gone' | undefined>,
  ): Promise<void> {
    return this.definitions.run(name, async () => {
      const volume = await this.records.get(name);
      const next = volume && (await change(volume));
      if (volume !== undefined && next !== undefined) {
        await (next === 'gone' ? this.records.remove(name) : this.records.save(next, volume.usedAt));
        this.changed();
      }
    });
  }

  useMirrors(mirrors: MirrorHooks): void {
    this.mirrors = mirrors;
  }

  /** Adds work that follows each removal, before anybody hears of it. */
  onRemoved(work: (volume: LocalVolume) => Promise<void>): void {
    this.afterRemoval.push(work);
  }

  /** Deletes the volume with its data. @throws SkeinError `volume-not-found`, `volume-in-use`, or a plugin's error */
  async remove(name: string): Promise<void> {
    const volume = await this.records.get(name);
    if (volume === undefined || volume.driver === LOCAL_DRIVER) {
      return this.forget(name);
    }
    const steps = { check: () => this.requireUnused(name), drop: () => this.forget(name) };
    return (await this.pluginParts.volumes()).remove(volume, steps);
  }

  /** Deletes what this node has of the volume, and tells no plugin. @throws SkeinError `volume-not-found`, `volume-in-use` */
  forget(name: string): Promise<void> {
    return this.definitions.run(name, () => this.drop(name));
  }

  /** The containers that have the volume mounted. */
  runningOn(name: string): readonly string[] {
    return this.users.runningOn(name);
  }

  /** Bytes of its files. Undefined for a volume with a file system of its own, which may be another machine's. */
  async sizeOf(volume: LocalVolume, signal?: AbortSignal): Promise<number | undefined> {
    return planOf(volume).fileSystem === undefined ? liveTreeSize(volume.mountpoint, signal) : undefined;
  }

  async prune(
    chosen: (volume: LocalVolume) => boolean,
    signal: AbortSignal,
    isNeeded?: (volume: LocalVolume) => Promise<boolean>,
  ): Promise<PrunedVolumes> {
    const pruned = await pruneVolumes(this, chosen, signal, isNeeded);
    this.emit(pruneEvent('volume', pruned.reclaimedBytes));
    return pruned;
  }

  /** Marks the volume as used by `holder`, so that it cannot be removed. */
  hold(name: string, holder: string): void {
    this.users.hold(name, holder);
    this.noteUse(name);
  }

  /** Ends all use of volumes by `holder`. */
  async release(holder: string): Promise<void> {
    this.sideWork.release(holder);
    await this.unmount(holder);
    for (const name of this.users.release(holder)) {
      this.noteUse(name);
    }
  }

  /** Calls the listener when a volume is created, removed or used. Returns a function that removes the listener. */
  onChange(listener: (hasComeOrGone: boolean) => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  holdersOf(name: string): readonly string[] {
    return this.users.holdersOf(name);
  }

  /**
   * Mounts the volume's file system, if it has one, until `unmount` is called for the container.
   * @param shown how the container sees the volume, for the event
   * @throws SkeinError `mount-failed`, `mount-timeout`, or the signal's reason
   */
  async mount(
    volume: LocalVolume,
    container: string,
    signal: AbortSignal,
    shown: EventAttributes = {},
  ): Promise<void> {
    const { fileSystem } = planOf(volume);
    const { name, mountpoint } = volume;
    if (fileSystem === undefined) {
      // Its files may be on their way to a mirrored disk, or off it.
      await this.definitions.run(name, async () => {
        if (
          (await this.records.get(name))?.mirror !== undefined &&
          (await mountedOf([mountpoint])).size === 0
        ) {
          throw mirrorNotOpen(name);
        }
        this.users.see(name, container);
      });
    } else {
      signal.throwIfAborted();
      await untilAborted(this.mounts.join(volume, fileSystem, container), signal);
      this.users.see(name, container);
    }
    this.emitOf(volume, 'mount', { ...shown, container: shownId(container) });
  }

  /** Ends the mounts of a container that has ended. It may still hold its volumes. */
  async unmount(container: string): Promise<void> {
    await this.mounts.leave(container);
    for (const name of this.users.unsee(container)) {
      const driver = (await this.records.get(name))?.driver ?? LOCAL_DRIVER;
      this.emitOf({ name, driver }, 'unmount', { container: shownId(container) });
    }
  }

  /** The plugin that has a volume of this name. Only a new name makes it ask the plugins. */
  private async ownerOf({ name, labels }: CreateVolume): Promise<string | undefined> {
    const known = await this.records.get(name);
    if ((known === undefined || known.isFound) && !(ANONYMOUS_LABEL in labels)) {
      await this.plugins.refresh();
    }
    const volume = await this.records.get(name);
    return volume === undefined ? this.plugins.ownerOf(name) : pluginOf(volume.driver);
  }

  private async followPlugin(driver: string, names: ReadonlySet<string>): Promise<void> {
    void this.mounts.retry(driver);
    await (await this.pluginParts.volumes()).follow(driver, names);
  }

  private async requireUnused(name: string): Promise<void> {
    await this.mounts.idle(name);
    // Deleting the volume would delete the files of anything that is mounted in it.
    const points = await mountsBelow(join(this.directory, name));
    const users = this.holdersOf(name);
    if (users.length > 0) {
      throw volumeInUse(name, users);
    }
    if (points.length > 0) {
      throw volumeInUse(name, [`something is mounted on ${points.join(', ')}`]);
    }
  }

  /** Runs in the volume's turn. */
  private async drop(name: string): Promise<void> {
    const volume = await this.inspect(name);
    if (!this.users.isHeld(name)) {
      await this.mirrors?.beforeRemoval(volume);
    }
    await this.requireUnused(name);
    await this.records.remove(name);
    for (const work of this.afterRemoval) {
      await work(volume).catch((error: unknown) =>
        this.log.warn({ volume: name, error: errorMessage(error) }, 'cannot note that a volume was removed'),
      );
    }
    this.emitOf(volume, 'destroy');
    this.changed();
  }

  private created(volume: Named): void {
    this.emitOf(volume, 'create');
    this.changed();
  }

  private async fromDisk(name: string): Promise<LocalVolume | undefined> {
    if (await this.records.reread(name)) {
      this.changed();
    }
    return this.records.get(name);
  }

  private emitOf({ name, driver }: Named, action: string, attributes?: EventAttributes): void {
    this.emit({ type: 'volume', action, id: name, attributes: { driver, ...attributes } });
  }

  private noteUse(name: string): void {
    this.records
      .get(name)
      .then((volume) => volume && this.records.touch(volume, this.clock.now()))
      .then(
        () => this.changed({ isOnlyUse: true }),
        (error: unknown) =>
          this.log.warn({ volume: name, error: errorMessage(error) }, 'cannot save when a volume was used'),
      );
  }

  private changed({ isOnlyUse = false } = {}): void {
    for (const listener of this.listeners) {
      listener(!isOnlyUse);
    }
  }

  /**
   * Changes the options of a volume. A new size limit works at once. Options of a file system only change while no container
   * uses the volume. A volume with data on this node cannot get a file system.
   */
  private async redefine(volume: LocalVolume, request: CreateVolume): Promise<LocalVolume> {
    const { name } = volume;
    const before = planOf(volume);
    const next = planOf(request);
    if (volume.mirror !== undefined) {
      throw volumeDiffers(name, 'has a mirror');
    }
    if (before.fileSystem === undefined && next.fileSystem === undefined) {
      return this.sized.write({ ...volume, options: request.options });
    }
    if (before.fileSystem === undefined) {
      throw volumeDiffers(name, 'has its data here');
    }
    const polling = { clock: this.clock, everyMs: RELEASE_POLL_MS, limitMs: RELEASE_WAIT_MS };
    await poll(polling, () => (this.users.isHeld(name) ? undefined : true));
    const users = this.holdersOf(name);
    if (users.length > 0) {
      throw volumeDiffers(name, `is in use by ${users.join(', ')}`);
    }
    await this.mounts.idle(name);
    return this.sized.write({ ...volume, labels: request.labels, options: request.options });
  }
}

/** The id of the container as clients see it. */
function shownId(container: string): string {
  return isId(container) ? taskContainerId(container) : container;
}
