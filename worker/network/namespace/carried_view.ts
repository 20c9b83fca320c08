// The part of a network's view that this node can carry out. It leaves IPv6 out if the kernel has none, or if the
// underlay's packets are too small. Measures the underlay; computes no desired state.
import { isEncrypted } from '../../../shared/model/networks/network.ts';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import type { OverlayIdentity } from '../api.ts';
import { LOCAL_NETWORK_ID } from '../desired/local_network.ts';
import type { HostSide } from '../host/host_side.ts';
import { subnets6Of, type TunnelDevice, withoutIpv6 } from '../desired/network_state.ts';
import { IPV6_MTU_MIN, lostIpv6, MTU_OPTION, overlayMtu, underlayProblems } from '../desired/underlay.ts';

/** An uplink is an ordinary Ethernet segment inside the machine. */
const UPLINK_MTU = 1500;

type Underlay = Pick<HostSide, 'kernelHasIpv6' | 'underlay' | 'hasRoute'>;

export class CarriedView {
  private readonly host: Underlay;
  /** As the managers sent it. */
  private told: NetworkView | undefined;
  private carried: NetworkView | undefined;
  private ownIdentity: OverlayIdentity | undefined;
  private overlay = 0;
  private uplink = UPLINK_MTU;
  private device: TunnelDevice = { mtu: 0, isUnbound: false };

  constructor(host: Underlay) {
    this.host = host;
  }

  /** The view to carry out. */
  get view(): NetworkView | undefined {
    return this.carried;
  }

  /** Whether the namespace is set up for IPv6, even if packets are too small for it now. */
  get isDual(): boolean {
    return this.host.kernelHasIpv6 && this.told !== undefined && subnets6Of(this.told).length > 0;
  }

  /** Absent for the node's own network, which has no peers. */
  get identity(): OverlayIdentity | undefined {
    return this.told?.vni === 0 ? undefined : this.ownIdentity;
  }

  /** MTU of the overlay as measured last; 0 before. */
  get mtu(): number {
    return this.overlay;
  }

  /** The same as on the underlay, so that no packet is fragmented between the host and the overlay. */
  get uplinkMtu(): number {
    return this.uplink;
  }

  get tunnel(): TunnelDevice {
    return this.device;
  }

  /** Limits that are no fault, one line each. */
  get notes(): string[] {
    return this.told?.ingress && this.isNarrow ? lostIpv6(this.told, this.overlay) : [];
  }

  /** True if the view is known and, for overlays, this node's place in it. */
  get isComplete(): boolean {
    return this.told !== undefined && (this.told.vni === 0 || this.ownIdentity !== undefined);
  }

  setView(view: NetworkView): void {
    this.told = view;
    this.choose();
  }

  setIdentity(identity: OverlayIdentity): void {
    this.ownIdentity = identity;
  }

  /** Measures the underlay again. Its MTU may have changed, and with it whether IPv6 fits. */
  measure(pathMtu: number): void {
    if (this.told === undefined || !this.isComplete) {
      return;
    }
    const vtep = this.identity?.vtepAddress;
    const wasNarrow = this.isNarrow;
    const { underlay } = this.host;
    const link = vtep === undefined ? undefined : underlay.find(vtep);
    this.uplink = link?.mtu ?? Math.max(IPV6_MTU_MIN, Math.min(UPLINK_MTU, underlay.outwardMtu()));
    if (this.told.networkId === LOCAL_NETWORK_ID) {
      // skeind's `--mtu` may be larger, because the way out need not be the link of the tunnels.
      this.uplink = Math.max(this.uplink, Number(this.told.driverOptions[MTU_OPTION] ?? 0));
    }
    this.device = {
      mtu: overlayMtu(this.told, vtep ?? '', this.uplink),
      // IPsec's policies name the advertised address. From another one, packets would leave in clear text.
      isUnbound: link?.place === 'foreign' && !vtep?.includes(':') && !isEncrypted(this.told.driverOptions),
    };
    this.overlay =
      vtep === undefined ? this.device.mtu : overlayMtu(this.told, vtep, Math.min(this.uplink, pathMtu));
    if (wasNarrow !== this.isNarrow) {
      this.choose();
    }
  }

  /** What keeps the network from working here, one line each. @param around see `HostSide.networksAround` */
  problems(around: readonly string[]): string[] {
    const { told, identity, host, overlay } = this;
    return told === undefined || identity === undefined
      ? []
      : underlayProblems(told, {
          identity,
          mtu: overlay,
          hasRoute: (address) => host.hasRoute(address),
          around,
        });
  }

  private get isNarrow(): boolean {
    return this.overlay > 0 && this.overlay < IPV6_MTU_MIN;
  }

  private choose(): void {
    const hasIpv6 = this.host.kernelHasIpv6 && !this.isNarrow;
    this.carried = this.told === undefined || hasIpv6 ? this.told : withoutIpv6(this.told);
  }
}
