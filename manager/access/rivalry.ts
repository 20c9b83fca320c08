// What a spec would take from other stacks or from the hosts: domains, ports, names and subnets. Only what it adds counts, so
// a later rival does not close a service. Pure.
import { patternOf, settled } from '../../shared/access/reach/mounts.ts';
import { isOwnName, type Reach, type Scope, stackOf } from '../../shared/access/reach/reach.ts';
import { portReach } from '../../shared/access/reach/service.ts';
import { domainName } from '../../shared/api/domain_label.ts';
import { CONTAINER_NAME_LABEL } from '../../shared/api/stack_labels.ts';
import { hostnameLabels, isLastingHostname } from '../../shared/api/stack_names.ts';
import { providerOf } from '../../shared/container/network_provider.ts';
import { cidrsOverlap, parseCidr } from '../../shared/model/networks/cidr.ts';
import { domainsOf, namedByDomains, rulesOf } from '../../shared/model/networks/domains.ts';
import type { NetworkSpec } from '../../shared/model/networks/network.ts';
import type { Service, ServiceSpec } from '../../shared/model/service.ts';
import { tryResolve } from '../control/reference.ts';
import type { ReadView } from '../store/api.ts';
import { portKey, publishedBy } from '../store/tables/indexes.ts';

interface Change {
  readonly view: ReadView;
  readonly scope: Scope;
  readonly before: ServiceSpec | undefined;
  readonly after: ServiceSpec;
}

export function serviceRivalry(change: Change): readonly Reach[] {
  return [
    ...domainRivalry(change),
    ...portRivalry(change),
    ...containerNameRivalry(change),
    ...aliasRivalry(change),
  ];
}

/** Containers in such a network would no longer reach that network of the host. */
export function subnetRivalry(view: ReadView, { ipam }: NetworkSpec): readonly Reach[] {
  const ofHosts = [...view.all('node')]
    .flatMap(({ description }) => description?.networks ?? [])
    .flatMap((text) => parseCidr(text) ?? []);
  return ipam.configs.flatMap(({ subnet: value = '' }): readonly Reach[] => {
    const subnet = parseCidr(value);
    return subnet !== undefined && ofHosts.some((other) => cidrsOverlap(subnet, other))
      ? [{ text: `has the subnet ${value}, where a host has a network`, kind: 'subnet', value }]
      : [];
  });
}

function othersAmong(services: Iterable<Service>, { isOwn }: Scope): readonly Service[] {
  return [...services].filter(({ spec }) => !isOwn(stackOf(spec)));
}

/** The hosts by what a spec serves: a host with its path, or a host that redirects. */
function servedBy(spec: ServiceSpec | undefined): ReadonlyMap<string, string> {
  return new Map(
    spec === undefined
      ? []
      : [
          ...domainsOf(spec).map((domain) => [domainName(domain), domain.host] as const),
          ...rulesOf(spec).rules.redirectFrom.map((host) => [host, host] as const),
        ],
  );
}

function wildcardsOver(host: string): readonly string[] {
  return Array.from(host.matchAll(/\./g), ({ index }) => `*${host.slice(index)}`);
}

function domainRivalry({ view, scope, before, after }: Change): readonly Reach[] {
  const held = servedBy(before);
  const added = new Set([...servedBy(after)].filter(([name]) => !held.has(name)).map(([, host]) => host));
  if (added.size === 0) {
    return [];
  }
  const taken = new Set(
    othersAmong(view.servicesWithDomains(), scope).flatMap(({ spec }) => namedByDomains(spec).hosts),
  );
  const covering = new Set([...taken].flatMap(wildcardsOver));
  return [...added]
    .filter((host) => covering.has(host) || [host, ...wildcardsOver(host)].some((one) => taken.has(one)))
    .map((value) => ({ text: `shares the domain ${value} with another stack`, kind: 'domain', value }));
}

/** Nobody can share a port of the routing mesh, so no allowance would help there. */
function portRivalry({ view, scope, before, after }: Change): readonly Reach[] {
  const held = new Set(before?.endpoint?.ports.map(portKey));
  return (after.endpoint?.ports ?? [])
    .filter((port) => port.mode === 'host' && port.published !== 0 && !held.has(portKey(port)))
    .filter((port) =>
      othersAmong(view.servicesByPort(port), scope)
        .flatMap(publishedBy)
        .some((other) => other.mode === 'host' && portKey(other) === portKey(port)),
    )
    .map(portReach);
}

function aliasReach(value: string): Reach {
  return { text: `takes the name ${value} where other stacks would find it`, kind: 'alias', value };
}

/** Commands and guests find a container by this name in the whole cluster. */
function containerNameRivalry({ view, scope, before, after }: Change): readonly Reach[] {
  const name = after.labels[CONTAINER_NAME_LABEL];
  if (name === undefined || name === before?.labels[CONTAINER_NAME_LABEL]) {
    return [];
  }
  const isTaken = othersAmong(view.all('service'), scope).some(
    ({ spec }) =>
      spec.labels[CONTAINER_NAME_LABEL] === name ||
      spec.name === name.split('.')[0] ||
      providerOf(spec.task.container.labels)?.name === name,
  );
  const text = `has the container_name ${name}, which another stack has too (better leave that key out)`;
  return isTaken ? [{ ...aliasReach(name), text }] : [];
}

/** The names of a service in one network, in lower case. A hostname may have placeholders. */
function namesIn(spec: ServiceSpec | undefined, isMeant: (target: string) => boolean): readonly string[] {
  const attachment = spec?.task.networks.find(({ target }) => isMeant(target));
  if (spec === undefined || attachment === undefined) {
    return [];
  }
  const { hostname = '' } = spec.task.container;
  const hostnames = isLastingHostname(spec.name, hostname)
    ? Object.values(hostnameLabels(spec.labels))
    : [settled(hostname, spec.name) ?? hostname];
  return [spec.name, ...attachment.aliases, ...hostnames]
    .filter((name) => name !== '')
    .map((name) =>
      name.replace(/\{\{.*?\}\}|[A-Z]/g, (part) => (part.length > 1 ? part : part.toLowerCase())),
    );
}

/** A neighbour asks all its networks for a name. So it could get this service in place of its own `db`, or of a public host. */
function aliasRivalry({ view, scope, before, after }: Change): readonly Reach[] {
  const idOf = (target: string) => tryResolve(view, 'network', target)?.id;
  return after.task.networks.flatMap(({ target }) => {
    const network = tryResolve(view, 'network', target);
    const isMeant = (other: string) => idOf(other) === network?.id;
    const held = new Set(namesIn(before, isMeant));
    const added = namesIn(after, isMeant).filter((name) => !held.has(name));
    if (network === undefined || added.length === 0) {
      return [];
    }
    const neighbours = othersAmong(view.servicesByNetwork(network.id), scope);
    if (neighbours.length === 0 && scope.isOwn(stackOf(network.spec))) {
      return [];
    }
    const seen = new Set(neighbours.flatMap(({ spec }) => spec.task.networks.map((one) => one.target)));
    const taken = [...seen].flatMap((id) =>
      othersAmong(view.servicesByNetwork(id), scope).flatMap(({ spec }) =>
        namesIn(spec, (other) => other === id),
      ),
    );
    return added.flatMap((name): readonly Reach[] => {
      if (settled(name, after.name) === undefined) {
        return [{ text: `has the hostname ${name} in a shared network, which could become any name` }];
      }
      const pattern = patternOf(name);
      const isOfOtherStack = !isOwnName(name, scope) && isOwnName(name, { ...scope, isOwn: () => true });
      const shadows =
        name.replace(/\{\{.*?\}\}/g, '').includes('.') ||
        taken.some((other) => pattern.test(other) || (other.includes('{{') && patternOf(other).test(name)));
      return shadows || (isOfOtherStack && name !== after.name.toLowerCase()) ? [aliasReach(name)] : [];
    });
  });
}
