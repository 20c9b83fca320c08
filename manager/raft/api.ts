// The interface of consensus for the rest of the manager: propose, read barrier, membership, leadership.
import type { Id } from '../../shared/model/meta.ts';
import type { RaftMember } from '../../shared/protocol/raft.ts';
import type { Startable } from '../../shared/lifecycle.ts';

export interface AppliedEntry {
  readonly index: number;
  readonly term: number;
  /** On the member that proposed the entry, this is the same Uint8Array that it passed to `propose`. */
  readonly data: Uint8Array;
}

/**
 * What raft replicates. `apply` and `snapshot` are synchronous and deterministic. If one throws, the process ends.
 */
export interface StateMachine {
  apply(entry: AppliedEntry): void;
  /** Captures the state now and yields it in chunks of at most 64 KiB, as the reader asks for them. */
  snapshot(): Iterable<Uint8Array>;
  /** Replaces the state with a snapshot taken at `index`. */
  restore(index: number, chunks: AsyncIterable<Uint8Array>): Promise<void>;
}

export interface RaftStatus {
  readonly raftId: number;
  readonly role: 'follower' | 'pre-candidate' | 'candidate' | 'leader' | 'learner';
  readonly term: number;
  /** 0 when no leader is known. */
  readonly leaderId: number;
  readonly committed: number;
  readonly applied: number;
  readonly members: readonly RaftMember[];
  /** Leader only: members heard from within an election timeout, itself included. */
  readonly active: readonly number[];
}

export interface RaftNode extends Startable {
  status(): RaftStatus;
  /**
   * Resolves with the index when the entry is committed and applied here. Rejects with `not-leader` or
   * `proposal-dropped`. Proposals enter the log in the order of the calls, in one term. If one is lost, those
   * behind it that are not in the log yet are lost too. A leader takes none before it reports `leader: true`.
   * @param basis what `basis()` returned when the first proposal was made on which this one builds. If a proposal
   * failed since, this one rejects with `earlier-unconfirmed` and nothing is done.
   */
  propose(data: Uint8Array, basis?: number): Promise<number>;
  /** Changes after every proposal that was not applied. */
  basis(): number;
  /**
   * Linearizable read barrier. Resolves when this member has applied everything that was committed at the time of
   * the call. Followers ask the leader (read-index).
   */
  readBarrier(signal?: AbortSignal): Promise<void>;
  /**
   * Leader only: adds a learner, which becomes a voter when it has caught up. Resolves when the learner is
   * committed.
   */
  addMember(member: {
    readonly raftId: number;
    readonly nodeId: Id;
    readonly address: string;
  }): Promise<void>;
  /**
   * Leader only. Unless forced, rejects with `quorum-loss` when the remaining reachable voters would be no
   * majority.
   */
  removeMember(raftId: number, options?: { readonly force: boolean }): Promise<void>;
  /** Leader only: a member's address changed. */
  updateMemberAddress(raftId: number, address: string): Promise<void>;
  transferLeadership(toRaftId?: number): Promise<void>;
  /** Called at every change. Before `leader: true`, the state machine has applied everything of earlier terms. */
  onLeadership(listener: (event: { readonly leader: boolean; readonly term: number }) => void): () => void;
  /** Called when the members or the known leader change. */
  onStatus(listener: (status: RaftStatus) => void): () => void;
}
