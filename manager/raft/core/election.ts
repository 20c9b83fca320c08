// Elections: pre-vote (Raft thesis 9.6), votes, and the quorum check. A leader that hears from no majority steps
// down.
import { broadcastAppend, appendOwn } from './sending.ts';
import { reachedByMajority, voteOutcome } from './quorum.ts';
import type { RaftState } from './state.ts';
import { NOBODY, type CommitHint, type MessageOf } from './types.ts';

export type CampaignKind = 'pre-vote' | 'election' | 'transfer';

/**
 * Stands for election. Does nothing when this member has no vote, or has committed membership changes to apply
 * first.
 */
export function campaign(state: RaftState, kind: CampaignKind): void {
  if (state.role === 'leader' || !state.isPromotable()) {
    return;
  }
  if (state.log.hasConfigEntry(state.log.applied, state.log.committed)) {
    return;
  }
  if (kind === 'pre-vote') {
    state.becomePreCandidate();
    askForVotes(state, 'pre-vote', false);
    // A pre-vote promises nothing, so the own one counts without a disk write.
    recordVote(state, state.id, true);
  } else {
    state.becomeCandidate();
    askForVotes(state, 'vote', kind === 'transfer');
    state.promise(state.id, { kind: 'vote-response', granted: true, ...commitHint(state) });
  }
}

function askForVotes(state: RaftState, kind: 'pre-vote' | 'vote', force: boolean): void {
  const { lastIndex, lastTerm } = state.log;
  for (const voter of state.members.voters()) {
    if (voter === state.id) {
      continue;
    }
    if (kind === 'pre-vote') {
      state.send(voter, { kind, lastIndex, lastTerm }, state.term + 1);
    } else {
      state.send(voter, { kind, lastIndex, lastTerm, force });
    }
  }
}

function recordVote(state: RaftState, from: number, granted: boolean): void {
  if (!state.votes.has(from)) {
    state.votes.set(from, granted);
  }
  const outcome = voteOutcome(state.members.voters().map((voter) => state.votes.get(voter)));
  if (outcome === 'lost') {
    state.becomeFollower(state.term, NOBODY);
  } else if (outcome === 'won') {
    if (state.role === 'pre-candidate') {
      campaign(state, 'election');
    } else {
      lead(state);
    }
  }
}

/** A running leader is heard from within this many ticks, because it sends a heartbeat in each. */
const DOUBT_TICKS = 3;

/**
 * Messages to the leader did not arrive, so its process may have ended. This member forgets its leader, so it may
 * vote for others at once. It stands for election itself after a short random time. If the leader does run, its
 * next heartbeat undoes this.
 */
export function doubtLeader(state: RaftState): void {
  const { electionTicks } = state.options;
  const left = DOUBT_TICKS + Math.floor((state.random() * electionTicks) / 2);
  state.leader = NOBODY;
  state.electionElapsed = Math.max(state.electionElapsed, state.electionTimeout - left);
}

/** The ticks of members are not aligned, so two ticks keep a whole one between two candidates. */
const TURN_TICKS = 2;

/**
 * Like `doubtLeader`, for a leader that has been silent for a while already. All members notice that together, so they
 * stand in the order of their ids and do not split the vote. Members that still hear the leader ignore the pre-vote.
 * The first stands at once, and asks again with each report, because the others may notice a moment later.
 */
export function abandonLeader(state: RaftState, silent: number): void {
  const ahead = state.members.voters().filter((id) => id !== silent && id < state.id).length;
  if (state.role === 'follower' && state.leader === silent) {
    state.leader = NOBODY;
    state.electionElapsed = Math.max(state.electionElapsed, state.electionTimeout - 1 - TURN_TICKS * ahead);
    if (ahead === 0) {
      campaign(state, 'pre-vote');
    }
  } else if (state.role === 'pre-candidate' && ahead === 0) {
    askForVotes(state, 'pre-vote', false);
  }
}

/** The no-op of the new term commits the entries of earlier terms (Raft paper, section 5.4.2). */
function lead(state: RaftState): void {
  state.becomeLeader();
  appendOwn(state, { kind: 'noop' });
  broadcastAppend(state);
}

/**
 * True while elections must not disturb a running leader: this member leads, or has heard from its leader lately.
 */
export function inLease(state: RaftState): boolean {
  return state.leader !== NOBODY && state.electionElapsed < state.options.electionTicks;
}

export function commitHint(state: RaftState): CommitHint {
  const { committed } = state.log;
  return { commit: committed, commitTerm: state.log.termAt(committed) ?? 0 };
}

/** Answers a vote or pre-vote request. The caller has already applied the rules on terms. */
export function handleVoteRequest(
  state: RaftState,
  message: MessageOf<'vote'> | MessageOf<'pre-vote'>,
): void {
  const { from, term, lastIndex, lastTerm } = message;
  const free =
    state.vote === from ||
    (state.vote === NOBODY && state.leader === NOBODY) ||
    (message.kind === 'pre-vote' && term > state.term);
  const granted = free && state.log.isUpToDate(lastIndex, lastTerm);
  if (message.kind === 'pre-vote') {
    state.send(
      from,
      { kind: 'pre-vote-response', granted, ...commitHint(state) },
      granted ? term : state.term,
    );
    return;
  }
  if (granted) {
    state.electionElapsed = 0;
    state.vote = from;
    state.promise(from, { kind: 'vote-response', granted: true, ...commitHint(state) });
  } else {
    state.send(from, { kind: 'vote-response', granted: false, ...commitHint(state) });
  }
}

export function handleVoteResponse(
  state: RaftState,
  message: MessageOf<'vote-response'> | MessageOf<'pre-vote-response'>,
): void {
  const { log } = state;
  if (
    state.role !== 'leader' &&
    message.commit > log.committed &&
    log.matches(message.commit, message.commitTerm)
  ) {
    log.commitTo(message.commit);
  }
  const expected = state.role === 'candidate' ? 'vote-response' : 'pre-vote-response';
  const standing = state.role === 'candidate' || state.role === 'pre-candidate';
  if (standing && message.kind === expected) {
    recordVote(state, message.from, message.granted);
  }
}

/** Steps down when no majority was heard from since the last check. Then marks all others as silent. */
export function checkQuorum(state: RaftState): void {
  const voters = state.members.voters();
  const active = voters.map((id) => (id === state.id || state.progress.get(id)?.active ? 1 : 0));
  if (reachedByMajority(active) === 0) {
    state.becomeFollower(state.term, NOBODY);
    return;
  }
  for (const [id, progress] of state.progress) {
    progress.active = id === state.id;
  }
}
