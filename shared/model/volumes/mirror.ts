// What the cluster stores about a mirror: one disk with the volumes of a group, of which DRBD keeps a copy on a second node.
// docs/design/mirrors.md explains the states, and why no acknowledged write is lost.
import type { Id, Meta } from '../meta.ts';
import type { MoveEnd } from './data_move.ts';

/** Of a volume in a spec. Its value is the size, such as `20g`. */
export const MIRROR_LABEL = 'skein.mirror';
export const MIB = 2 ** 20;
/** A smaller file system is mostly journal. DRBD's own file has room for the bitmap of the largest. */
export const MIRROR_SIZE = { leastBytes: 128 * MIB, mostBytes: 2 ** 40 };
/** Each takes a TCP port, which people must open. */
export const MAX_MIRRORS = 64;
export const FIRST_MIRROR_PORT = 7800;
/** Storage that ends no request for so long hangs. Network disks often stall for half of that, and then go on. */
export const HANG_MS = 60_000;
/** A node lists what it has of these among its plugins. */
export const MIRROR_PLUGIN = { type: 'Mirror', kernel: 'drbd', programs: 'drbd-utils' } as const;

/**
 * `alone`: only the home has the data, and the link is cut. `copying`: they are linked, and the mirror may lack something.
 * `current`: the mirror has every acknowledged write. `parting`: both cut the link, and the leader then chooses who goes on.
 * `unknown`: the record may be older than the disks, so the nodes get no orders. `ended`: only former nodes are left.
 */
export type MirrorState = 'alone' | 'copying' | 'current' | 'parting' | 'unknown' | 'ended';

export interface Mirror {
  readonly id: Id;
  readonly meta: Meta;
  /** The volumes that are on the disk, or are to get there. Sorted. */
  readonly names: readonly string[];
  /** Those whose present generation is known to be on the disk. */
  readonly held: readonly HeldVolume[];
  readonly sizeBytes: number;
  /** Below `MAX_MIRRORS`. It gives the port and the number of the device. */
  readonly number: number;
  /** A label asks for it, so a deploy that removes the label ends it. */
  readonly isLabelled: boolean;
  /** The home may make an empty disk. */
  readonly isNew: boolean;
  readonly state: MirrorState;
  /** Rises with each change of the roles or the link. A node refuses orders of an earlier one. */
  readonly epoch: number;
  /** When the epoch began, epoch ms. */
  readonly changedAt: number;
  readonly home: MoveEnd;
  /** Absent while no node is chosen. */
  readonly mirror?: MoveEnd;
  /** A person has chosen it as the next mirror. It becomes that when the home goes alone. */
  readonly successor?: MoveEnd;
  /** The nodes that must still give up their disk. */
  readonly former: readonly FormerNode[];
  /** The secret of the last link. Each link gets a new one. It must reach no answer and no log. */
  readonly linkKey: string;
  /** The mirror became complete on the last link. */
  readonly wasCurrent: boolean;
  /** Since when the mirror may lack writes, epoch ms. Absent while it is current, and if it never had a whole copy. */
  readonly behindSince?: number;
  /** A mirror whose disk has another number forgets what it has. */
  readonly copy: number;
  /** A disk has failed, or DRBD has refused the link. */
  readonly needsFullCopy: boolean;
}

export interface HeldVolume {
  readonly name: string;
  /** Of its mark. */
  readonly origin: string;
}

export interface FormerNode extends MoveEnd {
  /** Its disk may have writes that exist nowhere else, so it is set aside. */
  readonly keepsFiles: boolean;
}

/** What an operation of the kind `mirror` needs to go on. */
export interface MirrorWork {
  readonly mirrorId: Id;
  readonly names: readonly string[];
  /** The volumes become plain folders again. */
  readonly isEnd: boolean;
  /** Tasks with the volumes wait while it is `converting`. */
  readonly phase: 'preparing' | 'converting' | 'syncing';
}

export function isLinked({ state }: Pick<Mirror, 'state'>): boolean {
  return state === 'copying' || state === 'current';
}
