// The types of the consensus core: entries, members, messages, and the work for its embedder. All are plain
// readonly data.

/** A member's number in the group: positive and never used twice. 0 means "nobody". */
export type RaftId = number;

export const NOBODY: RaftId = 0;

/** One member of the group. The core does not read node id and address; it replicates them for the embedder. */
export interface Member {
  readonly raftId: RaftId;
  readonly nodeId: string;
  readonly address: string;
  /** A learner gets the log but has no vote. */
  readonly learner: boolean;
}

/** One change of membership. The next one may be proposed when this one is applied. */
export type ConfigChange =
  | { readonly op: 'add-learner'; readonly member: Member }
  | { readonly op: 'promote'; readonly raftId: RaftId }
  | { readonly op: 'remove'; readonly raftId: RaftId }
  | { readonly op: 'update-address'; readonly raftId: RaftId; readonly address: string };

export type Entry =
  /** A new leader writes this to commit the entries of earlier terms. */
  | { readonly kind: 'noop'; readonly term: number; readonly index: number }
  | { readonly kind: 'data'; readonly term: number; readonly index: number; readonly data: Uint8Array }
  | { readonly kind: 'config'; readonly term: number; readonly index: number; readonly change: ConfigChange };

/** What must survive a crash besides the log. */
export interface HardState {
  readonly term: number;
  readonly vote: RaftId;
  readonly commit: number;
}

/** Names a snapshot: the last entry it covers, and the members as of that entry. */
export interface SnapshotMeta {
  readonly index: number;
  readonly term: number;
  readonly members: readonly Member[];
}

interface Envelope {
  readonly from: RaftId;
  readonly to: RaftId;
  readonly term: number;
}

/**
 * The last entry that the sender of a vote knows to be committed. A receiver with the same entry learns that it is
 * committed. A candidate may need this. The change that took a member's vote away may be committed without the
 * candidate's knowledge. Without the hint, the former voter, whose log is longer, would refuse the candidate for
 * ever.
 */
export interface CommitHint {
  readonly commit: number;
  readonly commitTerm: number;
}

export type MessageBody =
  /** `term` is the term in which the sender would stand. Its own term is one less. */
  | { readonly kind: 'pre-vote'; readonly lastIndex: number; readonly lastTerm: number }
  | ({ readonly kind: 'pre-vote-response'; readonly granted: boolean } & CommitHint)
  /** `force` is set when the leader asked for this election (a transfer), so its lease does not count. */
  | { readonly kind: 'vote'; readonly lastIndex: number; readonly lastTerm: number; readonly force: boolean }
  | ({ readonly kind: 'vote-response'; readonly granted: boolean } & CommitHint)
  | {
      readonly kind: 'append';
      readonly prevIndex: number;
      readonly prevTerm: number;
      readonly commit: number;
      readonly entries: readonly Entry[];
    }
  /** The sender's log equals the leader's up to `index`, and is on disk. */
  | { readonly kind: 'append-response'; readonly index: number }
  /** The sender has no entry `prevIndex` of that term. The hint is its last entry that may match. */
  | {
      readonly kind: 'append-reject';
      readonly prevIndex: number;
      readonly hintIndex: number;
      readonly hintTerm: number;
    }
  | { readonly kind: 'heartbeat'; readonly commit: number; readonly readSequence: number }
  | { readonly kind: 'heartbeat-response'; readonly readSequence: number }
  /** The embedder carries the snapshot's data beside this message, and steps the message when all data is there. */
  | { readonly kind: 'snapshot'; readonly snapshot: SnapshotMeta }
  | { readonly kind: 'read-request'; readonly requestId: number }
  | { readonly kind: 'read-response'; readonly requestId: number; readonly index: number }
  | { readonly kind: 'timeout-now' };

export type Message = Envelope & MessageBody;
export type MessageKind = Message['kind'];
export type MessageOf<K extends MessageKind> = Extract<Message, { readonly kind: K }>;

export type Role = 'follower' | 'pre-candidate' | 'candidate' | 'leader';

/** What must be on disk, in this order, before `messages` may be sent. */
export interface Write {
  /** Pass it to `advance({ written: id })`. */
  readonly id: number;
  readonly hardState: HardState;
  /** Without a gap. They overwrite what the disk has from the first index on. */
  readonly entries: readonly Entry[];
  /** A received snapshot that replaces log and state. Written before the entries. */
  readonly snapshot: SnapshotMeta | undefined;
  /** Promises that hold only when the write is durable. None of them is to this member itself. */
  readonly messages: readonly Message[];
}

/** The read `requestId` may be served when `index` is applied. */
export interface ReadGrant {
  readonly requestId: number;
  readonly index: number;
}

/** Work for the embedder; see its duties in `raft.ts`. */
export interface Ready {
  /** May be sent at once, without waiting for the write. */
  readonly messages: readonly Message[];
  readonly write: Write | undefined;
  /** Committed and durable here, in order. Each entry is handed out once. */
  readonly committed: readonly Entry[];
  readonly reads: readonly ReadGrant[];
}

/** Where the proposal was placed, or why it was refused. */
export type ProposeResult =
  | { readonly ok: true; readonly firstIndex: number; readonly term: number }
  | {
      readonly ok: false;
      readonly reason:
        | 'not-leader'
        | 'transferring'
        | 'uncommitted-full'
        | 'change-pending'
        | 'no-such-member'
        | 'member-exists'
        | 'last-voter';
    };

export interface CoreOptions {
  readonly id: RaftId;
  /** Ticks without a leader before an election. The real time-out is random in [n, 2n). */
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  /** Bytes of entries in one append message. One entry always fits. */
  readonly maxMessageBytes: number;
  /** Append messages on their way to one follower. */
  readonly maxInflightMessages: number;
  /** Bytes of entries on their way to one follower. */
  readonly maxInflightBytes: number;
  /** Bytes of proposals that are not committed yet. One proposal is always taken when there is none. */
  readonly maxUncommittedBytes: number;
  /** Bytes of committed entries in one `ready()`. One entry always fits. */
  readonly maxCommittedBytes: number;
  /** Whether the leader makes learners voters when they have caught up. */
  readonly promoteLearners: boolean;
}

/**
 * A tick is 100 ms in production, so an election begins after 1 to 2 s without a leader. The other limits are
 * etcd's, in use for years.
 */
export const DEFAULT_CORE_OPTIONS: Omit<CoreOptions, 'id'> = {
  electionTicks: 10,
  heartbeatTicks: 1,
  maxMessageBytes: 1024 * 1024,
  maxInflightMessages: 256,
  maxInflightBytes: 16 * 1024 * 1024,
  maxUncommittedBytes: 64 * 1024 * 1024,
  maxCommittedBytes: 4 * 1024 * 1024,
  promoteLearners: true,
};

/** What a member reads from its disk when it starts. */
export interface InitialState {
  readonly hardState: HardState;
  /** The snapshot before `entries`. For a new group it has index 0 and the first members. */
  readonly snapshot: SnapshotMeta;
  /** Without a gap. May begin before the snapshot's index, because some are kept for slow followers. */
  readonly entries: readonly Entry[];
  /** Term of the entry before the first of `entries`. */
  readonly previousTerm: number;
}

/** The size of an entry in all limits. The constant stands for its frame. */
export function entryBytes(entry: Entry): number {
  return entry.kind === 'data' ? entry.data.length + 32 : 64;
}

export function assertCore(condition: boolean, message: string): asserts condition {
  if (!condition) {
    throw new Error(`raft invariant broken: ${message}`);
  }
}

/** The one broken invariant that a person can cause: a member's disk went back to an earlier state. */
export class LostEntries extends Error {
  constructor(sign: string) {
    super(`raft invariant broken: ${sign}`);
  }
}
