// One mirrored disk of this node. It follows the leader's last order in two lanes, because a step on the file system may wait
// for held writes, and only a step on the device ends that wait. It knows no kernel and no file.
import { allEnded } from '../../../shared/async/all_ended.ts';
import { ChildAbort } from '../../../shared/async/child_abort.ts';
import { WorkQueue } from '../../../shared/async/work_queue.ts';
import type { Clock } from '../../../shared/clock.ts';
import { errorMessage, SkeinError } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import { same } from '../../../shared/model/same.ts';
import { linkIdOf } from '../../../shared/mirror_link.ts';
import type { Conversion, DiskOrder, DiskReport, DiskStatus } from '../../../shared/protocol/mirrors.ts';
import type { DiskContent, DiskDevice, DiskFiles, Kept } from './api.ts';
import { HangWatch } from './hang_watch.ts';
import {
  type DeviceStep,
  type DiskView,
  type FileStep,
  mustClose,
  nextDeviceStep,
  nextFileStep,
} from './next_step.ts';

/** No order needs more. A step that does not help is then tried again at the leader's next call. */
const MAX_STEPS = 12;
const DOWN: DiskStatus = {
  isPrimary: false,
  isPeerPrimary: false,
  disk: 'none',
  peerDisk: 'none',
  link: 'cut',
  isHeld: false,
  leftBytes: 0,
};

const NO_CONTENT: DiskContent = { folders: [], inside: [], users: [] };

export interface MirrorDiskDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly device: DiskDevice;
  readonly files: DiskFiles;
}

export class MirrorDisk {
  /** Its files are deleted or set aside. */
  isGone = false;
  private readonly dependencies: MirrorDiskDependencies;
  private readonly saves = new WorkQueue();
  private readonly fileLane = new WorkQueue();
  private readonly watch = new HangWatch();
  private readonly problems = { device: '', files: '' };
  private kept: Kept;
  /** The order that has come, and the one that the lanes follow. */
  private offered: DiskOrder | undefined;
  private order: DiskOrder | undefined;
  private deviceRun: Promise<void> | undefined;
  private fileRun: Promise<void> | undefined;
  private files: DiskView['files'] = 'unknown';
  private isHalted = false;
  /** Aborted before the node gives up its file system. */
  private tenure = new AbortController();

  constructor(dependencies: MirrorDiskDependencies, kept: Kept) {
    this.dependencies = dependencies;
    this.kept = kept;
  }

  /** For a disk that this node has never had. */
  static keptOf(order: DiskOrder): Kept {
    return {
      ...placeOf(order),
      sizeBytes: 0,
      grownBytes: 0,
      copy: 0,
      isFormatted: order.role !== 'home',
      needsInstall: false,
      usedLink: '',
      liveLink: '',
    };
  }

  get isDown(): boolean {
    return this.dependencies.device.status() === undefined;
  }

  /** The step that takes the device down also frees the files below it, and skeind must not end in between. */
  get hasHalted(): boolean {
    return this.isDown && this.deviceRun === undefined;
  }

  get epoch(): number {
    return this.kept.epoch;
  }

  get isOpen(): boolean {
    return this.files === 'open' && this.dependencies.device.status()?.isPrimary === true;
  }

  hangs(): boolean {
    const { device, clock } = this.dependencies;
    return this.watch.hangs(device.openRequests(), clock.monotonic());
  }

  /**
   * Resolves when both lanes rest. That may take for ever, so do not wait long.
   * @param order undefined: the leader does not know this disk yet. It is then only attached, so that its state is known
   */
  async follow(order: DiskOrder | undefined): Promise<void> {
    if (order !== undefined && order.epoch >= Math.max(this.kept.epoch, this.offered?.epoch ?? 0)) {
      this.offered = order;
      this.isHalted = false;
    }
    await this.runLanes();
  }

  /** Takes the disk down, and keeps its files. */
  async halt(): Promise<void> {
    const { sizeBytes, copy } = this.kept;
    const unlinked = { selfAddress: '', peerAddress: '', linkKey: '' };
    this.offered = {
      ...placeOf(this.kept),
      ...unlinked,
      sizeBytes,
      copy,
      isNew: false,
      mayGrow: false,
      files: 'keep',
    };
    this.isHalted = true;
    await this.runLanes();
  }

  async report(): Promise<DiskReport> {
    const wasOpen = this.isOpen;
    const content = await this.dependencies.files.content();
    return { ...this.briefReport(), ...content, isOpen: wasOpen && this.isOpen };
  }

  /** Waits for nothing, so the status belongs to the order. It does not know the content, and so calls the disk closed. */
  briefReport(): DiskReport {
    const { device } = this.dependencies;
    const { sizeBytes, grownBytes, copy, liveLink } = this.kept;
    const status = device.status();
    const view = this.view();
    const isDone = view !== undefined && this.deviceRun === undefined && nextDeviceStep(view) === undefined;
    return {
      ...placeOf(this.kept),
      ...(status ?? DOWN),
      ...NO_CONTENT,
      isSettled: isDone || (this.problems.device !== '' && this.deviceRun === undefined),
      sizeBytes,
      grownBytes,
      copy,
      linkId: status === undefined ? '' : liveLink,
      isOpen: false,
      problem: this.problems.device || this.problems.files,
      hangs: this.hangs(),
    };
  }

  /** Runs work on the open file system. It is aborted before this node ceases to be the home. */
  convert(
    { epoch }: Conversion,
    asked: AbortSignal,
    work: (files: DiskFiles, signal: AbortSignal) => Promise<void>,
  ): Promise<void> {
    return this.fileLane.run(async () => {
      if (!this.isOpen || this.tenure.signal.aborted || epoch < this.kept.epoch) {
        throw new SkeinError('unavailable', 'mirror-not-open', 'the mirrored disk is not open here now');
      }
      asked.throwIfAborted();
      const ending = new ChildAbort(this.tenure.signal);
      const end = () => ending.abort(asked.reason);
      asked.addEventListener('abort', end);
      try {
        await work(this.dependencies.files, ending.signal);
      } finally {
        asked.removeEventListener('abort', end);
        ending.release();
      }
    });
  }

  private async runLanes(): Promise<void> {
    await this.runDeviceLane();
    this.fileRun ??= this.fileLane
      .run(() => this.followFiles())
      .finally(() => {
        this.fileRun = undefined;
      });
    await this.fileRun;
    // A closed file system lets the device go on.
    await this.runDeviceLane();
  }

  private runDeviceLane(): Promise<void> {
    this.deviceRun ??= this.attempt('device', () => this.followDevice()).finally(() => {
      this.deviceRun = undefined;
    });
    return this.deviceRun;
  }

  private async followDevice(): Promise<void> {
    for (let count = 0; count < MAX_STEPS && !this.isGone; count += 1) {
      await this.accept();
      const view = this.view();
      const mayAttach = this.kept.sizeBytes > 0 && this.isDown;
      const step = view === undefined ? (mayAttach ? 'attach' : undefined) : nextDeviceStep(view);
      if (view !== undefined && mustClose(view)) {
        this.tenure.abort(
          new SkeinError('unavailable', 'mirror-not-open', 'this node is no longer the home'),
        );
      }
      if (step === undefined) {
        return;
      }
      await this.takeDeviceStep(step);
    }
  }

  /** Only between two steps, so that a report never shows a step of an earlier order. */
  private async accept(): Promise<void> {
    const { offered } = this;
    if (offered === undefined || offered === this.order) {
      return;
    }
    const hadVolumes = !this.kept.needsInstall;
    await this.save({
      ...placeOf(offered),
      ...(offered.role !== 'home' && { needsInstall: true, isFormatted: true }),
      ...(offered.role === 'home' && this.kept.sizeBytes > 0 && { copy: offered.copy }),
    });
    if (hadVolumes && this.kept.needsInstall && this.files === 'closed') {
      // A home that had halted still has the records of the volumes.
      this.files = 'unknown';
    }
    this.order = offered;
  }

  private async takeDeviceStep(step: DeviceStep): Promise<void> {
    const { device, files, log } = this.dependencies;
    const { order } = this;
    log.debug({ mirror: this.kept.id, step }, 'a step of a mirrored disk');
    if (step === 'attach' || order === undefined) {
      await this.save({ liveLink: '' });
      return device.attach();
    }
    switch (step) {
      case 'make':
        await device.make(order.sizeBytes);
        return this.save({ sizeBytes: order.sizeBytes, copy: order.copy });
      case 'enlarge':
        await device.enlarge(order.sizeBytes);
        return this.save({ sizeBytes: order.sizeBytes });
      case 'connect':
        await this.save({ usedLink: linkIdOf(order.linkKey) });
        await device.connect(order);
        // Not before, because the leader takes a live link that is cut for one that DRBD has refused.
        return this.save({ liveLink: linkIdOf(order.linkKey) });
      case 'abandon':
        // The held writes may end as a success. A writer that has got SIGKILL tells nobody.
        await files.evict();
        if (device.openRequests().length > 0) {
          // The kernel panics if a request that DRBD has given up still succeeds. Held writes begin no new ones.
          throw new SkeinError(
            'unavailable',
            'mirror-step-failed',
            'its disk has not ended its last requests',
          );
        }
        return device.abandon();
      case 'promote':
        return device.promote(order.mode === 'alone' ? 'alone' : 'linked');
      case 'dispose':
        await device.dispose(order.files === 'delete' ? 'delete' : 'set-aside');
        this.isGone = true;
        return;
      case 'no-files':
        throw new SkeinError('conflict', 'mirror-broken', 'the files of its disk are missing');
      case 'half-a-copy':
        throw new SkeinError('conflict', 'mirror-broken', 'its disk has only a part of a copy');
      default:
        return device[step]();
    }
  }

  private followFiles(): Promise<void> {
    return this.attempt('files', async () => {
      for (let count = 0; count < MAX_STEPS; count += 1) {
        const view = this.view();
        const step = view && nextFileStep(view);
        if (view === undefined || step === undefined) {
          break;
        }
        await this.takeFileStep(step, view.order);
      }
      await this.tend();
    });
  }

  private async tend(): Promise<void> {
    const { device, files } = this.dependencies;
    const status = device.status();
    if (status === undefined || status.isHeld || this.isHalted) {
      return;
    }
    await allEnded([device.reserve(), this.isOpen ? files.tend() : undefined]);
  }

  private async takeFileStep(step: FileStep, order: DiskOrder): Promise<void> {
    const { files } = this.dependencies;
    if (step === 'grow') {
      await files.grow(order.sizeBytes);
      return this.save({ grownBytes: order.sizeBytes });
    }
    this.files = 'unknown';
    if (step === 'close') {
      await files.evict();
      await files.unmount();
      if (this.kept.needsInstall) {
        await files.uninstall();
      }
      this.files = 'closed';
      return;
    }
    const tenure = new AbortController();
    this.tenure = tenure;
    if (!this.kept.isFormatted && order.isNew) {
      await files.format();
      await this.save({ isFormatted: true, grownBytes: this.kept.sizeBytes });
    }
    await files.mount();
    if (this.kept.needsInstall) {
      await files.uninstall();
      await files.install();
      tenure.signal.throwIfAborted();
      await this.save({ needsInstall: false });
    }
    tenure.signal.throwIfAborted();
    await files.bind();
    this.files = 'open';
  }

  private view(): DiskView | undefined {
    const { order, kept, isHalted, files } = this;
    return order && { order, kept, isHalted, files, status: this.dependencies.device.status() };
  }

  private save(change: Partial<Kept>): Promise<void> {
    return this.saves.run(async () => {
      const next = { ...this.kept, ...change };
      if (!same(next, this.kept) || this.order === undefined) {
        await this.dependencies.device.save(next);
        this.kept = next;
      }
    });
  }

  private async attempt(lane: 'device' | 'files', work: () => Promise<void>): Promise<void> {
    const problem = await work().then(() => '', errorMessage);
    if (problem !== '' && problem !== this.problems[lane]) {
      this.dependencies.log.warn(
        { mirror: this.kept.id, error: problem },
        'a step of a mirrored disk failed',
      );
    }
    this.problems[lane] = problem;
  }
}

function placeOf({ id, epoch, role, mode, number, selfId, peerId, names }: DiskOrder | Kept) {
  return { id, epoch, role, mode, number, selfId, peerId, names };
}
