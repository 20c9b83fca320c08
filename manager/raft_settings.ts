// Reads from the store how raft should treat its log and a silent leader.
import { DEFAULT_CORE_OPTIONS } from './raft/core/types.ts';
import type { LogSettings } from './raft/options.ts';
import type { ReadView } from './store/api.ts';
import { clusterOf } from './store/the_cluster.ts';

/** A cluster waits one election time-out for this many nodes or tasks, because a larger leader has longer pauses. */
const NODES_PER_TIMEOUT = 500;
const TASKS_PER_TIMEOUT = 30_000;
/** An election then begins after 5 to 10 s. Swarm always waits 10 to 20 s. */
const MOST_TIMEOUTS = 5;

/** As set by `swarm update --snapshot-interval --max-snapshots`; empty until the cluster object is known. */
export function logSettings(view: ReadView): LogSettings {
  for (const { spec } of view.all('cluster')) {
    return {
      snapshotEveryEntries: spec.raft.snapshotInterval,
      keepEntries: spec.raft.logEntriesForSlowFollowers,
      keepSnapshots: spec.raft.keepOldSnapshots,
    };
  }
  return {};
}

/** How many election time-outs a leader may be silent. After a needless election, thousands of nodes would register again. */
export function patience(view: ReadView): number {
  const cluster = clusterOf(view);
  const bySetting = (cluster?.spec.raft.electionTick ?? 0) / DEFAULT_CORE_OPTIONS.electionTicks;
  const bySize = Math.max(view.count('node') / NODES_PER_TIMEOUT, view.count('task') / TASKS_PER_TIMEOUT);
  return Math.max(1, bySetting, Math.min(bySize, MOST_TIMEOUTS));
}
