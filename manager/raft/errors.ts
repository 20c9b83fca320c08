// The error codes of raft, and what each one means for the caller.
import { BEHIND_CAUSE, rejoinCommand } from '../../shared/doctor/finding.ts';
import { SkeinError } from '../../shared/errors.ts';
import { MANAGER_BEHIND } from '../../shared/protocol/manager_process.ts';
import type { RaftMember } from '../../shared/protocol/raft.ts';
import { MAJORITY_HINT } from '../../shared/rpc/errors.ts';

/** `not-leader`: nothing was done. `leaderAddress` names the leader, when it is known. */
export function notLeader(leader: RaftMember | undefined): SkeinError {
  return new SkeinError(
    'unavailable',
    'not-leader',
    leader === undefined
      ? 'this manager does not lead and knows of no leader: try again when the managers have elected one'
      : `this manager does not lead: ask the leader at ${leader.address}`,
    leader === undefined
      ? {}
      : {
          data: {
            leaderAddress: leader.address,
            leaderNodeId: leader.nodeId,
            leaderRaftId: String(leader.raftId),
          },
        },
  );
}

/** `proposal-dropped`: leadership was lost or the time ran out. The proposal may still be committed. */
export function proposalDropped(reason: string): SkeinError {
  return new SkeinError(
    'unavailable',
    'proposal-dropped',
    `the change was not confirmed (${reason}): look whether it took effect before trying again`,
    { data: { reason } },
  );
}

/** `proposals-full`: nothing was done, because too much waits to be committed. */
export function proposalsFull(limit: string): SkeinError {
  return new SkeinError(
    'exhausted',
    'proposals-full',
    `more than ${limit} of changes are waiting to be committed: try again later`,
    { retryable: true },
  );
}

/**
 * `earlier-unconfirmed`: nothing was done, because it is not known yet whether an earlier change will be committed.
 */
export function earlierUnconfirmed(): SkeinError {
  return new SkeinError(
    'unavailable',
    'earlier-unconfirmed',
    'no majority of the managers has confirmed an earlier change, which may still be committed: try again when they answer',
    { retryable: true },
  );
}

/** `entry-too-large`: the caller must split the change. */
export function entryTooLarge(bytes: number, limit: number): SkeinError {
  return new SkeinError(
    'invalid',
    'entry-too-large',
    `a change of ${bytes} bytes exceeds the limit of ${limit} bytes`,
  );
}

/** `no-quorum`: no majority of the managers answered in time. */
export function noQuorum(what: string, timeoutMs: number): SkeinError {
  return new SkeinError(
    'timeout',
    'no-quorum',
    `${what} got no answer from a majority of the managers in ${timeoutMs} ms: ${MAJORITY_HINT}`,
  );
}

/** `quorum-loss`: the change would leave fewer reachable managers than a majority needs. */
export function quorumLoss(reachable: number, voters: number, needed: number): SkeinError {
  return new SkeinError(
    'conflict',
    'quorum-loss',
    `after this, only ${reachable} of ${voters} managers would be reachable and ${needed} are needed: ` +
      'bring the unreachable managers back or remove those first, or force it at the risk of losing the cluster',
    { data: { reachable: String(reachable), voters: String(voters), needed: String(needed) } },
  );
}

/** `membership-refused`: the change is not possible now. */
export function membershipRefused(reason: string): SkeinError {
  return new SkeinError('conflict', 'membership-refused', `the change of managers was refused: ${reason}`, {
    data: { reason },
  });
}

/** `transfer-failed`: this manager still leads. */
export function transferFailed(reason: string): SkeinError {
  return new SkeinError('unavailable', 'transfer-failed', `leadership was not handed over: ${reason}`, {
    data: { reason },
  });
}

/** `raft-starting`: nothing was done, because this manager has not read its log yet. */
export function raftStarting(): SkeinError {
  return new SkeinError('unavailable', 'raft-starting', 'this manager is starting: try again in a moment');
}

/** `raft-stopped`: raft on this manager has stopped or failed. */
export function raftStopped(cause?: unknown): SkeinError {
  return new SkeinError(
    'unavailable',
    'raft-stopped',
    'consensus on this manager has stopped',
    cause === undefined ? {} : { cause },
  );
}

/** `manager-behind`: this member has forgotten entries and perhaps votes, or it has entries that the others forgot. It must never count again. */
export function managerBehind(nodeId: string): SkeinError {
  return new SkeinError(
    'conflict',
    MANAGER_BEHIND,
    `${BEHIND_CAUSE} Run this on another manager: ${rejoinCommand(nodeId)}`,
  );
}
