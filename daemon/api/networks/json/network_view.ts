// A network of the cluster as a worker knows it, because Portainer's agent and others look up the network that they
// are on. Workers know neither its labels nor its time of creation, so both are missing.
import { taskContainerId } from '../../../../shared/ids.ts';
import { cidrHasIp, parseCidr, parseIp } from '../../../../shared/model/networks/cidr.ts';
import type { Subnet } from '../../../../shared/model/networks/network.ts';
import type { NetworkView, ViewEndpoint } from '../../../../shared/model/networks/view.ts';
import { taskMac } from '../../../../worker/network/desired/addressing.ts';

/** The form of `GET /networks`, with the tasks of this node. */
export function writeNetworkView(view: NetworkView, nodeId: string): Record<string, unknown> {
  const tasks = view.services.filter(({ name }) => name !== '').flatMap(({ endpoints }) => endpoints);
  return {
    Name: view.name,
    Id: view.networkId,
    Scope: 'swarm',
    Driver: 'overlay',
    EnableIPv4: true,
    EnableIPv6: view.subnets.some(({ subnet }) => subnet.includes(':')),
    IPAM: {
      Driver: 'default',
      Options: null,
      Config: view.subnets.map(({ subnet, gateway }) => ({ Subnet: subnet, Gateway: gateway })),
    },
    Internal: view.internal,
    Ingress: view.ingress,
    ConfigFrom: { Network: '' },
    ConfigOnly: false,
    Containers: Object.fromEntries(
      tasks
        .filter((task) => task.nodeId === nodeId)
        .map((task) => [taskContainerId(task.taskId), writeEndpoint(task, view.subnets)]),
    ),
    Options: {
      ...view.driverOptions,
      'com.docker.network.driver.overlay.vxlanid_list': String(view.vni),
    },
    Labels: {},
  };
}

function writeEndpoint(
  { taskId, taskName, addresses }: ViewEndpoint,
  subnets: readonly Subnet[],
): Record<string, unknown> {
  const [four, six] = [false, true].map((isSix) => addresses.find((one) => one.includes(':') === isSix));
  return {
    Name: taskName,
    EndpointID: taskId,
    MacAddress: four === undefined ? '' : taskMac(four),
    IPv4Address: withPrefix(four, subnets),
    IPv6Address: withPrefix(six, subnets),
  };
}

/** `10.0.1.3/24`, as Docker writes addresses; empty for none. */
function withPrefix(address: string | undefined, subnets: readonly Subnet[]): string {
  const ip = parseIp(address ?? '');
  const subnet = subnets.map((one) => parseCidr(one.subnet)).find((one) => one && ip && cidrHasIp(one, ip));
  return address === undefined || subnet === undefined ? '' : `${address}/${subnet.length}`;
}
