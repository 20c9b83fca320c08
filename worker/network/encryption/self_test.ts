// The self-test of an encrypted network. It sends an echo through the network to every other node, and reads the
// kernel's packet counters of both directions. So it shows that packets arrive, and that they were encrypted.
import type { Clock } from '../../../shared/clock.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import { roundTrips } from '../../kernel/sockets/echo.ts';
import type { XfrmStateReport } from '../../kernel/netlink/xfrm_read.ts';
import type { PeerReport } from '../api.ts';
import { innerAddress } from '../desired/addressing.ts';
import type { Encryption } from './encryption.ts';
import type { EncryptionInput, Node } from './desired_xfrm.ts';

export interface SelfTestDependencies {
  readonly clock: Clock;
  readonly encryption: Pick<Encryption, 'input' | 'states'>;
}

/** Tests all networks whose keys this daemon has, at once. Returns how each reaches its other nodes. */
export async function testNetworks(
  dependencies: SelfTestDependencies,
  networks: readonly {
    readonly networkId: Id;
    readonly view: NetworkView | undefined;
    /** Path of its namespace. */
    readonly path: string;
    readonly isApplied: boolean;
  }[],
): Promise<ReadonlyMap<Id, readonly PeerReport[]>> {
  const reports = networks.flatMap(({ networkId, view, path, isApplied }) =>
    view?.encryption?.keys.length && isApplied
      ? [testPeers(dependencies, view, path).then((peers) => [networkId, peers] as const)]
      : [],
  );
  return new Map(await Promise.all(reports));
}

async function testPeers(
  { clock, encryption }: SelfTestDependencies,
  view: NetworkView,
  path: string,
): Promise<readonly PeerReport[]> {
  const input = encryption.input();
  const others = view.nodes.filter(({ nodeId }) => nodeId !== input?.self.nodeId);
  const before = encryption.states();
  const addressOf = ({ overlayIndex }: { readonly overlayIndex: number }) => innerAddress(overlayIndex);
  const trips =
    input === undefined
      ? new Map<string, number>()
      : await roundTrips(clock, path, addressOf(input.self), others.map(addressOf));
  const after = encryption.states();
  return others.map((peer): PeerReport => {
    const known = input?.peers.find(({ nodeId }) => nodeId === peer.nodeId);
    const sent = carried(after, input, known, 'out') - carried(before, input, known, 'out');
    const received = carried(after, input, known, 'in') - carried(before, input, known, 'in');
    const roundTripMs = trips.get(addressOf(peer));
    const problem = problemOf(known !== undefined, roundTripMs !== undefined, sent, received);
    return {
      nodeId: peer.nodeId,
      address: peer.vtepAddress,
      epoch: known === undefined ? 0 : (input?.sending ?? 0),
      sent,
      received,
      ...(roundTripMs === undefined ? {} : { roundTripMs }),
      ...(problem === undefined ? {} : { problem }),
    };
  });
}

function carried(
  states: readonly XfrmStateReport[],
  input: EncryptionInput | undefined,
  peer: Node | undefined,
  direction: 'in' | 'out',
): number {
  if (input === undefined || peer === undefined) {
    return 0;
  }
  const [from, to] = direction === 'out' ? [input.self, peer] : [peer, input.self];
  return states
    .filter(({ src, dst }) => src === from.address && dst === to.address)
    .reduce((sum, { packets }) => sum + packets, 0);
}

/** What an operator should check; undefined if all is well. */
export function problemOf(
  hasKeys: boolean,
  isAnswered: boolean,
  sent: number,
  received: number,
): string | undefined {
  if (!hasKeys) {
    return 'the node has not said that it can encrypt: see its "skein info" for what its kernel lacks';
  }
  if (isAnswered) {
    return sent > 0 && received > 0 ? undefined : 'answers came, but not through the security associations';
  }
  if (sent === 0) {
    return 'nothing was sent: the kernel found no way to the node';
  }
  return received === 0
    ? 'sent, and nothing came back: is IP protocol 50 (ESP) let through between the nodes?'
    : 'answers came back encrypted and were dropped then: does a firewall refuse UDP to the port after --data-path-port?';
}
