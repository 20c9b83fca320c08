// What a node keeps about one mirrored disk, and the two things that such a disk drives: the kernel's DRBD, and its files.
import type {
  Conversion,
  DiskOrder,
  DiskPlace,
  DiskReport,
  DiskStatus,
} from '../../../shared/protocol/mirrors.ts';

/** It is on the node's own disk before anything follows from it. */
export interface Kept extends DiskPlace {
  /** Of the files. 0 until they are made. */
  readonly sizeBytes: number;
  readonly grownBytes: number;
  readonly copy: number;
  /** False only on the first home, until it has made the file system. */
  readonly isFormatted: boolean;
  /** The node has not been the home all the time, so it lacks the records of the volumes. */
  readonly needsInstall: boolean;
  /** The last link that it joined. No link is joined twice, because ESP would repeat its nonces. */
  readonly usedLink: string;
  /** The same, until the disk is attached again. */
  readonly liveLink: string;
}

/** No step reads or writes through the mirrored device, so none but `reserve` waits while writes are held. */
export interface DiskDevice {
  save(kept: Kept): Promise<void>;
  /** Undefined while it is down. */
  status(): DiskStatus | undefined;
  /** A text for each queue of the storage below that has open requests. It changes when one of them ends. */
  openRequests(): readonly string[];
  /** Makes the files, or keeps them. DRBD then knows of no data in them. */
  make(sizeBytes: number): Promise<void>;
  enlarge(sizeBytes: number): Promise<void>;
  /** Keeps all blocks of the files allocated. @throws SkeinError if the node cannot */
  reserve(): Promise<void>;
  attach(): Promise<void>;
  /** From now on, a broken link holds the writes of a primary. */
  connect(order: DiskOrder): Promise<void>;
  /** Asks no peer. A primary that had a whole peer then holds its writes. */
  cut(): Promise<void>;
  /** Lets the held writes succeed. */
  resume(): Promise<void>;
  /** Gives up the disk and ends the held writes. Their writers may see a success. */
  abandon(): Promise<void>;
  /** With a link, DRBD refuses this unless the peer is secondary and this disk has its data. */
  promote(how: 'linked' | 'alone'): Promise<void>;
  demote(): Promise<void>;
  down(): Promise<void>;
  dispose(how: 'set-aside' | 'delete'): Promise<void>;
}

export type DiskContent = Pick<DiskReport, 'folders' | 'inside' | 'users'>;

/** Each step but `evict` and `content` may wait for as long as writes are held. */
export interface DiskFiles {
  format(): Promise<void>;
  mount(): Promise<void>;
  /** Makes the node's records of the volumes on the disk. They have no marks, like those that a move has brought. */
  install(): Promise<void>;
  /** Shows the volumes to containers. */
  bind(): Promise<void>;
  /** Hides the volumes, and sends SIGKILL to every process of their containers. */
  evict(): Promise<void>;
  unmount(): Promise<void>;
  /** Forgets the node's records of the volumes. */
  uninstall(): Promise<void>;
  grow(sizeBytes: number): Promise<void>;
  /** Copies changed labels and receipts onto the disk, for the next home. @throws SkeinError if the disk is nearly full */
  tend(): Promise<void>;
  content(): Promise<DiskContent>;
  measure(conversion: Conversion & { readonly isEnd: boolean }, signal: AbortSignal): Promise<void>;
  putIn(conversion: Conversion, signal: AbortSignal): Promise<void>;
  takeOut(conversion: Conversion, signal: AbortSignal): Promise<void>;
}
