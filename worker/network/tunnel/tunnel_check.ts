// Checks whether the other nodes of overlays answer through their tunnels. A route says nothing of the firewalls on the
// way. Encrypted networks have a test of their own (encryption/self_test.ts), which tells more.
import type { Clock } from '../../../shared/clock.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { NetworkView, ViewNode } from '../../../shared/model/networks/view.ts';
import { roundTrips } from '../../kernel/sockets/echo.ts';
import type { OverlayIdentity } from '../api.ts';
import type { Finding } from '../check_report.ts';
import type { HostSide } from '../host/host_side.ts';
import { innerAddress } from '../desired/addressing.ts';
import { reachablePeers } from '../desired/underlay.ts';
import { silentTunnel } from './causes.ts';

export interface TunnelCheckDependencies {
  readonly clock: Clock;
  readonly host: Pick<HostSide, 'hasRoute'>;
}

/**
 * Asks all nodes of all networks at once, so it takes a second at most. Nodes without a route are reported elsewhere.
 */
export function checkTunnels(
  { clock, host }: TunnelCheckDependencies,
  identity: OverlayIdentity,
  networks: readonly {
    readonly networkId: Id;
    readonly view: NetworkView | undefined;
    /** Path of its namespace. */
    readonly path: string;
    readonly isApplied: boolean;
  }[],
): Promise<readonly Finding[]> {
  const addressOf = ({ overlayIndex }: Pick<ViewNode, 'overlayIndex'>): string => innerAddress(overlayIndex);
  const tests = networks.map(async ({ networkId, view, path, isApplied }): Promise<Finding> => {
    const isTested = isApplied && view !== undefined && view.vni !== 0 && view.encryption === undefined;
    const peers = isTested ? reachablePeers(view, identity) : [];
    const asked = peers.filter(({ vtepAddress }) => host.hasRoute(vtepAddress));
    const trips = await roundTrips(clock, path, addressOf(identity), asked.map(addressOf));
    const silent = asked.filter((node) => !trips.has(addressOf(node)));
    const silentTunnels = silent.map((node) => ({
      nodeId: node.nodeId,
      address: node.vtepAddress,
      port: identity.dataPathPort,
      problem: silentTunnel(node, identity),
    }));
    return {
      networkId,
      differences: [],
      problems: silentTunnels.map(({ problem }) => problem),
      silentTunnels,
    };
  });
  return Promise.all(tests);
}
