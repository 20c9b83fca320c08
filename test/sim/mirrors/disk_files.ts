// Simulates the file system on a mirrored disk, with one volume. Each row is a block, and two more blocks say that the file
// system and the volume's folder exist.
import { SkeinError } from '../../../shared/errors.ts';
import { dataUses } from '../../../shared/task_data.ts';
import { MIRRORED_PLACE } from '../../../worker/volume/marks/api.ts';
import type { DiskContent, DiskFiles } from '../../../worker/volume/mirror/api.ts';
import type { Files } from '../machine/data_disk.ts';
import type { Executor } from '../machine/executor.ts';
import type { DiskSurroundings } from './disk_device.ts';
import type { Drbd } from './drbd/drbd.ts';

export const VOLUME = 'rows';
const FILE_SYSTEM = -1;
const FOLDER = -2;
const KILLED = 137;

export class SimDiskFiles implements DiskFiles {
  private readonly surroundings: DiskSurroundings;
  private readonly executor: Executor;
  /** As of the last mount. */
  private hasFolder = false;

  constructor(surroundings: DiskSurroundings, executor: Executor) {
    this.surroundings = surroundings;
    this.executor = executor;
  }

  async format(): Promise<void> {
    await this.write([...this.device.content()], true);
    await this.write([FILE_SYSTEM]);
  }

  async mount(): Promise<void> {
    await this.write([]);
    if (!this.device.isPrimary || !this.device.content().has(FILE_SYSTEM)) {
      throw new Error('mount: no file system');
    }
    this.device.isMounted = true;
    this.hasFolder = this.device.content().has(FOLDER);
  }

  async install(): Promise<void> {
    await this.surroundings.pause();
    if (this.hasFolder) {
      this.requireUnused();
      const { data } = this.executor.machine;
      Object.assign(data.install(VOLUME, this.rows()), { mirror: this.surroundings.id, arrivedBy: 'mirror' });
      data.arrivals.delete(VOLUME);
      this.executor.volumes.noteChange();
    }
  }

  async bind(): Promise<void> {
    await this.surroundings.pause();
    if (this.own !== undefined && this.hasFolder) {
      this.own.isBound = true;
      this.surroundings.log('shows the volume');
    }
  }

  async evict(): Promise<void> {
    await this.surroundings.pause();
    delete this.own?.isBound;
    await this.surroundings.pause();
    for (const id of this.users()) {
      this.executor.exit(id, KILLED);
    }
  }

  async unmount(): Promise<void> {
    if (this.surroundings.node.devices.get(this.surroundings.id)?.isMounted) {
      await this.write([]).catch(() => undefined);
      this.device.isMounted = false;
    }
  }

  async uninstall(): Promise<void> {
    await this.surroundings.pause();
    if (this.own !== undefined) {
      this.executor.machine.data.visible.delete(VOLUME);
      this.executor.volumes.noteChange();
    }
  }

  grow(): Promise<void> {
    return this.write([]);
  }

  async tend(): Promise<void> {}

  async content(): Promise<DiskContent> {
    const { own } = this;
    return {
      folders: this.hasFolder ? [VOLUME] : [],
      inside: own?.isBound ? [{ name: VOLUME, origin: own.note?.mark.origin ?? '' }] : [],
      users: this.users(),
    };
  }

  async measure({ isEnd }: { readonly isEnd: boolean }): Promise<void> {
    await this.surroundings.pause();
    const { mirror = this.surroundings.id } = this.executor.machine.data.visible.get(VOLUME) ?? {};
    if (!isEnd && mirror !== this.surroundings.id) {
      throw new SkeinError('conflict', 'mirror-refused', 'the volume has another mirror');
    }
  }

  async putIn(_conversion: unknown, signal: AbortSignal): Promise<void> {
    const files = this.executor.machine.data.visible.get(VOLUME);
    this.requireUnused();
    if (this.own === undefined) {
      await this.removeFolder();
      await this.write([...(files?.rows ?? []), FOLDER]);
      this.hasFolder = true;
      signal.throwIfAborted();
      if (files === undefined) {
        await this.install();
      } else {
        files.mirror = this.surroundings.id;
        files.note &&= { ...files.note, place: MIRRORED_PLACE, formerPlaces: [] };
      }
    }
    await this.bind();
  }

  async takeOut(_conversion: unknown, signal: AbortSignal): Promise<void> {
    const { own } = this;
    this.requireUnused();
    if (own !== undefined) {
      await this.write([]);
      signal.throwIfAborted();
      own.rows = this.rows();
      own.note &&= { ...own.note, formerPlaces: [], ...(own.rows.length === 0 && { wasEmpty: true }) };
      delete own.mirror;
      delete own.isBound;
    }
    await this.removeFolder();
  }

  private get device(): Drbd {
    return this.surroundings.node.deviceOf(this.surroundings.id);
  }

  private get own(): Files | undefined {
    const files = this.executor.machine.data.visible.get(VOLUME);
    return files?.mirror === this.surroundings.id ? files : undefined;
  }

  private rows(): readonly number[] {
    return [...this.device.content()].filter((block) => block > 0);
  }

  private users(): readonly string[] {
    const tasks = this.own === undefined ? [] : this.executor.machine.running();
    return tasks.filter((task) => dataUses(task).length > 0).map(({ id }) => id);
  }

  private requireUnused(): void {
    if (this.executor.machine.writes(VOLUME)) {
      throw new SkeinError('unavailable', 'volume-in-use', 'a container uses the volume');
    }
  }

  private async removeFolder(): Promise<void> {
    if (this.hasFolder) {
      await this.write([...this.rows(), FOLDER], true);
      this.hasFolder = false;
    }
  }

  /** It waits for as long as writes are held. */
  private async write(blocks: readonly number[], isErase = false): Promise<void> {
    await this.surroundings.pause();
    const end = await new Promise((resolve) => this.device.write(blocks, isErase, resolve));
    await this.surroundings.pause();
    if (end === 'failed') {
      throw new Error('input/output error');
    }
  }
}
