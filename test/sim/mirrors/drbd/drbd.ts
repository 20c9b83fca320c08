// One device of DRBD 8.4 with protocol C, as the kernel runs it: it outlives skeind, but not a power cut. It follows the
// state rules of the kernel's driver, and knows nothing of orders.
import { MIB } from '../../../../shared/model/volumes/mirror.ts';
import type { DiskState, DiskStatus } from '../../../../shared/protocol/mirrors.ts';
import { type Random, randomInt } from '../../../../shared/random.ts';
import { compare, type Meta, NO_GENERATION, type Storage } from './storage.ts';

type Disk = 'diskless' | 'inconsistent' | 'outdated' | 'unknown' | 'consistent' | 'up-to-date';
/** `partial`: only a disk in the middle of a copy has got it. */
export type WriteEnd = 'done' | 'partial' | 'failed';

interface Write {
  readonly blocks: readonly number[];
  readonly isErase: boolean;
  readonly end: (how: WriteEnd) => void;
  /** Undefined until it has passed a hold. */
  isLocal?: boolean;
  /** The own disk has it, and has not answered. */
  isOpen?: boolean;
  isSent?: boolean;
  isRemote?: boolean;
}

/** One TCP connection. Each end notices its death by itself. */
interface Session {
  readonly ends: readonly Drbd[];
  copy?: { readonly source: Drbd; readonly target: Drbd; ticksLeft: number; hasBegun: boolean } | undefined;
}

export interface DrbdSurroundings {
  readonly random: Random;
  readonly log: (text: string) => void;
  /** A request that was given up has succeeded. */
  readonly panic: () => void;
  /** True while the disk gives errors. */
  readonly isBroken: () => boolean;
  /** True while the disk ends no request. */
  readonly isHung: () => boolean;
  /** The device at the other end of this link, if packets get there. */
  readonly reach: (link: Link) => Drbd | undefined;
}

export interface Link {
  readonly key: string;
  readonly peerAddress: string;
}

export const TICK_MS = 250;
const TIMEOUT_TICKS = { least: 12, most: 24 };
const ACTIVITY_LENGTH = 8;
const SHOWN: Readonly<Record<Disk, DiskState>> = {
  diskless: 'failed',
  inconsistent: 'partial',
  outdated: 'sound',
  unknown: 'none',
  consistent: 'sound',
  'up-to-date': 'whole',
};

export class Drbd {
  isPrimary = false;
  /** With fencing, a primary holds its writes when it loses a peer that may have usable data. */
  isFenced = true;
  isMounted = false;
  yields = false;
  link: Link | undefined;
  private readonly surroundings: DrbdSurroundings;
  private readonly storage: Storage;
  private disk: Disk = 'diskless';
  private peerDisk: Disk = 'unknown';
  private isPeerPrimary = false;
  private isHeld = false;
  private owesGeneration = false;
  private session: Session | undefined;
  private patience = 0;
  private readonly writes: Write[] = [];
  /** A write of the peer waits for this disk. */
  private isPeerWaiting = false;

  constructor(surroundings: DrbdSurroundings, storage: Storage) {
    this.surroundings = surroundings;
    this.storage = storage;
  }

  get meta(): Meta {
    return this.storage.meta;
  }

  /** Without a disk, a peer and a user, it shows as unconfigured. So a failed disk is forgotten. */
  status(): DiskStatus | undefined {
    const { disk, peerDisk, isPrimary, isPeerPrimary, isHeld, link, session } = this;
    if (disk === 'diskless' && link === undefined && !isPrimary) {
      return undefined;
    }
    return {
      isPrimary,
      isPeerPrimary,
      disk: SHOWN[disk],
      peerDisk: SHOWN[peerDisk],
      link: link === undefined ? 'cut' : session === undefined ? 'waiting' : 'connected',
      isHeld,
      leftBytes: (session?.copy?.ticksLeft ?? 0) * MIB,
    };
  }

  hasOpenRequests(): boolean {
    return this.isPeerWaiting || this.writes.some(({ isOpen }) => isOpen);
  }

  /** The blocks that a reader sees. */
  content(): ReadonlySet<number> {
    // DRBD reads from a peer only if that is up to date.
    const holder = this.disk !== 'up-to-date' && this.peerDisk === 'up-to-date' ? (this.peer ?? this) : this;
    return holder.storage.blocks;
  }

  // ---- commands ----

  attach(isFenced: boolean): void {
    refuseIf(this.disk !== 'diskless', 'the device is attached');
    refuseIf(this.surroundings.isBroken(), 'the disk gives errors');
    const { meta } = this;
    if (meta.wasPrimary) {
      meta.hasCrashed = true;
      this.markDirty(meta.activity);
    }
    this.isFenced = isFenced;
    this.peerDisk = meta.isPeerBehind ? 'outdated' : 'unknown';
    // Nothing tells it what has happened meanwhile.
    const trustsItself = meta.quality === 'consistent' && (meta.isPeerBehind || !isFenced);
    this.disk = trustsItself ? 'up-to-date' : meta.quality;
    this.store();
  }

  connect(link: Link, yields: boolean): void {
    refuseIf(this.link !== undefined, 'the device has a link');
    this.link = link;
    this.yields = yields;
  }

  disconnect(): void {
    this.losePeer();
    this.link = undefined;
  }

  /** The held writes end as a success, if the own disk has got them. */
  resume(): void {
    this.isHeld = false;
    if (this.owesGeneration) {
      this.owesGeneration = false;
      this.beginGeneration();
    }
    this.advanceWrites();
  }

  /** By force, so the meta data stay as they are. */
  detach(): void {
    if (this.writes.some(({ isOpen }) => isOpen)) {
      this.surroundings.panic();
    }
    this.disk = 'diskless';
  }

  promote(isForced: boolean): void {
    const { session, peer } = this;
    if (session !== undefined) {
      refuseIf(!this.isInTouch(), 'the peer does not answer');
      refuseIf(peer?.isPrimary === true, 'two primaries are not allowed');
    }
    const needsForce = this.disk !== 'up-to-date' && this.peerDisk !== 'up-to-date';
    refuseIf(needsForce && (!isForced || this.disk === 'diskless'), 'no disk is up to date');
    refuseIf(session === undefined && this.mustFence(), 'the peer is not outdated');
    this.isPrimary = true;
    if (needsForce) {
      this.disk = 'up-to-date';
    }
    if (needsForce || ((session === undefined || this.peerDisk === 'diskless') && !this.hasBase())) {
      this.beginGeneration();
    }
    this.store();
    peer?.hear(this);
  }

  demote(): void {
    refuseIf(this.isMounted || this.writes.length > 0, 'the device is held open');
    this.isPrimary = false;
    this.store();
  }

  down(): void {
    this.demote();
    this.disconnect();
    this.disk = 'diskless';
    this.isHeld = false;
    this.owesGeneration = false;
  }

  write(blocks: readonly number[], isErase: boolean, end: Write['end']): void {
    this.writes.push({ blocks, isErase, end });
    this.advanceWrites();
  }

  // ---- the link ----

  tick(): void {
    this.endOpenRequests();
    const reached = this.link && this.surroundings.reach(this.link);
    if (this.session === undefined) {
      if (reached !== undefined && reached.session === undefined && reached.reaches(this)) {
        this.shakeHands(reached);
      }
      return;
    }
    if (reached !== undefined && reached === this.peer) {
      reached.hear(this);
      for (const write of this.writes.filter(({ isSent, isRemote }) => isSent && isRemote === undefined)) {
        if (reached.hangs()) {
          reached.isPeerWaiting = true;
        } else {
          write.isRemote = reached.store(write, reached.peerDisk === 'diskless');
        }
      }
    }
    if (this.isInTouch()) {
      this.patience = this.drawPatience();
      this.advanceCopy();
      this.hear(this.peer ?? this);
      this.advanceWrites(true);
    } else {
      // A peer that has closed the connection may say so. Otherwise only the silence does.
      const isReset = reached !== undefined && this.peer === undefined;
      this.patience -= isReset ? TIMEOUT_TICKS.least : 1;
      if (this.patience <= 0) {
        this.losePeer();
      }
    }
  }

  private get peer(): Drbd | undefined {
    return this.session?.ends.find((end) => end !== this && end.session === this.session);
  }

  private reaches(other: Drbd): boolean {
    return (
      this.link !== undefined &&
      this.link.key === other.link?.key &&
      this.surroundings.reach(this.link) === other
    );
  }

  private isInTouch(): boolean {
    const { peer } = this;
    return peer !== undefined && this.reaches(peer) && peer.reaches(this);
  }

  private drawPatience(): number {
    return randomInt(this.surroundings.random, TIMEOUT_TICKS.least, TIMEOUT_TICKS.most);
  }

  private shakeHands(other: Drbd): void {
    const ends = [this, other];
    const verdict = ends.every((end) => end.store()) ? compare<Drbd>(this, other) : 'equal';
    if (verdict === 'refused' || ends.every(({ isPrimary }) => isPrimary)) {
      this.surroundings.log('refuses the link');
      for (const end of ends) {
        end.link = undefined;
      }
      return;
    }
    const session: Session = { ends };
    for (const end of ends) {
      // Once it is connected, even to a peer without a disk, a stale disk calls itself up to date.
      end.disk = end.disk === 'consistent' || end.disk === 'outdated' ? 'up-to-date' : end.disk;
      end.session = session;
      end.patience = this.drawPatience();
      end.yields = false;
      end.isHeld = false;
      end.owesGeneration = false;
    }
    if (verdict !== 'equal') {
      const { source, target, isFull } = verdict;
      const ticksLeft = randomInt(this.surroundings.random, 2, isFull ? 30 : 14);
      source.surroundings.log(`begins a ${isFull ? 'full' : 'short'} copy`);
      source.markDirty(isFull ? [...source.storage.blocks, ...target.storage.blocks] : target.meta.dirty);
      target.disk = target.disk === 'inconsistent' ? 'inconsistent' : 'outdated';
      session.copy = { source, target, ticksLeft, hasBegun: false };
    }
    this.hear(other);
    other.hear(this);
  }

  /** Takes the state of the peer. */
  private hear(peer: Drbd): void {
    const peerDisk = peer.disk === 'outdated' ? 'consistent' : peer.disk;
    if (peerDisk === this.peerDisk && peer.isPrimary === this.isPeerPrimary) {
      return;
    }
    this.peerDisk = peerDisk;
    this.isPeerPrimary = peer.isPrimary;
    const isInUse = this.isPrimary || peer.isPrimary;
    if (peer.disk === 'diskless' && isInUse && this.disk === 'up-to-date' && !this.hasBase()) {
      // It asks nobody, and holds nothing.
      this.beginGeneration();
    }
    this.store();
  }

  private advanceCopy(): void {
    const { session } = this;
    const copy = session?.copy;
    if (session === undefined || copy?.source !== this || this.hangs() || copy.target.hangs()) {
      return;
    }
    const { target } = copy;
    const { meta } = this;
    if (!this.store() || !target.store()) {
      session.copy = undefined;
    } else if (!copy.hasBegun) {
      copy.hasBegun = true;
      meta.rebase(this.drawGeneration());
      target.meta.current = meta.base;
      target.meta.base = NO_GENERATION;
      target.disk = 'inconsistent';
      target.store();
    } else if (copy.ticksLeft > 0) {
      for (const block of [...meta.dirty].slice(0, Math.ceil(meta.dirty.size / copy.ticksLeft))) {
        target.store({ blocks: [block], isErase: !this.storage.blocks.has(block) });
        meta.dirty.delete(block);
        target.meta.dirty.delete(block);
      }
      copy.ticksLeft -= 1;
    } else {
      session.copy = undefined;
      meta.rebase(NO_GENERATION);
      meta.hasCrashed = false;
      Object.assign(target.meta, { current: meta.current, history: meta.history, hasCrashed: false });
      target.disk = 'up-to-date';
      target.store();
    }
  }

  private losePeer(): void {
    if (this.session === undefined) {
      return;
    }
    const hadData = this.peerDisk === 'up-to-date' || this.peerDisk === 'consistent';
    this.session = undefined;
    this.isPeerPrimary = false;
    this.peerDisk = this.peerDisk === 'inconsistent' ? 'inconsistent' : 'unknown';
    this.isHeld = this.isPrimary && this.mustFence();
    this.surroundings.log(`loses its peer${this.isHeld ? ', and holds writes' : ''}`);
    if (hadData && this.isPrimary && this.disk === 'up-to-date' && !this.hasBase()) {
      this.owesGeneration = true;
    }
    for (const write of this.writes) {
      delete write.isRemote;
    }
    this.store();
    if (!this.isHeld) {
      this.resume();
    }
  }

  /** Fencing is an option of the disk, so a device without one holds nothing. */
  private mustFence(): boolean {
    return this.isFenced && this.disk !== 'diskless' && this.peerDisk === 'unknown';
  }

  // ---- the disk ----

  private hangs(): boolean {
    return this.disk !== 'diskless' && this.surroundings.isHung();
  }

  /** They reach the disk late, also while writes are held. */
  private endOpenRequests(): void {
    if (this.hasOpenRequests() && !this.hangs()) {
      this.isPeerWaiting = false;
      for (const write of this.writes.filter(({ isOpen }) => isOpen)) {
        write.isOpen = false;
        write.isLocal ??= this.store(write);
      }
      this.advanceWrites();
    }
  }

  /** @param hasAnswers the peer's answers have arrived */
  private advanceWrites(hasAnswers = false): void {
    for (const write of this.isHeld ? [] : [...this.writes]) {
      const hasCopy = this.session?.copy !== undefined;
      write.isSent ??= this.session !== undefined && (this.peerDisk === 'up-to-date' || hasCopy);
      if (write.isLocal === undefined && this.hangs()) {
        write.isOpen = true;
        continue;
      }
      write.isLocal ??= this.store(write);
      if (write.isSent && this.session !== undefined && !(hasAnswers && write.isRemote !== undefined)) {
        continue;
      }
      if (!write.isRemote && this.store()) {
        this.markDirty(write.blocks);
      }
      this.writes.splice(this.writes.indexOf(write), 1);
      const isWhole = write.isLocal || (write.isRemote && this.peerDisk === 'up-to-date');
      write.end(isWhole ? 'done' : write.isRemote ? 'partial' : 'failed');
    }
  }

  /** Writes the meta data, and the blocks. A disk that fails is detached, and keeps its last meta data. */
  private store(write?: Pick<Write, 'blocks' | 'isErase'>, isDirty = false): boolean {
    const { meta, storage, disk } = this;
    if (disk === 'diskless' || this.surroundings.isBroken()) {
      if (disk !== 'diskless') {
        this.surroundings.log('detaches its failed disk');
        this.disk = 'diskless';
      }
      return false;
    }
    meta.quality = disk === 'inconsistent' || disk === 'outdated' ? disk : 'consistent';
    meta.isPeerBehind = this.peerDisk === 'inconsistent' || this.peerDisk === 'outdated';
    meta.wasPrimary = this.isPrimary || (this.isPeerPrimary && this.peerDisk === 'diskless');
    for (const block of write?.blocks ?? []) {
      storage.blocks[write?.isErase ? 'delete' : 'add'](block);
    }
    if (write !== undefined && this.isPrimary) {
      meta.activity = [...meta.activity.slice(-ACTIVITY_LENGTH), ...write.blocks];
    }
    this.markDirty((isDirty && write?.blocks) || []);
    return true;
  }

  private markDirty(blocks: Iterable<number>): void {
    for (const block of blocks) {
      this.meta.dirty.add(block);
    }
  }

  private hasBase(): boolean {
    return this.meta.base !== NO_GENERATION;
  }

  private beginGeneration(): void {
    if (this.store()) {
      this.meta.begin(this.drawGeneration());
    }
  }

  private drawGeneration(): number {
    return randomInt(this.surroundings.random, 1, 2 ** 31);
  }
}

function refuseIf(isRefused: boolean, reason: string): void {
  if (isRefused) {
    throw new Error(`drbdsetup: ${reason}`);
  }
}
