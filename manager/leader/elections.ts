// Tells listening nodes of each new leader that raft names here.
import { AsyncQueue } from '../../shared/async/queue.ts';
import type { ElectedLeader, ElectionService } from '../../shared/protocol/elections.ts';
import type { RaftNode } from '../raft/api.ts';

/** A node hangs up after the first news. */
const MAX_UNREAD_LEADERS = 8;

export function electionService(raft: Pick<RaftNode, 'status' | 'onStatus'>): ElectionService {
  return {
    async *watch({ signal }) {
      signal.throwIfAborted();
      const leaders = new AsyncQueue<ElectedLeader>(MAX_UNREAD_LEADERS);
      let known = raft.status().leaderId;
      const unsubscribe = raft.onStatus(({ leaderId, members }) => {
        const leader = members.find(({ raftId }) => raftId === leaderId);
        if (leader !== undefined && leaderId !== known) {
          known = leaderId;
          leaders.push({ address: leader.address });
        }
      });
      const close = () => leaders.close();
      signal.addEventListener('abort', close, { once: true });
      try {
        yield* leaders;
      } finally {
        signal.removeEventListener('abort', close);
        unsubscribe();
      }
    },
  };
}
