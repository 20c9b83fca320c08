// The file system on a mirrored disk. Each volume has a folder there, whose `_data` is bound onto that of the volume.
// The volume's record stays on the node's own disk, because skeind must not wait for held writes.
import { mkdir, rename, rmdir, statfs } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { poll } from '../../../shared/async/poll.ts';
import type { Clock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { binarySize } from '../../../shared/formats/units.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { MIRRORED_PLACE } from '../marks/api.ts';
import { LOCAL_DRIVER } from '../../../shared/model/volumes/volume_options.ts';
import type { Conversion } from '../../../shared/protocol/mirrors.ts';
import type { Random } from '../../../shared/random.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { removeTree } from '../../kernel/files/remove_tree.ts';
import { MNT, unmountAside } from '../../kernel/mounts/mount.ts';
import { mountedOf } from '../../kernel/mounts/mount_table.ts';
import type { LocalVolume } from '../api.ts';
import { hasEntries } from '../folder_facts.ts';
import type { LocalVolumes } from '../local_volumes.ts';
import { requireRoom, usedBytes } from '../move/room.ts';
import type { VolumeDefinition } from '../volume_records.ts';
import type { DiskContent, DiskFiles } from './api.ts';
import { DiskFolders, PASSING } from './disk_folders.ts';
import { type Run, runner } from './programs.ts';
import { resizeDevice } from './resize_device.ts';

/** Writes may be held for long, and a slow disk copies the largest mirror in this time. */
const STEP_MS = 6 * 3_600_000;
/** A task that has ended releases its volumes within this time. */
const RELEASE_WAIT = { everyMs: 50, limitMs: 30_000 };
/** The last two keep every flush from DRBD, which can lose one for ever. `Backing` makes each write durable without. */
const MOUNT_OPTIONS = 'noatime,errors=remount-ro,barrier=0,noinit_itable';
const LEAST_FREE_SHARE = 0.1;

export interface VolumeFilesDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly volumes: LocalVolumes;
  /** Sends SIGKILL to every process of the containers that see one of these folders, or a part of it. */
  readonly killUsers: (paths: readonly string[]) => Promise<void>;
  /** The same for containers that see a folder above these, and have a file of the device open. */
  readonly killHolders: (paths: readonly string[], device: string) => Promise<void>;
}

type Dependencies = VolumeFilesDependencies & { readonly openFiles: () => readonly VolumeFiles[] };

export class VolumeFiles implements DiskFiles {
  private readonly dependencies: Dependencies;
  private readonly run: Run;
  private readonly id: Id;
  private readonly device: string;
  private readonly top: string;
  private readonly folders: DiskFolders;
  private readonly leaving = new Set<string>();

  constructor(
    dependencies: Dependencies,
    options: { readonly id: Id; readonly device: string; readonly directory: string },
  ) {
    this.dependencies = dependencies;
    this.run = runner(dependencies.clock, STEP_MS);
    this.id = options.id;
    this.device = options.device;
    this.top = join(options.directory, 'disk');
    this.folders = new DiskFolders({ ...dependencies, run: this.run }, { top: this.top });
  }

  /** A discard would punch holes into the files below, and a full node could not fill them again. */
  async format(): Promise<void> {
    await this.run(['mkfs.ext4', '-q', '-F', '-b', 4096, '-m', 0, '-E', 'nodiscard', this.device]);
  }

  async mount(): Promise<void> {
    if (await isMounted(this.top)) {
      await this.thaw();
    } else {
      await mkdir(this.top, { recursive: true });
      await this.run(['mount', '-t', 'ext4', '-o', MOUNT_OPTIONS, this.device, this.top]);
    }
    await this.folders.read();
  }

  async install(): Promise<void> {
    for (const name of this.folders.names) {
      await this.installOne(name);
    }
  }

  async bind(): Promise<void> {
    for (const volume of await this.own()) {
      await this.bindOne(volume);
    }
  }

  async evict(): Promise<void> {
    const paths = (await this.own()).map(({ mountpoint }) => mountpoint);
    for (const path of await mountedOf(paths)) {
      await unmountAside(path, MNT.DETACH);
    }
    await this.dependencies.killUsers([...paths, this.top]);
  }

  async unmount(): Promise<void> {
    const paths = [...(await this.own()).map(({ mountpoint }) => mountpoint), this.top];
    const killHolders = () => this.dependencies.killHolders(paths, this.device);
    if (await isMounted(this.top)) {
      await killHolders();
      await this.thaw();
      await this.run(['umount', this.top]);
    }
    for (const path of paths) {
      await unmountElsewhere(path);
    }
    // A container with a mount of its own may have opened a file meanwhile.
    await killHolders();
  }

  async uninstall(): Promise<void> {
    for (const { name, mountpoint } of await this.own()) {
      await unbind(mountpoint);
      await this.dependencies.volumes.rewrite(name, async () => 'gone');
    }
  }

  async grow(sizeBytes: number): Promise<void> {
    try {
      await resizeDevice(this.run, { top: this.top, device: this.device }, sizeBytes);
    } catch (error) {
      await this.thaw();
      throw error;
    }
    await this.run(['resize2fs', this.device]);
  }

  async tend(): Promise<void> {
    for (const volume of (await this.own()).filter(({ name }) => this.folders.has(name))) {
      await this.folders.writePapers(volume);
    }
    const { bavail, blocks } = await statfs(this.top);
    if (bavail < blocks * LEAST_FREE_SHARE) {
      const [name] = this.folders.names;
      throw refusal(
        `the mirrored disk is nearly full: grow it with \`skein volume mirror --size SIZE ${name}\``,
      );
    }
  }

  async content(): Promise<DiskContent> {
    const own = (await this.own()).filter(({ name }) => !this.leaving.has(name));
    const bound = await mountedOf(own.map(({ mountpoint }) => mountpoint));
    return {
      folders: this.folders.names,
      inside: own
        .filter(({ mountpoint }) => bound.has(mountpoint))
        .map(({ name, note }) => ({ name, origin: note?.mark.origin ?? '' })),
      users: own.flatMap(({ name }) => this.dependencies.volumes.runningOn(name)),
    };
  }

  async measure(
    { volumes, isEnd }: Conversion & { readonly isEnd: boolean },
    signal: AbortSignal,
  ): Promise<void> {
    const present = (await this.dependencies.volumes.list()).filter(
      ({ name, mirror }) => volumes.some((one) => one.name === name) && (mirror === this.id) === isEnd,
    );
    const unfit = present.find(
      (one) =>
        one.driver !== LOCAL_DRIVER ||
        one.mirror !== (isEnd ? this.id : undefined) ||
        Object.keys(one.options).length > 0,
    );
    if (unfit !== undefined) {
      throw refusal(
        `volume ${unfit.name} has options, a plugin or another mirror: a mirror takes only plain volumes`,
      );
    }
    const [first] = present;
    const paths = present.map(({ mountpoint }) => mountpoint);
    const bytes = first === undefined ? 0 : await usedBytes(this.dependencies.clock, paths, signal);
    if (isEnd && first !== undefined) {
      await requireRoom(dirname(first.mountpoint), bytes);
      return;
    }
    const { bavail, bsize } = await statfs(this.top);
    if (bytes > bavail * bsize) {
      throw refusal(
        `the files take ${binarySize(bytes)}, and the mirror has room for ${binarySize(bavail * bsize)}: choose a larger size`,
      );
    }
  }

  /** The plain folder is the volume until its record names the mirror. */
  async putIn(conversion: Conversion, signal: AbortSignal): Promise<void> {
    const { volumes, clock } = this.dependencies;
    for (const { name, labels } of conversion.volumes) {
      if ((await volumes.find(name)) === undefined) {
        await this.folders.fill({ name, labels, createdAt: clock.now() }, undefined, signal);
        await this.installOne(name);
      }
      await this.whileUnused(name, async (volume) => {
        if (volume.mirror === this.id) {
          return undefined;
        }
        await this.folders.fill(volume, volume.mountpoint, signal);
        const note = volume.note && { ...volume.note, place: MIRRORED_PLACE, formerPlaces: [] };
        return { ...volume, mirror: this.id, ...(note && { note }) };
      });
      const volume = await volumes.inspect(name);
      const passing = join(dirname(volume.mountpoint), PASSING);
      if (!(await isMounted(volume.mountpoint))) {
        await removeTree(passing);
        await rename(volume.mountpoint, passing);
      }
      await this.bindOne(volume);
      await removeTree(passing);
    }
  }

  async takeOut(conversion: Conversion, signal: AbortSignal): Promise<void> {
    for (const { name } of conversion.volumes) {
      await this.whileUnused(name, async (volume) =>
        volume.mirror === this.id ? this.copyOut(volume, signal) : undefined,
      );
      await this.folders.giveUp(name, signal);
    }
  }

  sourceOf(name: string): Promise<string> {
    return this.folders.use(name);
  }

  /** Runs in the volume's turn, before `volume rm`. */
  async beforeRemoval({ name, mirror, mountpoint }: LocalVolume): Promise<void> {
    if (mirror === this.id) {
      await unbind(mountpoint);
      await this.folders.remove(name);
    } else {
      await this.folders.giveUp(name);
    }
  }

  /**
   * Runs in the volume's turn. The disk keeps the folder.
   * @returns the record of a plain volume with the same files
   */
  async copyOut(volume: LocalVolume, signal?: AbortSignal): Promise<VolumeDefinition> {
    const { name, mountpoint } = volume;
    const passing = join(dirname(mountpoint), PASSING);
    this.leaving.add(name);
    try {
      await removeTree(passing);
      await this.folders.copyTo(name, passing, signal);
      signal?.throwIfAborted();
      await unbind(mountpoint);
    } catch (error) {
      await removeTree(passing);
      throw error;
    } finally {
      this.leaving.delete(name);
    }
    await removeTree(mountpoint);
    await rename(passing, mountpoint);
    // A disk that has become read-only cannot take the mark, and must not keep its files from leaving.
    await this.folders.markSpare(name).catch(() => undefined);
    const { mirror: _, note, ...plain } = volume;
    const isEmpty = !(await hasEntries(mountpoint));
    return {
      ...plain,
      ...(note && { note: { ...note, formerPlaces: [], ...(isEmpty && { wasEmpty: true }) } }),
    };
  }

  /** Undoes the freeze of a resize that was killed. Errors are ignored, because fsfreeze fails if nothing is frozen. */
  private async thaw(): Promise<void> {
    await this.run(['fsfreeze', '--unfreeze', this.top]).catch(() => undefined);
  }

  private async whileUnused(
    name: string,
    change: (volume: LocalVolume) => Promise<VolumeDefinition | undefined>,
  ) {
    const { volumes, clock } = this.dependencies;
    const holder = `mirror ${this.id}`;
    await volumes.sideWork.claim([name], holder);
    try {
      await poll({ clock, ...RELEASE_WAIT }, () => volumes.runningOn(name).length === 0 || undefined);
      await volumes.rewrite(name, (volume) => {
        const [user] = volumes.runningOn(name);
        if (user !== undefined) {
          throw new SkeinError(
            'unavailable',
            'volume-in-use',
            `container ${user.slice(0, 12)} uses volume ${name}: stop it first`,
          );
        }
        return change(volume);
      });
    } finally {
      volumes.sideWork.release(holder);
    }
  }

  private async installOne(name: string): Promise<void> {
    await this.folders.install(name, this.id);
    for (const other of this.dependencies.openFiles().filter((files) => files !== this)) {
      await other.folders.giveUp(name);
    }
  }

  private async bindOne({ name, mountpoint }: LocalVolume): Promise<void> {
    if (this.folders.has(name) && !(await isMounted(mountpoint))) {
      await mkdir(mountpoint, { recursive: true });
      await this.run(['mount', '--bind', await this.folders.use(name), mountpoint]);
    }
  }

  private async own(): Promise<readonly LocalVolume[]> {
    return (await this.dependencies.volumes.list()).filter(({ mirror }) => mirror === this.id);
  }
}

async function isMounted(path: string): Promise<boolean> {
  return (await mountedOf([path])).has(path);
}

async function unbind(path: string): Promise<void> {
  if (await isMounted(path)) {
    await unmountAside(path, MNT.DETACH);
  }
}

/**
 * A container that binds a folder above has its own copy of a mount, and that keeps the device open.
 * The kernel detaches all such copies when their mount point is deleted.
 */
async function unmountElsewhere(path: string): Promise<void> {
  try {
    await rmdir(path);
    await mkdir(path);
  } catch (error) {
    if (!hasErrno(error, 'ENOENT', 'ENOTEMPTY', 'ENOSPC', 'EROFS')) {
      throw error;
    }
  }
}

function refusal(reason: string): SkeinError {
  return new SkeinError('conflict', 'mirror-refused', reason);
}
