// Decides which networks a deploy creates and removes. A network cannot change, and a subnet exists only once. So a network
// of the stack that stands in the way goes first, with the services on it. Pure.
import type { ServiceSpec } from '../../client/types.ts';
import {
  type ClusterState,
  type NetworkSpec,
  networkNames,
  STACK_LABEL,
  type StackSpecs,
  without,
} from '../model.ts';
import { isInSubnet } from '../specs/networks.ts';

const VXLAN_ID_OPTION = 'com.docker.network.driver.overlay.vxlanid_list';

export type PresentNetwork = ClusterState['networks'][number];

export interface NetworkPlan {
  readonly created: readonly NetworkSpec[];
  /** They have the name or a subnet of a created one. */
  readonly displaced: readonly PresentNetwork[];
  readonly problems: readonly string[];
}

export function planNetworks(wanted: StackSpecs, { stack, networks }: ClusterState): NetworkPlan {
  const specs = new Map(wanted.networks.map((spec) => [spec.Name, spec]));
  const used = new Set(wanted.services.flatMap(networkNames));
  const isExternal = ({ Name }: PresentNetwork) => used.has(Name) && !specs.has(Name);
  const shared = networks.filter(({ Scope }) => Scope !== 'local');
  const displaced = new Set<PresentNetwork>();
  const problems = subnetProblems(wanted.networks);
  const displace = (network: PresentNetwork, problem: string) => {
    if (network.Labels?.[STACK_LABEL] === stack && !isExternal(network)) {
      displaced.add(network);
    } else {
      problems.push(problem);
    }
  };
  for (const spec of wanted.networks) {
    const present = networks.find(({ Name }) => Name === spec.Name);
    const [setting] = present === undefined ? [] : changedSettings(spec, present);
    if (present !== undefined && setting === undefined) {
      continue;
    }
    if (present !== undefined) {
      displace(
        present,
        `network ${spec.Name} exists outside this stack, and its setting ${setting} cannot change: mark it as external, or give it another name in the file`,
      );
    }
    for (const other of shared.filter((one) => one !== present && overlap(spec, one))) {
      displace(other, `network ${other.Name} has the subnet of ${spec.Name}: choose another one in the file`);
    }
  }
  const staying = new Set(networks.filter((one) => !displaced.has(one)).map(({ Name }) => Name));
  return {
    created: wanted.networks.filter(({ Name }) => !staying.has(Name)),
    displaced: [...displaced],
    problems,
  };
}

/** The stack's networks that it no longer has or uses. */
export function unusedNetworks(
  after: StackSpecs,
  { stack, networks }: ClusterState,
): readonly PresentNetwork[] {
  const used = new Set([...after.networks.map(({ Name }) => Name), ...after.services.flatMap(networkNames)]);
  return networks.filter(({ Name, Labels }) => Labels?.[STACK_LABEL] === stack && !used.has(Name));
}

/** The specs that make the stack's present networks again. The managers choose the subnet and the VXLAN id anew. */
export function foundNetworks({ stack, networks }: ClusterState): readonly NetworkSpec[] {
  return networks
    .filter(({ Labels }) => Labels?.[STACK_LABEL] === stack)
    .map(
      ({
        Name,
        Driver,
        Internal = false,
        EnableIPv6 = false,
        Attachable = false,
        Labels = null,
        Options,
      }) => ({
        Name,
        Driver,
        Internal,
        EnableIPv6,
        Attachable,
        Labels,
        Options: without(Options ?? {}, VXLAN_ID_OPTION),
      }),
    );
}

/** The first of these networks that the service is on. */
export function networkAmong(
  networks: readonly PresentNetwork[],
  spec: ServiceSpec | undefined,
): string | undefined {
  return spec && networkNames(spec).find((name) => networks.some(({ Name }) => Name === name));
}

/** For the networks that a plain `network create` or Compose has made. */
export function localNetworkProblems(
  services: readonly ServiceSpec[],
  wanted: readonly NetworkSpec[],
  { networks }: ClusterState,
): readonly string[] {
  const used = new Set(services.flatMap(networkNames));
  return networks
    .filter(({ Name, Scope }) => Scope === 'local' && used.has(Name) && !/^(?:host|none|bridge)$/.test(Name))
    .map(({ Name }) => {
      const then = wanted.some((one) => one.Name === Name)
        ? 'The deploy then makes an overlay'
        : `Then make it again with \`${overlayCommand(Name)}\``;
      return `network ${Name} is no overlay, and exists on one node only: stop its containers, and run \`skein network rm ${Name}\`. ${then}`;
    });
}

export function overlayCommand(name: string): string {
  return `skein network create -d overlay --attachable ${name}`;
}

function changedSettings(spec: NetworkSpec, present: NetworkSpec): readonly string[] {
  if (present.Driver === 'bridge' && spec.Driver === 'overlay') {
    return [];
  }
  const differs = {
    driver: spec.Driver !== present.Driver,
    internal: !spec.Internal !== !present.Internal,
    enable_ipv6: !spec.EnableIPv6 !== !present.EnableIPv6,
    driver_opts: Object.entries(spec.Options ?? {}).some(([key, value]) => present.Options?.[key] !== value),
    subnet: subnetsOf(spec).some((subnet) => !subnetsOf(present).some((one) => isSameSubnet(subnet, one))),
  };
  return Object.entries(differs)
    .filter(([, isOther]) => isOther)
    .map(([key]) => key);
}

function subnetProblems(specs: readonly NetworkSpec[]): string[] {
  return specs.flatMap((spec, index) =>
    specs
      .slice(0, index)
      .filter((other) => other.Name !== spec.Name && overlap(spec, other))
      .map(({ Name }) => `the subnets of ${Name} and ${spec.Name} overlap: choose another one in the file`),
  );
}

function subnetsOf({ IPAM }: NetworkSpec): readonly string[] {
  return (IPAM?.Config ?? []).flatMap(({ Subnet }) => Subnet || []);
}

function overlap(one: NetworkSpec, other: NetworkSpec): boolean {
  return subnetsOf(one).some((a) => subnetsOf(other).some((b) => beginsIn(a, b) || beginsIn(b, a)));
}

/** An IPv6 subnet can be written in several ways. */
function isSameSubnet(one: string, other: string): boolean {
  return beginsIn(one, other) && one.split('/')[1] === other.split('/')[1];
}

function beginsIn(subnet: string, other: string): boolean {
  return isInSubnet(subnet.split('/')[0] ?? '', other);
}
