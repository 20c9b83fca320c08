// Lists the domains of the store for people. Every field is named here, so that no key leaves the manager. Pure.
import { domainName } from '../../../shared/api/domain_label.ts';
import {
  type DomainFault,
  type DomainList,
  type EntryNode,
  type ListedDomain,
  NO_DOMAINS,
} from '../../../shared/api/domain_list.ts';
import { shownRules } from '../../../shared/api/domain_rule_text.ts';
import { readFront } from '../../../shared/api/front_labels.ts';
import type { Sliced } from '../../../shared/async/slices.ts';
import { hasFeature } from '../../../shared/model/features.ts';
import { rulesOf } from '../../../shared/model/networks/domains.ts';
import { type ClosedPort, isUp, type Node } from '../../../shared/model/node.ts';
import { type CertificateStatus, certificateStatus } from '../../certificates/status.ts';
import { countTasks } from '../../control/calls/services.ts';
import type { ReadView } from '../../store/api.ts';
import { entryNodes, type Route, redirectsOf, routesOf } from '../../store/routes.ts';
import { clusterOf } from '../../store/the_cluster.ts';
import {
  certificateFaults,
  closedPortFaults,
  closedPortsAt,
  entryFaults,
  merged,
  routeFaults,
} from './domain_faults.ts';
import { earlierManagerFaults, earlierNodeFaults, ruleFaults, upgradeFault } from './domain_rule_faults.ts';
import { nodeName } from './summaries.ts';

export function* listDomains(view: ReadView, now: number): Sliced<DomainList> {
  const domains: ListedDomain[] = [];
  const faults: DomainFault[] = [];
  const services = view.servicesWithDomains();
  const entries = services.length === 0 ? [] : entryNodes(view);
  const earlier = entries.filter((node) => isUp(node) && !hasFeature(node, 'domain-rules')).map(entryOf);
  const closedPortsOf = closedPortsAt(entries);
  for (const service of services) {
    const wanted = countTasks(view, service).desiredTasks;
    const routes = routesOf(view, service);
    // A host that redirects has a line of its own.
    const Rules = shownRules({ ...rulesOf(service.spec).rules, redirectFrom: [] });
    for (const route of routes) {
      const status = certificateStatus(view, route.host);
      const closed = closedPortsOf(route);
      domains.push({
        ...listed(route, wanted, closed, status),
        ...(Object.keys(Rules).length > 0 && { Rules }),
      });
      faults.push(...closedPortFaults(route, closed));
      faults.push(...routeFaults(view, route), ...(status ? certificateFaults(route, status, now) : []));
      yield;
    }
    for (const { host, to } of redirectsOf(view, service)) {
      const status = certificateStatus(view, host);
      const route = { host, path: '', port: 0, service, replicas: [], lacksPort: false };
      domains.push({ ...listed(route, 0, [], status), RedirectTo: to });
      faults.push(...(status ? certificateFaults(route, status, now) : []));
      yield;
    }
    const names = routes.map(domainName);
    if (names.length > 0) {
      faults.push(
        ...ruleFaults(view, service, names),
        ...earlierNodeFaults(view, service, names, earlier),
        ...earlierManagerFaults(view, service, names),
      );
    }
  }
  if (domains.length === 0) {
    return NO_DOMAINS;
  }
  const { front } = readFront(clusterOf(view)?.spec.labels ?? {});
  if (earlier.length > 0 && front.trusted.length > 0) {
    faults.push(upgradeFault(front.speaksProxyProtocol, [], earlier, 'trusts no proxy in front of it'));
  }
  const nodes = entries.map(entryOf).sort(byName);
  return {
    Domains: domains.sort(byName),
    Nodes: nodes,
    Faults: merged([...entryFaults(view, nodes), ...faults]),
  };
}

function listed(
  route: Route,
  wanted: number,
  closed: readonly ClosedPort[],
  status: CertificateStatus | undefined,
): ListedDomain {
  const starting = closed.filter(({ isLasting }) => !isLasting).length;
  return {
    Name: domainName(route),
    URL: `https://${domainName(route)}`,
    ServiceID: route.service.id,
    Service: route.service.spec.name,
    Port: route.port || (route.replicas[0]?.port ?? 0),
    Replicas: route.replicas.length - closed.length,
    ...(starting > 0 && { StartingReplicas: starting }),
    WantedReplicas: wanted,
    Certificate: status
      ? {
          Source: status.source,
          Issuer: status.issuer,
          NotAfter: status.notAfter,
          ...(status.note !== undefined && { Note: status.note }),
        }
      : null,
    Order: status?.isOrdering
      ? { Error: status.failure?.reason ?? '', RetryAt: status.failure?.retryAt ?? 0 }
      : null,
  };
}

function entryOf(node: Node): EntryNode {
  return { ID: node.id, Name: nodeName(node), Address: node.status.address, State: stateOf(node) };
}

function stateOf(node: Node): EntryNode['State'] {
  if (!isUp(node)) {
    return 'down';
  }
  if (node.proxy === undefined) {
    return 'starting';
  }
  return node.proxy.problem === '' ? 'serving' : 'failed';
}

function byName(a: { readonly Name: string }, b: { readonly Name: string }): number {
  return a.Name < b.Name ? -1 : 1;
}
