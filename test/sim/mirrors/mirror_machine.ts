// What one machine has of mirrored disks: the files, which last, and the kernel's devices, which end with the power.
import type { Id } from '../../../shared/model/meta.ts';
import type { Kept } from '../../../worker/volume/mirror/api.ts';
import type { Machine } from '../machine/executor.ts';
import { Drbd, type DrbdSurroundings } from './drbd/drbd.ts';
import { Storage } from './drbd/storage.ts';

export class MirrorMachine {
  readonly machine: Machine;
  readonly kept = new Map<Id, Kept>();
  readonly storages = new Map<Id, Storage>();
  readonly devices = new Map<Id, Drbd>();
  /** The disk below the files of mirrors gives errors. */
  isBroken = false;
  /** It ends no request. `all`: the node cannot note an order either. */
  hang: 'data' | 'all' | undefined;
  private readonly surroundings: (id: Id) => Omit<DrbdSurroundings, 'isBroken' | 'isHung'>;

  constructor(machine: Machine, surroundings: MirrorMachine['surroundings']) {
    this.machine = machine;
    this.surroundings = surroundings;
    machine.isUnkillable = () => [...this.devices.values()].some((device) => device.hasOpenRequests());
    machine.powerListeners.push(() => {
      this.devices.clear();
      for (const files of machine.data.visible.values()) {
        delete files.isBound;
      }
    });
  }

  storageOf(id: Id): Storage {
    const storage = this.storages.get(id) ?? new Storage();
    this.storages.set(id, storage);
    return storage;
  }

  deviceOf(id: Id): Drbd {
    const device =
      this.devices.get(id) ??
      new Drbd(
        { ...this.surroundings(id), isBroken: () => this.isBroken, isHung: () => this.hang !== undefined },
        this.storageOf(id),
      );
    this.devices.set(id, device);
    return device;
  }
}
