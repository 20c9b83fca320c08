// This node's tunnels: one to each node with which it shares an overlay, and one more if they share an encrypted one. The other
// node's kernel answers the tests, so its skeind may be busy, stopped or of any release.
import { endsWithin } from '../../../shared/async/time_limit.ts';
import type { Clock } from '../../../shared/clock.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import type { NetworkView, ViewNode } from '../../../shared/model/networks/view.ts';
import { roundTrips, SMALL_ECHO_BYTES } from '../../kernel/sockets/echo.ts';
import type { OverlayIdentity } from '../api.ts';
import { type Finding, HOST_PART } from '../check_report.ts';
import { innerAddress } from '../desired/addressing.ts';
import { overlayMtu, unreachableReason } from '../desired/underlay.ts';
import type { HostSide } from '../host/host_side.ts';
import type { NetworkNamespace } from '../namespace/network_namespace.ts';
import type { NodeNetworks } from '../node_networks.ts';
import { addressCause, encryptedBehindNat, silentTunnel } from './causes.ts';
import type { NarrowPaths } from './narrow_paths.ts';
import { type PathResult, testPath } from './path_size.ts';
import { checkTunnels } from './tunnel_check.ts';
import { type Tunnel, TunnelWatch } from './tunnel_watch.ts';

/** Enough to measure a narrow path, and well within the doctor's wait for a node. */
const REPORT_WAIT_MS = 7_000;

export interface TunnelsDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly host: Pick<HostSide, 'hasRoute' | 'underlay'>;
  readonly networks: Pick<NodeNetworks, 'all' | 'onApplied'>;
  readonly paths: NarrowPaths;
  readonly identity: () => OverlayIdentity | undefined;
}

/** An overlay through which tunnels are tested. */
interface Carrier {
  readonly network: NetworkNamespace;
  readonly view: NetworkView;
  readonly identity: OverlayIdentity;
}

export class Tunnels {
  private readonly dependencies: TunnelsDependencies;
  private watch: TunnelWatch | undefined;
  private unsubscribe: (() => void) | undefined;

  constructor(dependencies: TunnelsDependencies) {
    this.dependencies = dependencies;
  }

  /** @param isCurrent whether the node has a session with the leader */
  start(isCurrent: () => boolean): void {
    const { clock, log, paths, networks } = this.dependencies;
    this.watch = new TunnelWatch({ clock, log, paths, isCurrent, tunnels: () => this.list() });
    this.unsubscribe = networks.onApplied(() => this.watch?.wake());
    this.watch.wake();
  }

  stop(): void {
    this.unsubscribe?.();
    this.watch?.stop();
    this.watch = undefined;
  }

  get faults(): readonly string[] {
    return this.watch?.faults ?? [];
  }

  /** Known before any test, so a join can show it: the node is behind NAT and advertises its inner address. */
  get doubt(): string | undefined {
    const identity = this.dependencies.identity();
    return identity !== undefined && !this.isBehindNat(identity) ? this.ownCause(identity) : undefined;
  }

  /** Tests all tunnels with small packets now, and some with packets of full size. */
  async report(): Promise<readonly Finding[]> {
    const { clock, paths } = this.dependencies;
    const identity = this.dependencies.identity();
    if (identity === undefined) {
      return [];
    }
    const networks = this.dependencies.networks.all();
    const [silent] = await Promise.all([
      checkTunnels(this.dependencies, identity, networks),
      this.watch && endsWithin(clock, REPORT_WAIT_MS, this.watch.testNow()),
    ]);
    const cause = silent.some(({ problems }) => problems.length > 0) ? this.ownCause(identity) : undefined;
    const ofHost = { networkId: HOST_PART, differences: [], problems: [], notes: paths.notes };
    return [
      ...(cause === undefined ? [ofHost, ...silent] : [{ ...ofHost, problems: [cause], isCutOff: true }]),
      ...networks.map(({ networkId, view, carried }) => ({
        networkId,
        differences: [],
        problems:
          view?.encryption !== undefined && this.isBehindNat(identity) ? [encryptedBehindNat(identity)] : [],
        notes: carried.notes,
      })),
    ];
  }

  private isBehindNat({ vtepAddress }: OverlayIdentity): boolean {
    return this.dependencies.host.underlay.find(vtepAddress).place === 'foreign';
  }

  /** One tunnel that answers proves this node's address right. */
  private ownCause(identity: OverlayIdentity): string | undefined {
    if (this.watch?.isAnswered !== false) {
      return undefined;
    }
    const { underlay } = this.dependencies.host;
    const { seenAddress, vtepAddress } = identity;
    return addressCause(
      identity,
      underlay.find(vtepAddress).place,
      seenAddress !== undefined && !underlay.has(seenAddress),
    );
  }

  /** Those with the largest packets come first, and of these the one that lasts. */
  private carriers(): Carrier[] {
    return this.dependencies.networks
      .all()
      .flatMap((network) => {
        const { view, identity } = network.carried;
        return view !== undefined && identity !== undefined && network.isApplied
          ? [{ network, view, identity }]
          : [];
      })
      .sort(
        (one, other) =>
          other.network.carried.tunnel.mtu - one.network.carried.tunnel.mtu ||
          Number(other.view.ingress) - Number(one.view.ingress),
      );
  }

  private list(): ReadonlyMap<string, Tunnel> {
    const tunnels = new Map<string, Tunnel>();
    for (const carrier of this.carriers()) {
      const isEncrypted = carrier.view.encryption !== undefined;
      for (const peer of carrier.view.nodes) {
        const key = isEncrypted ? `${peer.vtepAddress} by ESP` : peer.vtepAddress;
        const hasEnd = !isEncrypted || peer.incarnation !== undefined;
        if (hasEnd && peer.nodeId !== carrier.identity.nodeId && !tunnels.has(key)) {
          tunnels.set(key, {
            test: (knownMtu) => this.test(carrier, peer, knownMtu),
            cause: () => this.causeOf(carrier, peer),
          });
        }
      }
    }
    return tunnels;
  }

  private async test(
    { network, view, identity }: Carrier,
    peer: ViewNode,
    knownMtu: number | undefined,
  ): Promise<PathResult> {
    const { clock, log } = this.dependencies;
    const [source, target] = [innerAddress(identity.overlayIndex), innerAddress(peer.overlayIndex)];
    const passes = async (mtu?: number): Promise<boolean> => {
      const bytes = mtu === undefined ? SMALL_ECHO_BYTES : overlayMtu(view, identity.vtepAddress, mtu);
      return (
        this.watch !== undefined &&
        (await roundTrips(clock, network.path, source, [target], bytes)).has(target)
      );
    };
    try {
      return await testPath(passes, network.carried.uplinkMtu, knownMtu);
    } catch (error) {
      // The network may leave this node during the test.
      log.debug({ networkId: view.networkId, reason: errorMessage(error) }, 'a tunnel was not tested');
      return { kind: 'unsure' };
    }
  }

  private causeOf({ view, identity }: Carrier, peer: ViewNode): string {
    const isEncrypted = view.encryption !== undefined;
    if (isEncrypted && this.isBehindNat(identity)) {
      return encryptedBehindNat(identity);
    }
    return (
      this.ownCause(identity) ??
      unreachableReason(peer, identity, (address) => this.dependencies.host.hasRoute(address)) ??
      silentTunnel(peer, identity, isEncrypted)
    );
  }
}
