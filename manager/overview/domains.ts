// Lists the domains of the store for people. Every field is named here, so that no key leaves the manager. Pure.
import { domainName } from '../../shared/api/domain_label.ts';
import {
  type DomainFault,
  type DomainList,
  type EntryNode,
  type ListedDomain,
  NO_DOMAINS,
} from '../../shared/api/domain_list.ts';
import type { Sliced } from '../../shared/async/slices.ts';
import { isUp, type Node } from '../../shared/model/node.ts';
import { type CertificateStatus, certificateStatus } from '../certificates/status.ts';
import { countTasks } from '../control/calls/services.ts';
import type { ReadView } from '../store/api.ts';
import { entryNodes, type Route, routesOf } from '../store/routes.ts';
import { certificateFaults, entryFaults, merged, routeFaults } from './domain_faults.ts';
import { nodeName } from './summaries.ts';

export function* listDomains(view: ReadView, now: number): Sliced<DomainList> {
  const domains: ListedDomain[] = [];
  const faults: DomainFault[] = [];
  for (const service of view.servicesWithDomains()) {
    const wanted = countTasks(view, service).desiredTasks;
    for (const route of routesOf(view, service)) {
      const status = certificateStatus(view, route.host);
      domains.push(listed(route, wanted, status));
      faults.push(...routeFaults(view, route), ...(status ? certificateFaults(route, status, now) : []));
      yield;
    }
  }
  if (domains.length === 0) {
    return NO_DOMAINS;
  }
  const nodes = entryNodes(view).map(entryOf).sort(byName);
  return {
    Domains: domains.sort(byName),
    Nodes: nodes,
    Faults: merged([...entryFaults(view, nodes), ...faults]),
  };
}

function listed(route: Route, wanted: number, status: CertificateStatus | undefined): ListedDomain {
  return {
    Name: domainName(route),
    URL: `https://${domainName(route)}`,
    ServiceID: route.service.id,
    Service: route.service.spec.name,
    Port: route.port || (route.replicas[0]?.port ?? 0),
    Replicas: route.replicas.length,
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
