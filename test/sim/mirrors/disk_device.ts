// Gives a simulated device the commands that `DrbdDevice` gives the kernel. skeind may die before and after each of them.
import type { Id } from '../../../shared/model/meta.ts';
import type { DiskOrder, DiskStatus } from '../../../shared/protocol/mirrors.ts';
import type { DiskDevice, Kept } from '../../../worker/volume/mirror/api.ts';
import type { Drbd } from './drbd/drbd.ts';
import { Meta } from './drbd/storage.ts';
import type { MirrorMachine } from './mirror_machine.ts';

export interface DiskSurroundings {
  readonly id: Id;
  readonly node: MirrorMachine;
  /** Takes the time of a program. It never resolves in a skeind that has died. */
  readonly pause: () => Promise<void>;
  readonly log: (text: string) => void;
}

export class SimDiskDevice implements DiskDevice {
  private readonly surroundings: DiskSurroundings;

  constructor(surroundings: DiskSurroundings) {
    this.surroundings = surroundings;
  }

  async save(kept: Kept): Promise<void> {
    const { id, node, pause } = this.surroundings;
    do {
      await pause();
    } while (node.hang === 'all');
    node.kept.set(id, kept);
    await pause();
  }

  status(): DiskStatus | undefined {
    const { id, node } = this.surroundings;
    return node.devices.get(id)?.status();
  }

  openRequests(): readonly string[] {
    const { id, node } = this.surroundings;
    return node.devices.get(id)?.hasOpenRequests() ? ['writes'] : [];
  }

  make(): Promise<void> {
    const { id, node } = this.surroundings;
    return this.run('create-md', () => {
      this.requireDisk();
      node.storageOf(id).meta = new Meta();
    });
  }

  enlarge(): Promise<void> {
    return this.run('fallocate', () => this.requireDisk());
  }

  async reserve(): Promise<void> {}

  attach(): Promise<void> {
    return this.run('attach', (device) => device.attach(true));
  }

  connect({ linkKey: key, peerAddress, role }: DiskOrder): Promise<void> {
    return this.run('connect', (device) => {
      device.isFenced = true;
      device.connect({ key, peerAddress }, role === 'mirror');
    });
  }

  cut(): Promise<void> {
    return this.run('disconnect', (device) => device.disconnect());
  }

  resume(): Promise<void> {
    return this.run('resume-io', (device) => device.resume());
  }

  async abandon(): Promise<void> {
    await this.run('detach', (device) => device.detach());
    await this.resume();
  }

  async promote(how: 'linked' | 'alone'): Promise<void> {
    if (how === 'alone' && this.status()?.disk === 'sound') {
      await this.down();
      await this.run('attach without fencing', (device) => device.attach(false));
    }
    await this.run(`primary, ${how}`, (device) => {
      device.isFenced &&= how === 'linked';
      device.promote(how === 'alone');
    });
  }

  demote(): Promise<void> {
    return this.run('secondary', (device) => device.demote());
  }

  down(): Promise<void> {
    return this.run('down', (device) => device.down());
  }

  dispose(how: 'set-aside' | 'delete'): Promise<void> {
    const { id, node } = this.surroundings;
    return this.run(how, () => {
      node.kept.delete(id);
      node.storages.delete(id);
      node.devices.delete(id);
    });
  }

  private requireDisk(): void {
    if (this.surroundings.node.isBroken) {
      throw new Error('the disk gives errors');
    }
  }

  private async run(command: string, work: (device: Drbd) => void): Promise<void> {
    const { id, node, pause, log } = this.surroundings;
    await pause();
    work(node.deviceOf(id));
    log(command);
    await pause();
  }
}
