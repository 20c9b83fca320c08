// Checks a service spec against the cluster: its name and ports must be free, and its networks, secrets and configs must
// exist. It replaces network names by ids, and writes nothing.
import { isBound } from '../../../shared/api/port_address.ts';
import { clusterPorts } from '../../../shared/model/networks/cluster_ports.ts';
import type { NetworkAttachmentConfig } from '../../../shared/model/networks/endpoint.ts';
import { upgradeProblem } from '../../../shared/model/features.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import type { ReadView } from '../../store/api.ts';
import { portKey, publishedBy } from '../../store/tables/indexes.ts';
import { invalid, nameTaken } from '../errors.ts';
import { resolve } from '../reference.ts';

/** Networks that every node has. A service uses them by these names. */
const NODE_LOCAL_NETWORKS: readonly string[] = ['host', 'none'];

export function checkServiceName(view: ReadView, name: string): void {
  const [other] = view.byFoldedName('service', name);
  if (other !== undefined) {
    throw nameTaken(`name conflicts with an existing object: service ${other.spec.name} already exists`);
  }
}

/**
 * An ingress port must be unique in the cluster. Several services may publish the same port in host mode, because the
 * scheduler puts them on different nodes.
 */
export function checkPorts(view: ReadView, spec: ServiceSpec, serviceId: Id): void {
  const wanted = (spec.endpoint?.ports ?? []).filter((port) => port.published !== 0);
  const byKey = new Map(wanted.map((port) => [portKey(port), port]));
  for (const other of new Set(wanted.flatMap((port) => view.servicesByPort(port)))) {
    if (other.id === serviceId) {
      continue;
    }
    for (const taken of publishedBy(other)) {
      const port = byKey.get(portKey(taken));
      if (port === undefined || (port.mode === 'host' && taken.mode === 'host')) {
        continue;
      }
      const how = taken.mode === 'ingress' ? 'as an ingress port' : 'as a host-published port';
      throw invalid(
        `port '${port.published}' is already in use by service '${other.spec.name}' (${other.id}) ${how}`,
      );
    }
  }
}

/**
 * Refuses ports that the cluster itself uses, in host mode too, because a task may run on any node. If the service has
 * published the port before, it may keep it: a manager may have begun to listen there later.
 */
export function checkClusterPorts(view: ReadView, spec: ServiceSpec, serviceId: Id): void {
  const before = view.get('service', serviceId)?.spec.endpoint?.ports ?? [];
  const published = new Set(before.map(portKey));
  const wanted = new Set((spec.endpoint?.ports ?? []).map(portKey).filter((port) => !published.has(port)));
  if (wanted.size === 0) {
    return;
  }
  for (const { protocol, port, use } of clusterPorts(view.all('cluster'), view.managers())) {
    if (wanted.has(portKey({ protocol, published: port }))) {
      throw invalid(
        `port ${port}/${protocol} cannot be published: ${use} would be cut off. Leave it out or choose another`,
      );
    }
  }
}

/** Replaces the names of networks by ids, except the predefined ones. @throws SkeinError when a network does not exist */
export function resolveNetworks(view: ReadView, spec: ServiceSpec): ServiceSpec {
  const networks = spec.task.networks.map((attachment) => resolveAttachment(view, attachment));
  const targets = networks.map((attachment) => attachment.target);
  const twice = targets.findIndex((target, position) => targets.indexOf(target) !== position);
  if (twice !== -1) {
    throw invalid(`network ${spec.task.networks[twice]?.target ?? ''} is given twice`);
  }
  const local = targets.find((target) => NODE_LOCAL_NETWORKS.includes(target));
  if (local !== undefined && targets.length > 1) {
    throw invalid(`network ${local} cannot be combined with other networks`);
  }
  if (local !== undefined && (spec.endpoint?.ports ?? []).some(({ mode }) => mode === 'ingress')) {
    throw invalid(
      `the routing mesh does not reach tasks on network ${local}: publish no ports (on host, what a task listens on is open ` +
        'on its node), or choose an overlay network',
    );
  }
  if (local === 'host' && spec.endpoint?.ports.some(isBound)) {
    throw invalid(
      'on network host, a port cannot be kept to an address: let the program listen on that address',
    );
  }
  return networks.length === 0 ? spec : { ...spec, task: { ...spec.task, networks } };
}

function resolveAttachment(view: ReadView, attachment: NetworkAttachmentConfig): NetworkAttachmentConfig {
  const { target } = attachment;
  if (NODE_LOCAL_NETWORKS.includes(target)) {
    return attachment;
  }
  if (target === 'bridge') {
    const problem = upgradeProblem(view.all('node'), 'local-networks', 'a service on network bridge');
    if (problem !== undefined && view.servicesByNetwork(target).length === 0) {
      throw invalid(problem);
    }
    return attachment;
  }
  const network = resolve(view, 'network', target);
  if (network.spec.ingress) {
    throw invalid(`service cannot be explicitly attached to the ingress network "${network.spec.name}"`);
  }
  return { ...attachment, target: network.id };
}

export function checkSecrets(view: ReadView, spec: ServiceSpec): void {
  const missing = spec.task.container.secrets.filter(
    ({ secretId }) => view.get('secret', secretId) === undefined,
  );
  throwMissing(
    'secret',
    missing.map(({ secretName }) => secretName),
  );
}

export function checkConfigs(view: ReadView, spec: ServiceSpec): void {
  const missing = spec.task.container.configs.filter(
    ({ configId }) => view.get('config', configId) === undefined,
  );
  throwMissing(
    'config',
    missing.map(({ configName }) => configName),
  );
}

function throwMissing(noun: string, names: readonly string[]): void {
  if (names.length > 0) {
    throw invalid(`${noun}${names.length > 1 ? 's' : ''} not found: ${names.join(', ')}`);
  }
}
