// The mirrored disks of this node, as the leader calls them. It knows no kernel and no file.
import { poll } from '../../../shared/async/poll.ts';
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import { untilAborted } from '../../../shared/async/until_aborted.ts';
import type { Clock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type {
  Conversion,
  DiskOrder,
  DiskReport,
  MirrorSteps,
  NodeDisks,
} from '../../../shared/protocol/mirrors.ts';
import type { DiskDevice, DiskFiles, Kept } from './api.ts';
import { MirrorDisk } from './disk.ts';

/** Most orders take less, so the answer shows their result. */
const SETTLE_MS = 1_500;
const HALT_MS = 15_000;
const HALT_AGAIN_MS = 200;

export interface MirrorDisksDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly partsOf: (kept: Kept) => { readonly device: DiskDevice; readonly files: DiskFiles };
  readonly survey: () => Promise<Omit<NodeDisks, 'disks'>>;
}

export class MirrorDisks implements MirrorSteps {
  private readonly dependencies: MirrorDisksDependencies;
  private readonly disks = new Map<Id, MirrorDisk>();
  /** The last epoch of each disk that was given up. A late order must not make that disk again. */
  private readonly givenUp = new Map<Id, number>();
  private surveyed: Omit<NodeDisks, 'disks'> = { freeBytes: 0 };

  /** @param stored what an earlier skeind has kept */
  constructor(dependencies: MirrorDisksDependencies, stored: readonly Kept[]) {
    this.dependencies = dependencies;
    for (const kept of stored) {
      this.add(kept);
    }
  }

  async sync(orders: readonly DiskOrder[]): Promise<NodeDisks> {
    this.forgetGone();
    for (const order of orders.filter(({ id }) => !this.disks.has(id))) {
      const last = this.givenUp.get(order.id) ?? 0;
      if (order.role === 'former') {
        this.givenUp.set(order.id, Math.max(last, order.epoch));
      } else if (order.epoch >= last) {
        this.add(MirrorDisk.keptOf(order));
      }
    }
    await this.within(
      SETTLE_MS,
      [...this.disks].map(([id, disk]) => disk.follow(orders.find((order) => order.id === id))),
    );
    this.forgetGone();
    const disks = [...this.disks.values()];
    const hanging = disks.filter((disk) => disk.hangs());
    if (hanging.length > 0) {
      // Each call to a file may wait now, because writes to the node's own disk have taken all threads.
      const reports = disks.map((disk) =>
        hanging.includes(disk) ? disk.briefReport() : this.reportSoon(disk),
      );
      return { ...this.surveyed, disks: await Promise.all(reports) };
    }
    this.surveyed = await this.dependencies.survey();
    return {
      ...this.surveyed,
      disks: await Promise.all([...this.disks.values()].map((disk) => disk.report())),
    };
  }

  measure(conversion: Conversion & { readonly isEnd: boolean }, asked: AbortSignal): Promise<void> {
    return this.require(conversion.id).convert(conversion, asked, (files, signal) =>
      files.measure(conversion, signal),
    );
  }

  putIn(conversion: Conversion, asked: AbortSignal): Promise<void> {
    return this.require(conversion.id).convert(conversion, asked, (files, signal) =>
      files.putIn(conversion, signal),
    );
  }

  takeOut(conversion: Conversion, asked: AbortSignal): Promise<void> {
    return this.require(conversion.id).convert(conversion, asked, (files, signal) =>
      files.takeOut(conversion, signal),
    );
  }

  /** Takes all disks down, for a node that has left its cluster or whose machine stops. */
  async halt(): Promise<void> {
    const disks = [...this.disks.values()];
    await poll({ clock: this.dependencies.clock, everyMs: HALT_AGAIN_MS, limitMs: HALT_MS }, async () => {
      await this.within(
        SETTLE_MS,
        disks.map((disk) => disk.halt()),
      );
      return disks.every(({ hasHalted }) => hasHalted) || undefined;
    });
  }

  openIds(): readonly Id[] {
    return [...this.disks].filter(([, disk]) => disk.isOpen).map(([id]) => id);
  }

  private add(kept: Kept): void {
    const { clock, log, partsOf } = this.dependencies;
    this.disks.set(kept.id, new MirrorDisk({ clock, log, ...partsOf(kept) }, kept));
  }

  private reportSoon(disk: MirrorDisk): Promise<DiskReport> {
    return withTimeLimit({ clock: this.dependencies.clock, limitMs: SETTLE_MS }, (signal) =>
      untilAborted(disk.report(), signal),
    ).catch(() => disk.briefReport());
  }

  private forgetGone(): void {
    for (const [id, { isGone, epoch }] of this.disks) {
      if (isGone) {
        this.disks.delete(id);
        this.givenUp.set(id, epoch);
      }
    }
  }

  private require(id: Id): MirrorDisk {
    const disk = this.disks.get(id);
    if (disk === undefined) {
      throw new SkeinError('unavailable', 'mirror-not-open', 'this node does not have the mirrored disk');
    }
    return disk;
  }

  /** The work goes on after the limit. */
  private async within(limitMs: number, work: readonly Promise<void>[]): Promise<void> {
    await withTimeLimit({ clock: this.dependencies.clock, limitMs }, (signal) =>
      untilAborted(Promise.all(work), signal),
    ).catch(() => undefined);
  }
}
