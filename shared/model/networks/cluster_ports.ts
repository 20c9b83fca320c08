// The ports by which the nodes of a cluster reach each other. Services must not publish them. Every node redirects a
// published port to tasks, so the nodes would lose each other, and nobody could undo it.
import type { Cluster } from '../cluster.ts';
import type { PortProtocol } from './endpoint.ts';
import type { Node } from '../node.ts';

export interface ClusterPort {
  readonly protocol: PortProtocol;
  readonly port: number;
  /** What uses the port, in an operator's words. */
  readonly use: string;
}

/**
 * The ports in the cluster's settings and in the addresses of its managers. If a manager listens on another port than
 * it advertises, that port is not known here.
 */
export function clusterPorts(clusters: Iterable<Cluster>, nodes: Iterable<Node>): readonly ClusterPort[] {
  const ports: ClusterPort[] = [];
  for (const { dataPathPort } of clusters) {
    ports.push({ protocol: 'udp', port: dataPathPort, use: 'the tunnels of overlay networks' });
    ports.push({ protocol: 'udp', port: dataPathPort + 1, use: 'the tunnels of encrypted networks' });
  }
  for (const { managerStatus } of nodes) {
    if (managerStatus !== undefined) {
      const { address } = managerStatus;
      const port = Number(address.slice(address.lastIndexOf(':') + 1));
      ports.push({ protocol: 'tcp', port, use: `the manager at ${address}` });
    }
  }
  return ports;
}
