// Reads from the store which domains lead to which replicas, and which nodes serve them.
import { type Domain, domainName } from '../../shared/api/domain_label.ts';
import { entryConstraints } from '../../shared/api/https_labels.ts';
import { memo } from '../../shared/memo.ts';
import { hasFeature } from '../../shared/model/features.ts';
import type { Id, Labels } from '../../shared/model/meta.ts';
import { hostOf } from '../../shared/model/networks/cidr.ts';
import type { Redirect } from '../../shared/model/networks/domain_rules.ts';
import { domainsOf, portsOfTask, rulesOf } from '../../shared/model/networks/domains.ts';
import type { RouteReplica } from '../../shared/model/networks/entry.ts';
import { isEncrypted } from '../../shared/model/networks/network.ts';
import { isUp, type Node } from '../../shared/model/node.ts';
import { parseConstraints } from '../../shared/model/placement/constraint.ts';
import { placementAllows } from '../../shared/model/placement/placement_allows.ts';
import type { Placement, Service } from '../../shared/model/service.ts';
import { type ContainerTask, isContainerTask, isServing, type Task } from '../../shared/model/task.ts';
import type { ReadView } from './api.ts';
import { clusterOf } from './the_cluster.ts';

export interface Route extends Domain {
  readonly service: Service;
  /** Those that get requests. */
  readonly replicas: readonly RouteReplica[];
  /** A task runs and gets no requests, because neither the label nor the image names its one port. */
  readonly lacksPort: boolean;
}

export function routesOf(view: ReadView, service: Service): readonly Route[] {
  return routesToTasks(view, service, view.tasksByService(service.id).filter(isContainerTask)).filter(
    (route) => !rivalsFor(view, route, service.id).some((other) => isOlder(other, service)),
  );
}

/** Whoever else names the domains. */
export function routesToTasks(
  view: ReadView,
  service: Service,
  tasks: readonly ContainerTask[],
): readonly Route[] {
  const serving = tasks.flatMap((task) => {
    const isWanted = task.desiredState === 'running' && isServing(task);
    const way = isWanted && isUp(view.get('node', task.nodeId)) ? wayTo(view, task) : undefined;
    return way ? [{ taskId: task.id, address: way.address, ports: portsOfTask(service, task) }] : [];
  });
  return domainsOf(service.spec).map((domain, at) => {
    const replicas = serving
      .map(({ taskId, address, ports }) => ({ taskId, address, port: ports[at] ?? 0 }))
      .filter(({ port }) => port !== 0);
    return { ...domain, service, replicas, lacksPort: replicas.length < serving.length };
  });
}

/** Other services that name the domain. The managers refuse them, but an automatic rollback may bring one back. */
export function rivalsFor(view: ReadView, domain: Domain, serviceId: Id): readonly Service[] {
  return view.servicesByDomain(domainName(domain)).filter(({ id }) => id !== serviceId);
}

export function redirectersOf(view: ReadView, host: string): readonly Service[] {
  return view
    .servicesByHost(host)
    .filter(({ spec }) => redirectedHosts(rulesOf(spec).rules.redirectFrom).has(host));
}

const redirectedHosts = memo((hosts: readonly string[]) => new Set(hosts));

/** If an automatic rollback has brought back a conflict, a domain wins over a redirect, and then the older service. */
export function redirectsOf(view: ReadView, service: Service): readonly Redirect[] {
  const to = domainsOf(service.spec)[0]?.host;
  return rulesOf(service.spec).rules.redirectFrom.flatMap((host) => {
    const redirecters = redirectersOf(view, host);
    const isOwn =
      redirecters.length === view.servicesByHost(host).length &&
      !redirecters.some((other) => isOlder(other, service));
    return to !== undefined && isOwn ? { host, to } : [];
  });
}

function isOlder(one: Service, other: Service): boolean {
  return one.meta.createdAt === other.meta.createdAt
    ? one.id < other.id
    : one.meta.createdAt < other.meta.createdAt;
}

/** The overlay by which proxies reach the task: an encrypted one if it has any, else its first. */
export function wayTo(
  view: ReadView,
  task: Task,
): { readonly networkId: Id; readonly address: string } | undefined {
  const all = task.networks.flatMap(({ networkId, addresses }) => {
    const spec = view.get('network', networkId)?.spec;
    const cidr = addresses.find((address) => !address.includes(':'));
    return spec && cidr ? [{ networkId, address: hostOf(cidr), spec }] : [];
  });
  const encrypted = all.filter(({ spec }) => isEncrypted(spec.driverOptions));
  const allowed = encrypted.length > 0 ? encrypted : all;
  const node = view.get('node', task.nodeId);
  if (node !== undefined && hasFeature(node, 'domains')) {
    return allowed[0];
  }
  // A node of an earlier release does not translate the proxy's address, so the task answers by its default route.
  const byDefault = all.find(({ spec }) => spec.ingress) ?? all.find(({ spec }) => !spec.internal);
  return allowed.find((one) => one === byDefault);
}

/** Undefined for an unreadable label, which an earlier release may have stored. No node gets the keys then. */
const entryPlacement = memo((labels: Labels): Placement | undefined => {
  try {
    const constraints = entryConstraints(labels);
    parseConstraints(constraints);
    return { constraints, preferences: [], maxReplicas: 0, platforms: [] };
  } catch {
    return undefined;
  }
});

/** True if the node serves the domains whenever it is up and there are any. */
export function isEntryNode(view: ReadView, node: Node): boolean {
  const cluster = clusterOf(view);
  const placement = cluster && entryPlacement(cluster.spec.labels);
  return placement !== undefined && hasFeature(node, 'domains') && placementAllows(placement, node);
}

export function entryNodes(view: ReadView): readonly Node[] {
  return [...view.all('node')].filter((node) => isEntryNode(view, node));
}

/** False while a manager would drop what nodes report for domains. One that is just joining does not count. */
export function managersKnowDomains(view: ReadView): boolean {
  return view.managers().every((node) => node.description === undefined || hasFeature(node, 'domains'));
}
