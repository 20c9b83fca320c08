// Names the cluster that a command is about to change, for plans and questions.
import type { Client } from '../client/client.ts';

export interface ClusterName {
  /** Empty without a context. */
  readonly Context: string;
  readonly Address: string;
}

export async function clusterName(api: Client): Promise<ClusterName> {
  const { endpoint } = api;
  return {
    Context: endpoint.kind === 'context' ? endpoint.name : '',
    Address: (await api.reached()).address,
  };
}

/** One line, or none for a socket of this machine. */
export function clusterLines({ Context, Address }: ClusterName): readonly string[] {
  if (Context !== '') {
    return [`Cluster: ${Context} (${Address})`];
  }
  return Address.startsWith('unix://') ? [] : [`Cluster: ${Address}`];
}
