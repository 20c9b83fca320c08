// Says in detail what speaks against one node. The filters decide; this file only finds the words. Each sentence continues
// the node's name. Pure.
import { bytesText, counted } from '../../shared/formats/amount_text.ts';
import { memo } from '../../shared/memo.ts';
import {
  type Condition,
  type Constraint,
  conditionOf,
  nodeProperty,
  parseConstraints,
} from '../../shared/model/placement/constraint.ts';
import {
  isNameFree,
  nameKey,
  wantedNames,
  countKind,
  NO_RESOURCES,
  reservationsOf,
} from '../../shared/model/placement/resource_math.ts';
import { processorOf } from '../../shared/model/placement/processor.ts';
import { absence } from '../../shared/task_volumes.ts';
import { beginningOf } from '../../shared/text.ts';
import { missingDrivers } from '../../shared/model/placement/volume_drivers.ts';
import { type Filter, imageProcessor } from './filters.ts';
import type { Demand } from './group.ts';
import type { NodeEntry } from './node_entry.ts';

/** A spec may have thousands of ports or constraints, and a label may be long. Nobody reads more than this for one node. */
const MAX_OBJECTIONS = 12;
const MAX_OBJECTION_LENGTH = 300;

const WORDS: Readonly<Record<Filter['name'], (demand: Demand, entry: NodeEntry) => readonly string[]>> = {
  ready: (_demand, { node }) => [`is ${absence(node)}`],
  resources: shortages,
  'volume-driver': ({ spec }, { node }) =>
    missingDrivers(spec, node).map((driver) => `lacks the volume driver ${driver}`),
  'plugin-volume': () => ['lacks the volume of a plugin'],
  constraints: brokenConstraints,
  platform: ({ spec }, { node }) => {
    const own = node.description?.platform;
    const accepted = (spec.placement?.platforms ?? []).map(
      ({ os, architecture }) => `${os || 'any'}/${architecture || 'any'}`,
    );
    return own === undefined
      ? ['has not reported its platform']
      : [`is ${own.os}/${own.architecture}, but the image is for ${accepted.join(', ')}`];
  },
  processor: ({ spec }, { node }) => [
    `is ${processorOf(node)}, but the image is for ${imageProcessor(spec)}`,
  ],
  'host-port': ({ hostPorts }, entry) =>
    hostPorts
      .filter((port) => entry.isPortTaken(port))
      .map((port) => `has another task on host port ${port}`),
  'port-address': () => ['needs an upgrade for a port on one address'],
  devices: () => ['lacks a device'],
  provider: () => ['does not run the service whose network it joins'],
  paths: () => ['lacks a bound path'],
  'compose-keys': () => ['needs an upgrade for hooks or a shared network'],
  'max-replicas': ({ spec, serviceId }, entry) => [
    `has ${counted(entry.serviceLoad(serviceId), 'replica')} already, and --replicas-max-per-node is ${spec.placement?.maxReplicas}`,
  ],
};

/** Everything that keeps such a task from the node, so that one change can mend it all. Empty when the node suits. */
export function objections(filters: readonly Filter[], demand: Demand, entry: NodeEntry): readonly string[] {
  return filters
    .filter((filter) => !filter.admits(demand, entry))
    .flatMap(({ name }) => WORDS[name](demand, entry))
    .slice(0, MAX_OBJECTIONS)
    .map((text) => beginningOf(text, MAX_OBJECTION_LENGTH));
}

function shortages({ spec }: Demand, { node, used }: NodeEntry): readonly string[] {
  const has = node.description?.resources ?? NO_RESOURCES;
  const asked = reservationsOf(spec);
  const short = (
    what: string,
    needs: number,
    total: number,
    taken: number,
    text: (amount: number) => string,
  ) =>
    needs > 0 && taken + needs > total
      ? [
          `has ${text(Math.max(0, total - taken))} of ${text(total)} ${what} unreserved, and the task reserves ${text(needs)}`,
        ]
      : [];
  return [
    ...short('CPUs', asked.nanoCpus, has.nanoCpus, used.nanoCpus, (nano) => String(nano / 1e9)),
    ...short('memory', asked.memoryBytes, has.memoryBytes, used.memoryBytes, bytesText),
    ...[...new Set(asked.generic.map(({ kind }) => kind))].flatMap((kind) =>
      short(kind, countKind(asked, kind), countKind(has, kind), used.generic.get(kind) ?? 0, String),
    ),
    ...wantedNames(asked)
      .filter((one) => !isNameFree(has, used, one))
      .map((one) => `has no free ${nameKey(one)}`),
  ];
}

/** Parsed once for each list, because a list is checked against every node. Specs never change in place. */
const parsed = memo((list: readonly string[]): readonly { constraint: Constraint; condition: Condition }[] =>
  parseConstraints(list).map((one) => ({ constraint: one, condition: conditionOf(one) })),
);

function brokenConstraints({ spec }: Demand, { node }: NodeEntry): readonly string[] {
  const all = parsed(spec.placement?.constraints ?? []);
  const values = new Map<string, string>();
  return all
    .filter(({ constraint, condition: { property, read, value } }) => {
      const own = values.get(property) ?? read(node);
      values.set(property, own);
      return (own === value) === constraint.negated;
    })
    .slice(0, MAX_OBJECTIONS)
    .map(({ constraint }) => {
      const key = 'label' in constraint ? `${constraint.key}.${constraint.label}` : constraint.key;
      if (constraint.negated) {
        return `is excluded by ${key}!=${constraint.value}`;
      }
      const actual = nodeProperty(key)?.(node) ?? '';
      const isObvious = key === 'node.hostname' || key === 'node.id';
      const detail = isObvious ? '' : actual === '' ? ' (not set there)' : ` (it has ${actual})`;
      return `does not meet ${key}==${constraint.value}${detail}`;
    });
}
