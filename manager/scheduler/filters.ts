// The conditions that a node must meet for a task, in Swarm's order. The first that fails is the reason in `service ps`.
import { composeKeysIn } from '../../shared/api/compose_keys.ts';
import { memoWith } from '../../shared/memo.ts';
import { hasFeature } from '../../shared/model/features.ts';
import type { Node, Platform } from '../../shared/model/node.ts';
import { placementAllows, unmetConstraints } from '../../shared/model/placement/placement_allows.ts';
import { canRun, processorName } from '../../shared/model/placement/processor.ts';
import type { TaskSpec } from '../../shared/model/service.ts';
import { foreignDrivers, missingDrivers } from '../../shared/model/placement/volume_drivers.ts';
import { fitsBeside, NO_RESOURCES, reservationsOf } from '../../shared/model/placement/resource_math.ts';
import type { Demand } from './group.ts';
import type { NodeEntry } from './node_entry.ts';

export interface Filter {
  readonly name:
    | 'ready'
    | 'resources'
    | 'volume-driver'
    | 'plugin-volume'
    | 'constraints'
    | 'platform'
    | 'processor'
    | 'host-port'
    | 'port-address'
    | 'devices'
    | 'paths'
    | 'provider'
    | 'compose-keys'
    | 'max-replicas';
  /** False when the filter can refuse no node for this demand. */
  readonly applies: (demand: Demand) => boolean;
  readonly admits: (demand: Demand, entry: NodeEntry) => boolean;
  /** The reason in Swarm's words. @param nodes how many nodes the filter refuses */
  readonly explain: (nodes: number, demand: Demand) => string;
}

export const onNodes = (text: string) => (count: number) =>
  `${text} on ${count} ${count === 1 ? 'node' : 'nodes'}`;

export const FILTERS: readonly Filter[] = [
  {
    name: 'ready',
    applies: () => true,
    admits: (_demand, { node }) => node.status.state === 'ready' && node.spec.availability === 'active',
    explain: (count) => `${count} ${count === 1 ? 'node' : 'nodes'} not available for new tasks`,
  },
  {
    name: 'resources',
    applies: ({ spec }) => {
      const asked = reservationsOf(spec);
      return asked.nanoCpus > 0 || asked.memoryBytes > 0 || asked.generic.length > 0;
    },
    admits: ({ spec }, { node, used }) =>
      fitsBeside(node.description?.resources ?? NO_RESOURCES, used, reservationsOf(spec)),
    explain: onNodes('insufficient resources'),
  },
  {
    name: 'volume-driver',
    applies: ({ spec }) => foreignDrivers(spec).length > 0,
    admits: ({ spec }, { node }) => missingDrivers(spec, node).length === 0,
    explain: (count, { spec }) =>
      onNodes(`volume driver ${foreignDrivers(spec).join(', ')} is not installed`)(count),
  },
  {
    name: 'constraints',
    applies: ({ spec }) => (spec.placement?.constraints.length ?? 0) > 0,
    admits: ({ spec }, { node }) => placementAllows(spec.placement, node),
    explain: onNodes('scheduling constraints not satisfied'),
  },
  {
    name: 'platform',
    applies: ({ spec }) => (spec.placement?.platforms.length ?? 0) > 0,
    admits: ({ spec }, { node }) => {
      const platform = node.description?.platform;
      return platform !== undefined && accepts(spec.placement?.platforms ?? [], platform);
    },
    explain: onNodes('unsupported platform'),
  },
  {
    name: 'processor',
    applies: ({ spec }) => spec.container.imagePin !== undefined,
    admits: ({ spec }, { node }) => canRun(node, spec.container.imagePin),
    explain: (count, { spec }) =>
      `${onNodes('unsupported platform')(count)}: the image is for ${imageProcessor(spec)}`,
  },
  {
    name: 'host-port',
    applies: ({ hostPorts }) => hostPorts.length > 0,
    admits: ({ hostPorts }, entry) => !entry.holdsAny(hostPorts),
    explain: onNodes('host-mode port already in use'),
  },
  {
    name: 'port-address',
    applies: ({ hasBoundPort }) => hasBoundPort,
    admits: (_demand, { node }) => hasFeature(node, 'stacks'),
    explain: onNodes('skein is too old for a port on one address'),
  },
  {
    name: 'compose-keys',
    applies: ({ spec }) => composeKeysIn(spec.container.labels).length > 0,
    admits: (_demand, { node }) => hasFeature(node, 'compose-keys'),
    explain: onNodes('skein is too old for hooks or a shared network'),
  },
  {
    name: 'max-replicas',
    applies: ({ spec }) => (spec.placement?.maxReplicas ?? 0) > 0,
    admits: ({ spec, serviceId }, entry) => entry.serviceLoad(serviceId) < (spec.placement?.maxReplicas ?? 0),
    explain: () => 'max replicas per node limit exceed',
  },
];

/** The filters that can refuse a node for this demand. Most tasks need only the first. */
export function filtersFor(demand: Demand): readonly Filter[] {
  return FILTERS.filter((filter) => filter.applies(demand));
}

/** The first filter that refuses the node, undefined when it suits. */
export function refusal(filters: readonly Filter[], demand: Demand, entry: NodeEntry): Filter | undefined {
  for (const filter of filters) {
    if (!filter.admits(demand, entry)) {
      return filter;
    }
  }
  return undefined;
}

export const NO_NODE = 'no suitable node';

/** `no suitable node (…)`: each reason with its number of nodes, most frequent first. Undefined if a node suits. */
export function explain(
  filters: readonly Filter[],
  demand: Demand,
  entries: Iterable<NodeEntry>,
): string | undefined {
  const counts = new Map<Filter, number>();
  const excluded: Node[] = [];
  for (const entry of entries) {
    const filter = refusal(filters, demand, entry);
    if (filter === undefined) {
      return undefined;
    }
    counts.set(filter, (counts.get(filter) ?? 0) + 1);
    if (filter.name === 'constraints') {
      excluded.push(entry.node);
    }
  }
  const reasons = [...counts]
    .sort((a, b) => b[1] - a[1])
    .map(([filter, count]) => filter.explain(count, demand));
  return reasons.length === 0 ? NO_NODE : `${NO_NODE} (${reasons.join('; ')})${needs(demand.spec, excluded)}`;
}

const MAX_NAMED_CONSTRAINTS = 3;
/** Characters. Every waiting task stores the text. */
const MAX_NEEDS_LENGTH = 200;

/** Names the constraints that keep the task off these nodes. It follows Swarm's text, which programs may look for. */
function needs({ placement }: TaskSpec, nodes: readonly Node[]): string {
  if (placement === undefined || nodes.length === 0) {
    return '';
  }
  const unmet = unmetConstraints(placement, nodes);
  const all = unmet.length > 0 ? unmet : placement.constraints;
  const text = all.slice(0, MAX_NAMED_CONSTRAINTS).join(' and ');
  const isCut = all.length > MAX_NAMED_CONSTRAINTS || text.length > MAX_NEEDS_LENGTH;
  return `: needs ${text.slice(0, MAX_NEEDS_LENGTH)}${isCut ? ' …' : ''}`;
}

/** The last answer for each list. Specs never change in place, and most nodes have the same platform. */
const accepts = memoWith(
  (accepted: readonly Platform[], actual: Platform) => accepted.some((one) => platformMatches(one, actual)),
  (one, other) => one.os === other.os && one.architecture === other.architecture,
);

function platformMatches(wanted: Platform, actual: Platform): boolean {
  const sameOs = wanted.os === '' || wanted.os.toLowerCase() === actual.os.toLowerCase();
  const sameArchitecture =
    wanted.architecture === '' || processorName(wanted.architecture) === processorName(actual.architecture);
  return sameOs && sameArchitecture;
}

export function imageProcessor({ container }: TaskSpec): string {
  return processorName(container.imagePin?.architecture ?? '');
}
