// Finds the address ranges around the nodes, which new subnets should avoid. A task could not reach a node whose address is
// in one of the task's own networks. The nodes' addresses alone say too little, so each node also reports the networks of
// its routes. Example: in 10.0.0.0/16 all nodes may be in 10.0.3.0/24, and the router and name server in 10.0.0.0/24. Pure.
import {
  type Cidr,
  cidrHasIp,
  formatIp,
  type IpAddress,
  parseCidr,
} from '../../shared/model/networks/cidr.ts';
import { addressesOf, type Node } from '../../shared/model/node.ts';

const ADDRESS_BITS = { 4: 32, 6: 128 } as const;
/** Nodes named in an error text. */
const MAX_NAMED = 3;

interface NodeAddress {
  readonly address: IpAddress;
  /** The address as a prefix of its own. */
  readonly prefix: Cidr;
  readonly node: Node;
}

export interface NodeRanges {
  readonly addresses: readonly NodeAddress[];
  /** Networks of the nodes' own routes. */
  readonly networks: readonly Cidr[];
}

export function rangesOf(nodes: Iterable<Node>): NodeRanges {
  const addresses: NodeAddress[] = [];
  // Most nodes report the same ones.
  const networks = new Set<string>();
  for (const node of nodes) {
    for (const address of addressesOf(node)) {
      const { family, value } = address;
      addresses.push({ address, prefix: { family, base: value, length: ADDRESS_BITS[family] }, node });
    }
    for (const cidr of node.description?.networks ?? []) {
      networks.add(cidr);
    }
  }
  return { addresses, networks: [...networks].flatMap((cidr) => parseCidr(cidr) ?? []) };
}

/** Nodes that have their address in one of the pools, for an error text; empty when none has. */
export function nodesWithin(pools: readonly Cidr[], { addresses }: NodeRanges): string {
  const inside = addresses.filter(({ address }) => pools.some((pool) => cidrHasIp(pool, address)));
  const texts = [
    ...new Set(
      inside.map(
        ({ address, node }) => `${formatIp(address)} of node ${node.description?.hostname ?? node.id}`,
      ),
    ),
  ];
  const more = texts.length > MAX_NAMED ? ` and ${texts.length - MAX_NAMED} more` : '';
  return `${texts.slice(0, MAX_NAMED).join(', ')}${more}`;
}
