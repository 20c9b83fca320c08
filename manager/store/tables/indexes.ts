// The index keys of each object, by table. The committed state and the overlays use the same functions, so a
// transaction finds its own writes too.
import { domainName } from '../../../shared/api/domain_label.ts';
import type { ContainerSpec } from '../../../shared/model/container.ts';
import {
  domainsOf,
  hasDomains,
  namedByDomains,
  ruleDataNames,
} from '../../../shared/model/networks/domains.ts';
import { containerSpecOf } from '../../../shared/model/task_spec.ts';
import type { PortConfig } from '../../../shared/model/networks/endpoint.ts';
import { isSettled } from '../../../shared/model/operation.ts';
import { same } from '../../../shared/model/same.ts';
import { type Config, versionsKey } from '../../../shared/model/secret.ts';
import type { Service } from '../../../shared/model/service.ts';
import { slotOf, type Task } from '../../../shared/model/task.ts';
import { foldersAbove, sourceOf } from '../../../shared/task_data.ts';
import type { TableName, Tables } from '../api.ts';
import type { IndexName } from './index_names.ts';

export type KeysOf<T extends TableName> = (object: Tables[T]) => readonly string[];

type TableIndexes = { readonly [T in TableName]: { readonly [I in IndexName]?: KeysOf<T> } };

/** Every service with a domain has this key in the domain index. */
export const ANY_DOMAIN = '*';

/** The name of every operation for which something is left to do. The scheduler asks for these, and most have ended. */
export const UNSETTLED = '.unsettled';

/** The rules of domains know a secret or a config by its name. No id has a slash. */
export function ruleDataKey(name: string): string {
  return `rule/${name}`;
}

/** The key of the port index. */
export function portKey(port: Pick<PortConfig, 'protocol' | 'published'>): string {
  return `${port.protocol}/${port.published}`;
}

/** Ports of the spec and allocated ports. They differ while an update is being allocated. */
export function publishedBy(service: Service): readonly PortConfig[] {
  return [...(service.spec.endpoint?.ports ?? []), ...(service.endpoint?.ports ?? [])].filter(
    (port) => port.published !== 0,
  );
}

const foldedName = ({ spec }: { readonly spec: { readonly name: string } }) => [spec.name.toLowerCase()];

const serviceOfTask = ({ serviceId }: Task) => (serviceId === '' ? [] : [serviceId]);

export const INDEXES: TableIndexes = {
  cluster: { name: (cluster) => [cluster.spec.name] },
  node: {
    name: (node) => (node.description === undefined ? [] : [node.description.hostname]),
    role: ({ role, spec, managerStatus }) =>
      role === 'manager' || spec.desiredRole === 'manager' || managerStatus !== undefined ? ['manager'] : [],
  },
  service: {
    name: (service) => [service.spec.name],
    foldedName,
    port: (service) => publishedBy(service).map(portKey),
    network: networksOfService,
    data: dataOfService,
    domain: ({ spec }) => (hasDomains(spec) ? [ANY_DOMAIN, ...domainsOf(spec).map(domainName)] : []),
    hostname: ({ spec }) => namedByDomains(spec).hosts,
    secret: (service) => [
      ...containersOf(service)
        .flatMap(({ secrets }) => secrets)
        .map((reference) => reference.originalId ?? reference.secretId),
      ...ruleDataNames(service.spec, 'secret').map(ruleDataKey),
    ],
    config: (service) => [
      ...containersOf(service)
        .flatMap(({ configs }) => configs)
        .map((reference) => reference.originalId ?? reference.configId),
      ...ruleDataNames(service.spec, 'config').map(ruleDataKey),
    ],
  },
  task: {
    service: serviceOfTask,
    node: (task) => (task.nodeId === '' ? [] : [task.nodeId]),
    // This index sorts the tasks of a service by slot. A key for each slot would take much memory.
    slot: serviceOfTask,
    desiredState: (task) => [task.desiredState],
    network: (task) => task.networks.map((attachment) => attachment.networkId),
    secret: (task) => containerSpecOf(task).secrets.map((reference) => reference.secretId),
    config: (task) => containerSpecOf(task).configs.map((reference) => reference.configId),
  },
  network: { name: (network) => [network.spec.name], foldedName },
  secret: { name: namesOfData, foldedName },
  config: { name: namesOfData, foldedName },
  volume: {
    name: (volume) => [volume.spec.name],
    node: ({ copy }) => (copy === undefined ? [] : [copy.nodeId]),
    hostname: ({ copy }) => (copy === undefined ? [] : [copy.hostname]),
  },
  certificate: {},
  issuers: {},
  stack: {},
  release: {},
  access: {},
  alerting: {},
  mirror: { name: ({ names, state }) => (state === 'ended' ? [] : names) },
  operation: { name: (operation) => (isSettled(operation) ? [] : [UNSETTLED]) },
};

/** False if the object's place in the index may differ. */
export function keepsKeys<T extends TableName>(
  table: T,
  index: IndexName,
  before: Tables[T],
  after: Tables[T],
): boolean {
  return 'work' in before && 'work' in after
    ? before.work === after.work && taskKeepsKeys(index, before, after)
    : same(keysOf(table, index, before), keysOf(table, index, after));
}

/** Makes no lists of keys, because tasks change often. */
function taskKeepsKeys(index: IndexName, before: Task, after: Task): boolean {
  switch (index) {
    case 'service':
      return before.serviceId === after.serviceId;
    case 'slot':
      return before.serviceId === after.serviceId && slotOf(before) === slotOf(after);
    case 'node':
      return before.nodeId === after.nodeId;
    case 'desiredState':
      return before.desiredState === after.desiredState;
    case 'network':
      return same(before.networks, after.networks);
    case 'secret':
    case 'config':
      return before.spec === after.spec;
    case 'name':
    case 'foldedName':
    case 'port':
    case 'role':
    case 'data':
    case 'hostname':
    case 'domain':
      return true;
  }
}

/** A folder with a slash at its end stands for all that is below it. */
function dataOfService({ spec }: Service): readonly string[] {
  const names = spec.task.container.mounts.flatMap((mount) => sourceOf(mount)?.name ?? []);
  return [...names, ...new Set(names.flatMap(foldersAbove).map((folder) => `${folder}/`))];
}

function containersOf({ spec, hold }: Service): readonly ContainerSpec[] {
  return hold === undefined ? [spec.task.container] : [spec.task.container, hold.spec.task.container];
}

function namesOfData({ spec, versionOf }: Config): readonly string[] {
  return [versionOf === undefined ? spec.name : versionsKey(versionOf.id)];
}

/** The networks that a service wants, and those on which it still has a virtual address. */
function networksOfService(service: Service): readonly string[] {
  const asked = service.spec.task.networks.map((attachment) => attachment.target);
  const held = service.endpoint?.virtualIps.map((virtualIp) => virtualIp.networkId) ?? [];
  return [...asked, ...held];
}

/** The keys of an object in one index; none when the table does not have that index. */
export function keysOf<T extends TableName>(
  table: T,
  index: IndexName,
  object: Tables[T],
): readonly string[] {
  const keys: KeysOf<T> | undefined = INDEXES[table][index];
  return keys === undefined ? [] : keys(object);
}
