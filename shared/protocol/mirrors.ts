// Mirrors: the leader's orders for a node's disks, the node's reports, and what operators see and ask for.
import type { Id } from '../model/meta.ts';
import type { HeldVolume, MirrorState } from '../model/volumes/mirror.ts';
import type { MovedVolume } from './move_steps.ts';

export const DISK_ROLES = ['home', 'mirror', 'former'] as const;
/** `alone` and `cut` both cut the link. Only under `alone` may the home write without it. */
export const DISK_MODES = ['alone', 'linked', 'cut'] as const;
/**
 * `whole`: DRBD has seen no write pass it by. `sound`: a file system as after a crash, which may be behind.
 * `partial`: a copy has begun and not ended. `failed`: the disk gave errors. `none`: it is not attached, or not known.
 */
export const DISK_STATES = ['whole', 'sound', 'partial', 'failed', 'none'] as const;
/** `cut` stays until a further order. */
export const LINK_STATES = ['connected', 'waiting', 'cut'] as const;

export type DiskState = (typeof DISK_STATES)[number];

/** The part of an order that a node keeps on its disk. A cluster that has lost its record learns from it. */
export interface DiskPlace {
  readonly id: Id;
  readonly epoch: number;
  readonly role: (typeof DISK_ROLES)[number];
  readonly mode: (typeof DISK_MODES)[number];
  readonly number: number;
  readonly selfId: Id;
  /** Empty if there is no other node. */
  readonly peerId: Id;
  readonly names: readonly string[];
}

export interface DiskOrder extends DiskPlace {
  readonly sizeBytes: number;
  readonly copy: number;
  readonly isNew: boolean;
  /** These three only if the mode is `linked`. */
  readonly selfAddress: string;
  readonly peerAddress: string;
  readonly linkKey: string;
  /** Both nodes have room for the size, so the home may grow the file system. */
  readonly mayGrow: boolean;
  /** What a former node does with its files. */
  readonly files: 'keep' | 'set-aside' | 'delete';
}

/** What the kernel says of a disk. */
export interface DiskStatus {
  readonly isPrimary: boolean;
  readonly isPeerPrimary: boolean;
  readonly disk: DiskState;
  readonly peerDisk: DiskState;
  readonly link: (typeof LINK_STATES)[number];
  /** Writes wait, because the link has broken. */
  readonly isHeld: boolean;
  /** What the other node lacks, as far as this one knows. */
  readonly leftBytes: number;
}

export interface DiskReport extends DiskPlace, DiskStatus {
  /** The node has done all that it can for its order. Until then, the status proves nothing. */
  readonly isSettled: boolean;
  /** Of its files. */
  readonly sizeBytes: number;
  /** The size to which this node has grown the file system. */
  readonly grownBytes: number;
  readonly copy: number;
  /** Names the link that this disk has joined, if it has stayed attached since. */
  readonly linkId: string;
  /** The file system is mounted, and its volumes are in place. The next three are valid only then. */
  readonly isOpen: boolean;
  /** The volumes that have a folder on the disk. */
  readonly folders: readonly string[];
  /** Those whose containers use that folder. The origin is empty before the first mark. */
  readonly inside: readonly HeldVolume[];
  /** The containers that have one of them. */
  readonly users: readonly string[];
  /** Why the last step failed, or empty. */
  readonly problem: string;
  /** Its storage has ended no request for `HANG_MS`. Such a node cannot note an order, so this counts in any epoch. */
  readonly hangs: boolean;
}

export interface NodeDisks {
  readonly disks: readonly DiskReport[];
  /** Room for further disks. */
  readonly freeBytes: number;
  /** Absent from a node of 1.2.0. */
  readonly host?: MirrorHost;
}

export interface MirrorHost {
  readonly bans: readonly ModuleBan[];
  /** The release of the kernel that its next boot is likely to take, if that lacks DRBD. Otherwise empty. */
  readonly kernelWithoutDrbd: string;
  readonly setAside: readonly AsideDisk[];
}

/** A file of modprobe.d that keeps a module from loading. */
export interface ModuleBan {
  readonly module: string;
  readonly file: string;
}

export interface AsideDisk {
  /** Of its folder. */
  readonly path: string;
  /** Of its volumes. Empty for the rest of a disk whose deletion was interrupted. */
  readonly names: readonly string[];
  /** The room that it takes. */
  readonly bytes: number;
}

export interface ListedAsideDisk extends AsideDisk {
  readonly hostname: string;
}

/** An image that the second node needs after a failover. All but the name may be empty. */
export interface MirrorImage {
  readonly name: string;
  /** These three are of its pin. */
  readonly pinnedId: string;
  readonly likeness: string;
  readonly architecture: string;
  readonly registryAuth: string;
}

export interface Conversion {
  readonly id: Id;
  readonly epoch: number;
  /** Those that do not exist yet are made with these labels. */
  readonly volumes: readonly Pick<MovedVolume, 'name' | 'labels'>[];
}

/** The leader's calls to a node. A node never acts by itself. */
export interface MirrorSteps {
  /** Gives the orders for all disks of the node. The answer also has disks without an order. */
  sync(orders: readonly DiskOrder[], signal: AbortSignal): Promise<NodeDisks>;
  /** Refuses volumes that do not fit, before any service stops. */
  measure(conversion: Conversion & { readonly isEnd: boolean }, signal: AbortSignal): Promise<void>;
  /** Copies unused volumes onto the disk. It may be repeated. */
  putIn(conversion: Conversion, signal: AbortSignal): Promise<void>;
  /** Makes plain folders of them again. It may be repeated. */
  takeOut(conversion: Conversion, signal: AbortSignal): Promise<void>;
}

export interface MirrorRequest {
  /** A volume. The others of its group go with it. */
  readonly name: string;
  /** A reference to the home. Empty: the only one. */
  readonly from: string;
  /** 0: as it is. */
  readonly sizeBytes: number;
  /** A reference to the node of the mirror. Empty: as it is, or the leader chooses. */
  readonly node: string;
  readonly isEnd: boolean;
  /** With `isEnd`: ends a mirror whose home does not answer. The nodes set their files aside. */
  readonly isForced: boolean;
  readonly author: string;
}

export interface MirrorAnswer {
  /** Empty if all is done. */
  readonly operationId: Id;
  /** Sentences. */
  readonly notes: readonly string[];
}

export interface PromoteRequest {
  readonly name: string;
  /** A reference. Empty: the only node that answers with a usable copy. */
  readonly node: string;
  /** Only says what may be missing. */
  readonly dryRun: boolean;
}

/** What the list of the cluster's data has of a mirror. */
export interface MirrorFacts {
  readonly id: Id;
  readonly state: MirrorState;
  readonly sizeBytes: number;
  /** Of the copy that runs. The whole size if the mirror is not current and no link tells. */
  readonly leftBytes: number;
  /** A deploy that removes its label ends it. */
  readonly isLabelled: boolean;
  readonly behindSince?: number;
}

/** Why the death of the home would need a person now. */
export interface MirrorRisk {
  /** Begins with a clause, and has the remedy. */
  readonly text: string;
  /** For a shell on a manager. It mends the risk or shows its cause, and it gives up no data. */
  readonly command: string;
  /** skein is at work on it, and needs no help. */
  readonly isPassing: boolean;
}

/** A mirror as operators see it. */
export interface ListedMirror extends MirrorFacts {
  readonly names: readonly string[];
  readonly port: number;
  readonly homeId: Id;
  readonly home: string;
  /** Both empty while no node is chosen. */
  readonly mirrorId: Id;
  readonly mirror: string;
  /** The home has the volumes, and acknowledges writes. */
  readonly isServing: boolean;
  readonly risk?: MirrorRisk;
}
