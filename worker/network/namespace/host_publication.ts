// Publishes the ports of one network on the host. The host's side hears of them only when they change.
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import type { HostSide } from '../host/host_side.ts';
import type { DesiredBalance } from '../desired/balance.ts';
import type { HostPort } from '../table/nft_host.ts';

export class HostPublication {
  private readonly host: Pick<HostSide, 'openWay' | 'setPorts' | 'transferOf'>;
  private told = '';

  constructor(host: Pick<HostSide, 'openWay' | 'setPorts' | 'transferOf'>) {
    this.host = host;
  }

  /** Settles when the host's table leads to the network's namespace. An internal network has no ports. */
  async follow({ networkId, internal, subnets, vni }: NetworkView, balance: DesiredBalance): Promise<void> {
    if (internal) {
      return;
    }
    const transfer = this.host.transferOf(networkId);
    const ports = balance.ports.map(
      ({ protocol, published, hostAddresses, hostPort, isMesh }): HostPort => ({
        protocol,
        published,
        to: transfer.inside,
        ...(hostPort !== undefined && { published: hostPort, inner: published }),
        ...(balance.outbound6 !== undefined && { to6: balance.outbound6.source }),
        ...(hostAddresses !== undefined && { at: hostAddresses }),
        ...(isMesh && { isMesh }),
      }),
    );
    const ranges = subnets.map(({ subnet }) => subnet);
    const wanted = JSON.stringify([transfer, ports, ranges]);
    if (wanted !== this.told) {
      await this.host.setPorts(networkId, ports, ranges);
      if (vni === 0) {
        // Only now, because the host's table keeps others from using this way.
        this.host.openWay(networkId, ranges);
      }
      this.told = wanted;
    }
  }
}
