// Compares a stored spec with a wanted one. It shows values only of fields that cannot hold a password, because a variable
// may stand anywhere in a compose file. Pure.
import { isDeepStrictEqual } from 'node:util';
import { DOMAIN_LABEL, formatDomain } from '../../../shared/api/domain_label.ts';
import { readRules } from '../../../shared/api/domain_rule_labels.ts';
import { RULE_PREFIX } from '../../../shared/api/domain_rule_names.ts';
import { shownRules } from '../../../shared/api/domain_rule_text.ts';
import { addressesOf } from '../../../shared/api/port_address.ts';
import {
  archiveTarget,
  FILES_IMAGE_LABEL,
  FILES_REMOVE_LABEL,
  PROJECT_PATH_LABEL,
} from '../../../shared/api/shipped_files.ts';
import { RECIPE_LABEL, STOPPED_LABEL } from '../../../shared/api/stack_labels.ts';
import { IMAGE_PATHS_LABEL } from '../../../shared/api/stack_names.ts';
import type { Port, ServiceSpec } from '../../client/types.ts';
import { rulesOf } from '../../service/spec/domain_rules.ts';
import { domainsOf } from '../../service/spec/domains.ts';
import { specDifference } from '../../service/spec/spec_difference.ts';
import { IMAGE_ID_LABEL, IMAGE_LABEL, isStopped, mountsOf, volumeLabels, without } from '../model.ts';

/** The daemon or the last step of a deploy fills these in, or they mean nothing to a task that runs. */
const FILLED_IN = new Set([
  'SecretID',
  'ConfigID',
  'Runtime',
  'Isolation',
  'ForceUpdate',
  'Platforms',
  'CreateMountpoint',
]);
const FILLED_IN_LABELS = new Set([FILES_IMAGE_LABEL, FILES_REMOVE_LABEL]);
/** Their keys and values are the user's, so an empty one counts. */
const MAPS = new Set(['Labels', 'Sysctls', 'Options', 'DriverOpts']);
const ZERO_COUNTS = new Set(['StopGracePeriod', 'Init', 'Replicas', 'SwapBytes', 'MemorySwappiness']);
const UNORDERED = new Set([
  'Env',
  'Mounts',
  'Secrets',
  'Configs',
  'Ports',
  'Domains',
  'Ulimits',
  'Hosts',
  'Aliases',
  'CapabilityAdd',
  'CapabilityDrop',
]);
const SHOWN = new Set(['Resources', 'RestartPolicy', 'UpdateConfig', 'RollbackConfig', 'StopGracePeriod']);

/** Equal for two values that mean the same. Undefined for one that means nothing. */
function essence(value: unknown, key = ''): unknown {
  if (Array.isArray(value)) {
    const items = value.map((item) => JSON.stringify(essence(item)) ?? '');
    return items.length === 0 ? undefined : UNORDERED.has(key) ? items.sort() : items;
  }
  if (typeof value !== 'object' || value === null) {
    return value || (ZERO_COUNTS.has(key) ? value : undefined);
  }
  const entries = Object.entries(value)
    .filter(([name]) => (MAPS.has(key) ? !FILLED_IN_LABELS.has(name) : !FILLED_IN.has(name)))
    .map(([name, inner]) => [name, MAPS.has(key) ? inner : essence(inner, name)] as const)
    .filter(([, inner]) => inner !== undefined)
    .sort(([a], [b]) => (a < b ? -1 : 1));
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

export function isEquivalent(one: unknown, other: unknown, key = ''): boolean {
  return isDeepStrictEqual(essence(one, key), essence(other, key));
}

export function modeOf({ Mode = {} }: ServiceSpec): string {
  return Object.keys(Mode)[0] ?? 'Replicated';
}

export function portText({ Name, PublishedPort, TargetPort, Protocol }: Port): string {
  return `${addressesOf(Name)?.join(',') ?? '*'}:${PublishedPort || 'any'}->${TargetPort}/${Protocol}`;
}

export function imageText({ Labels, TaskTemplate }: ServiceSpec): string {
  const [name, digest = Labels?.[IMAGE_ID_LABEL]] = TaskTemplate.ContainerSpec.Image.split('@');
  return `${name}${digest === undefined ? '' : ` (${digest.slice(7, 19)})`}`;
}

/** One text for each field that differs. It begins with the field's name. */
export function differences(before: ServiceSpec, after: ServiceSpec): readonly string[] {
  const [old, next] = [fieldsOf(before), fieldsOf(after)];
  return Object.keys({ ...old, ...next })
    .filter((field) => !isEquivalent(old[field], next[field], field))
    .flatMap((field) => {
      const [had, has] = [entriesOf(before, field), entriesOf(after, field)];
      if (had !== undefined && has !== undefined) {
        return [field, changedKeys(had, has)].filter(Boolean).join(': ');
      }
      if (['Image', 'Mode', 'Replicas', 'State'].includes(field)) {
        return `${field}: ${old[field] ?? 'none'} -> ${next[field] ?? 'none'}`;
      }
      return SHOWN.has(field) && old[field] && next[field]
        ? specDifference(essence(old[field], field), essence(next[field], field), `.${field}`).map(
            (line) => line.slice(2) + (line.startsWith('-') ? ' -> none' : ''),
          )
        : field;
    });
}

function fieldsOf(spec: ServiceSpec): Readonly<Record<string, unknown>> {
  const { ContainerSpec, ...task } = spec.TaskTemplate;
  const fields = {
    ...ContainerSpec,
    ...task,
    Image: imageText(spec),
    Mode: modeOf(spec),
    State: isStopped(spec) ? 'stopped' : 'started',
    Replicas: spec.Mode?.Replicated?.Replicas,
    Job: spec.Mode?.ReplicatedJob,
    Ports: spec.EndpointSpec?.Ports,
    Domains: domainsOf(spec),
    DomainRules: { Labels: shownRules(rulesOf(spec).rules) },
    EndpointMode: spec.EndpointSpec?.Mode ?? 'vip',
    UpdateConfig: spec.UpdateConfig,
    RollbackConfig: spec.RollbackConfig,
    ServiceLabels: { Labels: ownLabels(spec) },
  };
  return Object.fromEntries(Object.entries(fields).filter(([field]) => !FILLED_IN.has(field)));
}

function ownLabels({ Labels }: ServiceSpec) {
  const rules = Object.keys(shownRules(readRules(Labels ?? {}).rules)).map((name) => RULE_PREFIX + name);
  return [
    IMAGE_LABEL,
    IMAGE_ID_LABEL,
    IMAGE_PATHS_LABEL,
    RECIPE_LABEL,
    DOMAIN_LABEL,
    STOPPED_LABEL,
    ...rules,
  ].reduce(without, Labels ?? {});
}

/** Of a field whose entries have names that may be shown. */
function entriesOf(spec: ServiceSpec, field: string): ReadonlyMap<string, unknown> | undefined {
  const { ContainerSpec: container, Networks } = spec.TaskTemplate;
  const by = <T>(items: readonly T[] | undefined, nameOf: (item: T) => string | undefined) =>
    new Map(items?.map((item) => [nameOf(item) ?? '', item]));
  switch (field) {
    case 'Env':
      return by(container.Env, (line) => line.split('=', 1)[0]);
    case 'Labels':
      return new Map(Object.entries(container.Labels ?? {}));
    case 'ServiceLabels':
      return new Map(Object.entries(ownLabels(spec)));
    case 'Mounts':
      return by(mountsOf(spec), (mount) =>
        [volumeLabels(mount)[PROJECT_PATH_LABEL] ?? mount.Source, mount.Target].filter(Boolean).join(':'),
      );
    case 'Secrets':
    case 'Configs':
      return by(container[field], ({ File }) =>
        File?.Name.startsWith(archiveTarget('')) ? 'shipped files' : File?.Name,
      );
    case 'Networks':
      return by(Networks, ({ Target }) => Target);
    case 'Ports':
      return by(spec.EndpointSpec?.Ports, portText);
    case 'Domains':
      return by(domainsOf(spec), formatDomain);
    case 'DomainRules':
      return new Map(Object.entries(shownRules(rulesOf(spec).rules)));
    default:
      return undefined;
  }
}

/** `+` is new, `-` goes, `~` changes. */
function changedKeys(had: ReadonlyMap<string, unknown>, has: ReadonlyMap<string, unknown>): string {
  return [
    ...[...had.keys()].filter((key) => !has.has(key)).map((key) => `-${key}`),
    ...[...has].flatMap(([key, value]) =>
      had.has(key) ? (isEquivalent(had.get(key), value) ? [] : `~${key}`) : `+${key}`,
    ),
  ].join(', ');
}
