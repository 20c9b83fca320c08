// Reads the one object of the table `cluster`.
import type { Cluster } from '../../shared/model/cluster.ts';
import type { ReadView } from './api.ts';

/** Undefined until the first manager has written it. */
export function clusterOf(view: Pick<ReadView, 'all'>): Cluster | undefined {
  const [cluster] = view.all('cluster');
  return cluster;
}
