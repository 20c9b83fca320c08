// A RaftNode that can be used before raft exists. The store is raft's state machine and raft is the store's
// proposer, so one of the two needs a stand-in while it is built.
import type { RaftNode } from './raft/api.ts';
import { raftStarting } from './raft/errors.ts';

/** Forwards every call to the node that `current` returns. While there is none, calls fail with `raft-starting`. */
export function raftProxy(current: () => RaftNode | undefined): RaftNode {
  const now = (): RaftNode => {
    const raft = current();
    if (raft === undefined) {
      throw raftStarting();
    }
    return raft;
  };
  return {
    start: async () => undefined,
    stop: async () => undefined,
    status: () => now().status(),
    propose: async (data, basis) => now().propose(data, basis),
    basis: () => now().basis(),
    readBarrier: async (signal) => now().readBarrier(signal),
    addMember: async (member) => now().addMember(member),
    removeMember: async (raftId, options) => now().removeMember(raftId, options),
    updateMemberAddress: async (raftId, address) => now().updateMemberAddress(raftId, address),
    transferLeadership: async (raftId) => now().transferLeadership(raftId),
    onLeadership: (listener) => now().onLeadership(listener),
    onStatus: (listener) => now().onStatus(listener),
  };
}
