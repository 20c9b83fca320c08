// Networks that users define on this node, in the Engine API's JSON.
import { isId, taskContainerId } from '../../../../shared/ids.ts';
import { hostOf } from '../../../../shared/model/networks/cidr.ts';
import { LOCAL_DRIVERS, type NetworkSpec } from '../../../../shared/model/networks/network.ts';
import { taskMac } from '../../../../worker/network/desired/addressing.ts';
import type { ConfigUse, NetworkMember, UserNetwork } from '../../../../worker/user_network/api.ts';
import { unservedOption } from '../../../../worker/user_network/options.ts';
import { notImplemented } from '../../errors.ts';
import { type Fields, mapOrNothing, timestamp } from '../../fields.ts';
import { writeIpamConfigs } from './network.ts';

/** The settings of one network for others: `ConfigOnly` and `ConfigFrom`. */
export function readConfigUse(json: Fields): ConfigUse {
  const configFrom = json.section('ConfigFrom').string('Network');
  return {
    ...(json.boolean('ConfigOnly') && { configOnly: true }),
    ...(configFrom !== '' && { configFrom }),
  };
}

/** @throws SkeinError `not-implemented` for what a network of one node cannot do, `bad-network` */
export function refuseUnservedNetwork(spec: NetworkSpec): void {
  if (!LOCAL_DRIVERS.includes(spec.driver)) {
    throw notImplemented(
      `networks with driver '${spec.driver}': take bridge for this node alone, or overlay for the whole swarm`,
    );
  }
  if (spec.ingress) {
    throw notImplemented('an ingress network of one node: take the driver overlay');
  }
  if (spec.ipam.driver !== 'default') {
    throw notImplemented(`IPAM driver '${spec.ipam.driver}'`);
  }
  const option = spec.configFrom === undefined ? unservedOption(spec) : undefined;
  if (option !== undefined) {
    throw notImplemented(`network option ${option}`);
  }
}

/** @param members the containers that run on it; the list of all networks leaves them out */
export function writeUserNetwork(
  { id, createdAt, spec, subnets, configOnly, configFrom = '' }: UserNetwork,
  members: readonly NetworkMember[] = [],
): Record<string, unknown> {
  return {
    Name: spec.name,
    Id: id,
    Created: timestamp(createdAt),
    Scope: isId(id) ? 'swarm' : 'local',
    Driver: spec.driver,
    EnableIPv4: true,
    EnableIPv6: spec.ipv6,
    IPAM: {
      Driver: spec.ipam.driver,
      Options: mapOrNothing(spec.ipam.options) ?? null,
      Config: writeIpamConfigs(spec, configOnly === true ? spec.ipam.configs : subnets),
    },
    Internal: spec.internal,
    Attachable: spec.attachable,
    Ingress: false,
    ConfigFrom: { Network: configFrom },
    ConfigOnly: configOnly === true,
    Containers: Object.fromEntries(
      members.map((member) => [shownId(member.containerId), writeMember(member)]),
    ),
    Options: spec.driverOptions,
    Labels: spec.labels,
  };
}

function shownId(id: string): string {
  return isId(id) ? taskContainerId(id) : id;
}

function writeMember({ containerId, containerName, addresses }: NetworkMember): Record<string, unknown> {
  const [four = '', six = ''] = [false, true].map((isSix) =>
    addresses.find((address) => address.includes(':') === isSix),
  );
  return {
    Name: containerName,
    EndpointID: containerId,
    MacAddress: taskMac(hostOf(four)),
    IPv4Address: four,
    IPv6Address: six,
  };
}
