// Reads the heartbeat period that suits the cluster's size and setting.
import type { Store } from '../../store/api.ts';
import { clusterOf } from '../../store/the_cluster.ts';
import { DEFAULT_CEILING_MS, heartbeatPeriodMs } from './heartbeat.ts';

/** Every message of an agent asks for the period. So the reader remembers the cluster's id, which saves a search. */
export function usualPeriodReader(store: Store): () => number {
  let clusterId = '';
  return () => {
    const { view } = store;
    const cluster = view.get('cluster', clusterId) ?? clusterOf(view);
    clusterId = cluster?.id ?? '';
    const ceiling = cluster?.spec.dispatcher.heartbeatPeriodMs ?? 0;
    return heartbeatPeriodMs(view.count('node'), ceiling > 0 ? ceiling : DEFAULT_CEILING_MS);
  };
}
