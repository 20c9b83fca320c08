// Defects of raft's core: elections, commits, and the log in memory.
import { RaftLog } from '../../../manager/raft/core/log.ts';
import { RaftCore } from '../../../manager/raft/core/raft.ts';
import type { RaftState } from '../../../manager/raft/core/state.ts';
import type { Entry, Message } from '../../../manager/raft/core/types.ts';
import { ConsensusNode } from '../../../manager/raft/node.ts';
import { ManagerProcess } from '../machine/manager_process.ts';
import { type Method, type Mutant, patch, patchAll } from './mutant.ts';

function stateOf(core: RaftCore): RaftState {
  return Reflect.get(core, 'state') as RaftState;
}

/** Does something with the state before each message is handled. */
function beforeStep(act: (state: RaftState, message: Message) => void): () => void {
  return patch(RaftCore.prototype, 'step', (original) => {
    return function step(this: RaftCore, message: Message) {
      act(stateOf(this), message);
      return Reflect.apply(original, this, [message]);
    } as Method;
  });
}

function afterStep(act: (state: RaftState) => void): () => void {
  return patch(RaftCore.prototype, 'step', (original) => {
    return function step(this: RaftCore, message: Message) {
      Reflect.apply(original, this, [message]);
      act(stateOf(this));
    } as Method;
  });
}

export const CONSENSUS_MUTANTS: readonly Mutant[] = [
  {
    name: 'votes twice in a term',
    rules: ['one-vote', 'election-safety'],
    seed: 283,
    breakIt: () =>
      beforeStep((state, message) => {
        if (message.kind === 'vote' && state.role !== 'leader') {
          state.vote = 0;
          state.leader = 0;
        }
      }),
  },
  {
    name: 'commits an entry of an older term by counting',
    rules: ['commit-own-term'],
    seed: 41,
    breakIt: () =>
      afterStep((state) => {
        if (state.role === 'leader') {
          const held = state.members
            .voters()
            .map((id) => (id === state.id ? state.log.stable : (state.progress.get(id)?.match ?? 0)))
            .sort((a, b) => b - a);
          state.log.commitTo(held[held.length >> 1] ?? 0);
        }
      }),
  },
  {
    name: 'commits without a majority',
    rules: ['state-machine-safety', 'leader-completeness'],
    seed: 26,
    breakIt: () =>
      afterStep((state) => {
        if (state.role === 'leader') {
          state.log.commitTo(state.log.lastIndex);
        }
      }),
  },
  {
    name: 'applies before commit',
    rules: ['apply-committed'],
    seed: 1,
    breakIt: () =>
      patchAll([
        patch(RaftLog.prototype, 'hasCommitted', () => {
          return function hasCommitted(this: RaftLog) {
            return this.incoming === undefined && this.stable > this.handedOut;
          } as Method;
        }),
        patch(RaftLog.prototype, 'takeCommitted', () => {
          return function takeCommitted(this: RaftLog, maxBytes: number): readonly Entry[] {
            const entries = this.hasCommitted() ? this.slice(this.handedOut + 1, this.stable, maxBytes) : [];
            this.handedOut += entries.length;
            return entries;
          } as Method;
        }),
      ]),
  },
  {
    name: 'forgets the pre-vote',
    rules: ['pre-vote'],
    seed: 6,
    breakIt: () =>
      patch(RaftCore.prototype, 'tickFollower', () => {
        return function tickFollower(this: RaftCore) {
          const state = stateOf(this);
          state.electionElapsed += 1;
          if (state.electionElapsed < state.electionTimeout || !state.isPromotable()) {
            return;
          }
          state.becomeCandidate();
          const { lastIndex, lastTerm } = state.log;
          for (const voter of state.members.voters().filter((id) => id !== state.id)) {
            state.send(voter, { kind: 'vote', lastIndex, lastTerm, force: false });
          }
          state.promise(state.id, { kind: 'vote-response', granted: true, commit: 0, commitTerm: 0 });
        } as Method;
      }),
  },
  {
    name: 'serves a stale read',
    rules: ['linearizable'],
    seed: 1,
    // Every manager answers from its applied state and asks nobody.
    breakIt: () =>
      patchAll([
        patch(ConsensusNode.prototype, 'readBarrier', () => (() => Promise.resolve()) as Method),
        patch(ManagerProcess.prototype, 'route', () => (() => ({ kind: 'here' })) as Method),
      ]),
  },
  {
    name: 'accepts a gap',
    rules: ['log-matching'],
    seed: 1,
    breakIt: () =>
      patchAll([
        patch(RaftCore.prototype, 'step', (original) => {
          return function step(this: RaftCore, message: Message) {
            const { lastIndex, lastTerm } = stateOf(this).log;
            const isAhead = message.kind === 'append' && message.prevIndex > lastIndex;
            const taken = isAhead ? { ...message, prevIndex: lastIndex, prevTerm: lastTerm } : message;
            Reflect.apply(original, this, [taken]);
          } as Method;
        }),
        patch(RaftLog.prototype, 'append', () => {
          return function append(this: RaftLog, entry: Entry) {
            (Reflect.get(this, 'entries') as Entry[]).push(entry);
          } as Method;
        }),
      ]),
  },
  {
    name: 'takes a snapshot that is older than its state',
    rules: ['commit-forward'],
    seed: 434,
    histories: { faultKinds: ['transfer', 'leader-cut'], machinesShare: 1 },
    breakIt: () =>
      beforeStep((state, message) => {
        if (message.kind === 'snapshot' && message.snapshot.index <= state.log.committed) {
          state.log.restore(message.snapshot);
        }
      }),
  },
];
