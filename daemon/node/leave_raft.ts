// Takes a manager out of raft before its node leaves the cluster. Without force it refuses, and says what leaving
// would cost.
import { errorMessage } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import type { Id } from '../../shared/model/meta.ts';
import { countNodes } from '../api/swarm/paged_lists.ts';
import { leaveNeedsForce, type ManagerCount } from './errors.ts';
import { localContext } from './local_manager.ts';
import type { LocalManager } from './manager_supervisor.ts';

/** Time limit for counting the managers. */
const COUNT_MS = 5_000;
/** Time limit for the removal from raft. After that a forced node leaves without it. */
const LEAVE_RAFT_MS = 5_000;

export interface LeaveRaftDependencies {
  /** @throws SkeinError when it does not run */
  readonly manager: () => LocalManager;
  readonly log: Logger;
}

/** Without force it only counts and refuses (`leave-needs-force`); forced, it takes the node out if it can. */
export async function leaveRaft(
  { manager, log }: LeaveRaftDependencies,
  { nodeId, force }: { readonly nodeId: Id; readonly force: boolean },
): Promise<void> {
  if (!force) {
    throw leaveNeedsForce(await count(manager, log));
  }
  try {
    await manager().membership.leave({ nodeId }, localContext(LEAVE_RAFT_MS));
  } catch (error) {
    log.warn({ error: errorMessage(error) }, 'cannot remove this manager from raft; leaving all the same');
  }
}

/** Counts the managers, and the reachable ones if there is a leader to ask. */
async function count(manager: () => LocalManager, log: Logger): Promise<ManagerCount> {
  try {
    const { managers, hasQuorum } = await manager().getState(localContext(COUNT_MS));
    if (!hasQuorum) {
      return { managers, reachable: undefined };
    }
    const { reachableManagers } = await countNodes(manager().control, localContext(COUNT_MS));
    return { managers, reachable: reachableManagers };
  } catch (error) {
    log.warn({ error: errorMessage(error) }, 'cannot count the managers');
    return { managers: undefined, reachable: undefined };
  }
}
