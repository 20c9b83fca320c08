// Forgets UDP flows that the kernel still handles by an earlier table. A program may send datagrams from one port
// without a pause. The kernel treats them as one connection and consults the table only for the first packet. Once such
// a flow is forgotten, its next datagram follows the new table. TCP and SCTP do not need this, because the kernel
// forgets their connections when new ones begin.
import {
  type Callee,
  type DatagramFlow,
  calleeKey,
  forgetDatagrams,
} from '../../kernel/netlink/conntrack_udp.ts';
import type { NamespaceRef } from '../../kernel/namespace.ts';
import { subnetTest } from '../desired/addressing.ts';
import type { Backend, DesiredBalance } from '../desired/balance.ts';
import { TRANSFER_RANGE, TRANSFER_RANGE6, type Transfer } from '../desired/transfer.ts';
import type { NftTable } from './nft_table.ts';

const UDP_PORT = /\budp \. (\d+)$/;
const isTransfer = subnetTest([TRANSFER_RANGE, TRANSFER_RANGE6]);

/** UDP ports of a map that lead elsewhere than before, or nowhere any more. All, if the earlier table is unknown. */
function movedPorts(before: NftTable | undefined, now: NftTable, map: string): number[] {
  const [old, present] = [before, now].map((table) => new Map(table?.sets.get(map)?.elements));
  return [...new Set([...(old?.keys() ?? []), ...(present?.keys() ?? [])])]
    .filter((key) => old?.get(key) !== present?.get(key))
    .flatMap((key) => {
      const [, port] = UDP_PORT.exec(key) ?? [];
      return port === undefined ? [] : [Number(port)];
    });
}

/**
 * Forgets stale flows in the host's namespace. Call this after its table was applied.
 * @param before what the kernel held until then, if known
 * @param addresses reads the CIDRs of the host's interfaces; called only if a UDP port leads elsewhere
 */
export async function forgetStaleHostFlows(
  namespace: NamespaceRef,
  before: NftTable | undefined,
  now: NftTable,
  addresses: () => readonly string[],
): Promise<void> {
  const ports = new Set(['ports', 'ports6', 'at', 'at6'].flatMap((map) => movedPorts(before, now, map)));
  if (ports.size === 0) {
    return;
  }
  const own = new Set(addresses().map((cidr) => cidr.split('/')[0]));
  const isOwn = (address: string): boolean =>
    address !== '::1' && (own.has(address) || address.startsWith('127.'));
  const isWrong = ({ address, port, target, isTranslated }: DatagramFlow): boolean => {
    const [family, key] = [address.includes(':') ? '6' : '', `udp . ${port}`];
    const [bound, boundBefore] = [now, before ?? now].map((table) =>
      table.sets.get(`at${family}`)?.elements.get(`${address} . ${key}`),
    );
    const wanted = bound?.split(' ')[0] ?? now.sets.get(`ports${family}`)?.elements.get(key);
    const hasMoved = target !== wanted || bound !== boundBefore;
    // Flows that other programs' rules translated stay.
    return isTranslated ? isTransfer(target) && hasMoved : wanted !== undefined && isOwn(address);
  };
  await forgetDatagrams(
    namespace,
    Array.from(ports, (port) => ({ port })),
    isWrong,
  );
}

/**
 * Forgets stale flows in a network's namespace, where virtual IPs and ports lead somewhere once their first endpoint
 * serves. Uses the desired state, because the table's content depends on the balancer.
 */
export class StaleNetworkFlows {
  private readonly namespace: NamespaceRef;
  /** Virtual IPs and ports with a serving endpoint at the last call, by `calleeKey`. */
  private served: ReadonlySet<string> = new Set();

  constructor(namespace: NamespaceRef) {
    this.namespace = namespace;
  }

  /**
   * Call this after the desired state was applied.
   * @param transfer where published ports arrive; absent on networks without a way in
   * @param isAnew the table did not exist until now, so all flows are stale
   */
  async forget(
    { vips, ports }: DesiredBalance,
    transfer: Transfer | undefined,
    isAnew: boolean,
  ): Promise<void> {
    const entrances = [transfer?.inside, transfer?.six?.inside].filter((address) => address !== undefined);
    const callees: Callee[] = [
      ...vips.filter(({ backends }) => serves(backends)).map(({ address }) => ({ address })),
      ...ports
        .filter(({ protocol }) => protocol === 'udp')
        .flatMap(({ published: port, backends, backends6 }) =>
          entrances
            .filter((address) => serves(address.includes(':') ? backends6 : backends))
            .map((address) => ({ address, port })),
        ),
    ];
    const stale = callees.filter((callee) => isAnew || !this.served.has(calleeKey(callee)));
    if (stale.length > 0) {
      await forgetDatagrams(this.namespace, stale, ({ isTranslated }) => !isTranslated);
    }
    this.served = new Set(callees.map(calleeKey));
  }
}

function serves(backends: readonly Backend[]): boolean {
  return backends.some(({ draining }) => !draining);
}
