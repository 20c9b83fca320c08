// `docker network inspect bridge`: the network of this node that plain containers are on unless they join another.
import { type ContainerView, isUp } from '../../../../worker/plain_container/api.ts';
import { taskMac } from '../../../../worker/network/desired/addressing.ts';
import { LOCAL_NETWORK } from '../../../../worker/network/desired/local_network.ts';
import { writePredefined } from './network.ts';

export const BRIDGE = 'bridge';

/** @param created when the daemon started */
export function writeBridge(views: readonly ContainerView[], created: number): Record<string, unknown> {
  return {
    ...writePredefined(BRIDGE, 'local', created),
    EnableIPv6: true,
    IPAM: {
      Driver: 'default',
      Options: null,
      Config: LOCAL_NETWORK.map(({ subnet, gateway }) => ({ Subnet: subnet, Gateway: gateway })),
    },
    Containers: Object.fromEntries(views.flatMap(entryOf)),
    Options: {
      'com.docker.network.bridge.default_bridge': 'true',
      'com.docker.network.bridge.enable_icc': 'true',
      'com.docker.network.bridge.enable_ip_masquerade': 'true',
      'com.docker.network.bridge.host_binding_ipv4': '0.0.0.0',
    },
  };
}

function entryOf({ record, status }: ContainerView): readonly (readonly [string, unknown])[] {
  const addresses = isUp(status) ? bridgeAddresses(record) : [];
  const [four = '', six = ''] = addresses;
  return four === ''
    ? []
    : [
        [
          record.id,
          {
            Name: record.name,
            EndpointID: record.id,
            MacAddress: taskMac(four.split('/')[0] ?? ''),
            IPv4Address: four,
            IPv6Address: six,
          },
        ],
      ];
}

function bridgeAddresses({ run }: ContainerView['record']): readonly string[] {
  return run?.attachments.find(({ networkId }) => networkId === BRIDGE)?.addresses ?? [];
}
