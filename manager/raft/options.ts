// Dependencies, options and limits of a raft node.
import type { Clock } from '../../shared/clock.ts';
import type { Logger } from '../../shared/log.ts';
import type { Random } from '../../shared/random.ts';
import type { StateMachine } from './api.ts';
import type { RaftStorage } from './storage/storage.ts';
import type { Transport } from './transport/api.ts';
import type { CoreOptions, Member, RaftId } from './core/types.ts';

export interface ConsensusDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly storage: RaftStorage;
  readonly transport: Transport;
  readonly stateMachine: StateMachine;
  /** Runs a callback in a later turn of the event loop; `setImmediate` outside the simulator. */
  readonly defer: (callback: () => void) => void;
  /** Called when the process must end: the disk failed, the state machine threw, or an invariant is broken. */
  readonly onFatal: (error: unknown) => void;
}

/** How a member starts on an empty disk. A member with state on disk ignores this and continues from there. */
export type FirstStart =
  /** The first manager of a new cluster. */
  | { readonly kind: 'bootstrap'; readonly member: Omit<Member, 'learner'> }
  /** Joins a group whose leader has already added it under this id, as a learner. */
  | { readonly kind: 'join'; readonly raftId: RaftId; readonly members: readonly Member[] };

export interface LogSettings {
  /** Number of entries from one snapshot to the next. */
  readonly snapshotEveryEntries?: number;
  /** Number of entries before a snapshot that are kept for slow followers. */
  readonly keepEntries?: number;
  /** Number of older snapshots kept on disk besides the newest. */
  readonly keepSnapshots?: number;
}

export interface ConsensusOptions extends LogSettings {
  readonly first: FirstStart;
  readonly tickMs?: number;
  /** How long entries wait for followers that the majority does not need; 0 for not at all. */
  readonly holdMs?: number;
  /** From `propose` to its rejection, when no majority confirms the entry. */
  readonly proposalTimeoutMs?: number;
  readonly readTimeoutMs?: number;
  readonly hungWriteMs?: number;
  /** The log settings of the cluster's spec. Read each time they are needed; they override the options above. */
  readonly logSettings?: () => LogSettings;
  /** See `RaftCore.tick`. Read at each tick. */
  readonly patience?: () => number;
  /** Hand leadership over before stopping. This takes at most 1 s. */
  readonly transferOnStop?: boolean;
  /**
   * For a cluster that lost its majority for good. At this start, commits everything in the log and makes this
   * member the only one, under a new id. Entries that were not known to be committed are kept.
   */
  readonly forceNewCluster?: boolean;
  readonly core?: Partial<Omit<CoreOptions, 'id'>>;
}

export const DEFAULT_NODE_OPTIONS = {
  /** A lost leader is noticed after 10 to 20 ticks. */
  tickMs: 100,
  /** A write loses this much when a needed follower fails. */
  holdMs: 50,
  /** Longer than an election and a slow disk together. Callers have time-outs of their own. */
  proposalTimeoutMs: 30_000,
  readTimeoutMs: 10_000,
  /** A leader whose disk takes longer for one write hands leadership over. */
  hungWriteMs: 20_000,
  /** A restart replays this many entries in well under a second. */
  snapshotEveryEntries: 10_000,
  /** A follower that is no further behind gets entries instead of a snapshot. */
  keepEntries: 500,
  keepSnapshots: 0,
  logSettings: (): LogSettings => ({}),
  patience: () => 1,
  transferOnStop: false,
  forceNewCluster: false,
};

/** The largest entry. The store promises this size to its callers. */
export const MAX_PROPOSAL_BYTES = 1.5 * 1024 * 1024;
export const STOP_TRANSFER_MS = 1_000;
