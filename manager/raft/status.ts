// Builds the public status of a member from its core.
import type { RaftStatus } from './api.ts';
import type { RaftCore } from './core/raft.ts';
import type { Member, RaftId } from './core/types.ts';

/** @param active the reachable members; called on the leader only */
export function statusOf(core: RaftCore, active: () => readonly RaftId[]): RaftStatus {
  const { id, role, term, leader, committed, applied } = core.status();
  const members = core.members();
  const learner = members.find((member) => member.raftId === id)?.learner === true;
  return {
    raftId: id,
    role: learner && role === 'follower' ? 'learner' : role,
    term,
    leaderId: leader,
    committed,
    applied,
    members,
    active: role === 'leader' ? active() : [],
  };
}

/** The leader, when this member knows one. */
export function leaderOf(core: RaftCore): Member | undefined {
  const { leader } = core.status();
  return core.members().find((member) => member.raftId === leader);
}
