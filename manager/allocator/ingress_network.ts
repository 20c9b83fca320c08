// Creates the network of the routing mesh together with the cluster, as Swarm does at `init`. A user can remove it and
// create another.
import { newId } from '../../shared/ids.ts';
import type { Network } from '../../shared/model/networks/network.ts';
import type { Random } from '../../shared/random.ts';
import type { WriteTransaction } from '../store/api.ts';

const INGRESS_NETWORK_NAME = 'ingress';

/** Part of the transaction that creates the cluster. The allocator gives the network its subnet afterwards. */
export function createIngressNetwork(tx: WriteTransaction, random: Random): Network {
  const network: Network = {
    id: newId(random),
    meta: { version: 0, createdAt: tx.now, updatedAt: tx.now },
    spec: {
      name: INGRESS_NETWORK_NAME,
      labels: {},
      driver: 'overlay',
      driverOptions: {},
      // Callers of either family reach published ports.
      ipv6: true,
      internal: false,
      attachable: false,
      ingress: true,
      ipam: { driver: 'default', options: {}, configs: [] },
    },
    subnets: [],
  };
  tx.create('network', network);
  return network;
}
