// Checks the domains of a service, and keeps the ports of the entry nodes for them.
import { DOMAIN_LABEL, domainName, ENTRY_PORTS, readDomains } from '../../../shared/api/domain_label.ts';
import { managerUpgradeProblem } from '../../../shared/model/features.ts';
import type { Id } from '../../../shared/model/meta.ts';
import {
  domainLabelOf,
  domainsOf,
  hasDomains,
  rulesOf,
  unroutableNetwork,
} from '../../../shared/model/networks/domains.ts';
import type { PortConfig } from '../../../shared/model/networks/endpoint.ts';
import { same } from '../../../shared/model/same.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import { isContainerTask, isServing } from '../../../shared/model/task.ts';
import type { ReadView } from '../../store/api.ts';
import { redirectersOf, rivalsFor } from '../../store/routes.ts';
import { invalid, notSupported } from '../errors.ts';
import { checkParts, type PartCheck } from './changed_parts.ts';
import { checkRuleData, domainRuleChecks } from './domain_rules.ts';

export function domainLabelChecks(view: ReadView): readonly PartCheck<ServiceSpec>[] {
  return [
    checkParts(labelProblems, (problem) => problem),
    checkParts(
      (spec) => (hasDomains(spec) ? ['a domain'] : []),
      (part) => managerUpgradeProblem(view.managers(), 'domains', part),
      notSupported,
    ),
    ...domainRuleChecks(view),
  ];
}

function labelProblems(spec: ServiceSpec): readonly string[] {
  const { domains, problem } = readDomains(domainLabelOf(spec));
  if (domains.length === 0) {
    return problem === undefined ? [] : [`label ${DOMAIN_LABEL}: ${problem}`];
  }
  const network = unroutableNetwork(spec);
  if (network !== undefined) {
    return [`a domain cannot lead to tasks on network ${network}: leave that network out`];
  }
  return spec.mode.kind === 'replicated' || spec.mode.kind === 'global'
    ? []
    : ['a job cannot have a domain: give it to a replicated or global service'];
}

/**
 * Refuses only what the service does not have now. So a rollback is checked too, and a stored conflict blocks no other change.
 * @param spec with the ids of its networks
 */
export function checkDomains(view: ReadView, spec: ServiceSpec, serviceId: Id): void {
  const before = view.get('service', serviceId)?.spec;
  const held = new Map((before ? domainsOf(before) : []).map((domain) => [domainName(domain), domain.port]));
  for (const domain of domainsOf(spec).filter((one) => !held.has(domainName(one)))) {
    const [rival] = rivalsFor(view, domain, serviceId);
    if (rival !== undefined) {
      throw invalid(
        `domain ${domainName(domain)} belongs to service ${rival.spec.name}: remove it there, or choose another host or path`,
      );
    }
  }
  checkRedirects(view, spec, serviceId);
  checkRuleData(view, spec, before);
  const portless = domainsOf(spec).find((one) => one.port === 0 && held.get(domainName(one)) !== 0);
  if (portless !== undefined && lacksExposedPort(view, spec, serviceId)) {
    throw invalid(
      `the image of ${spec.name} is not known to expose exactly one TCP port: write ${domainName(portless)}:PORT`,
    );
  }
  if (hasDomains(spec) && held.size === 0) {
    checkPortsFree(view, spec, serviceId);
  }
  checkPublished(view, spec, serviceId);
  if (reliesOnIngress(view, spec) && ![...view.all('network')].some((network) => network.spec.ingress)) {
    throw invalid(
      'the cluster has no ingress network, so a service with a domain needs an overlay: add one with --network',
    );
  }
}

/** A host that redirects does so for all its paths, so no other service can have a part of it. */
function checkRedirects(view: ReadView, spec: ServiceSpec, serviceId: Id): void {
  const before = view.get('service', serviceId)?.spec;
  const served = new Set(before && domainsOf(before).map(({ host }) => host));
  for (const { host } of domainsOf(spec).filter((one) => !served.has(one.host))) {
    const rival = redirectersOf(view, host).find(({ id }) => id !== serviceId);
    if (rival !== undefined) {
      throw invalid(
        `${host} redirects to service ${rival.spec.name}: remove it there, or choose another host`,
      );
    }
  }
  const redirected = new Set(before && rulesOf(before).rules.redirectFrom);
  for (const host of rulesOf(spec).rules.redirectFrom.filter((one) => !redirected.has(one))) {
    const rival = view.servicesByHost(host).find(({ id }) => id !== serviceId);
    if (rival !== undefined) {
      throw invalid(
        `${host} cannot redirect, because it belongs to service ${rival.spec.name}: remove it there first`,
      );
    }
  }
}

/** True for a service with a domain and no overlay of its own. */
export function reliesOnIngress(view: ReadView, spec: ServiceSpec): boolean {
  return (
    hasDomains(spec) &&
    !spec.task.networks.some(({ target }) => view.get('network', target)?.spec.driver === 'overlay')
  );
}

/** Only nodes read images. So this is known only while tasks run the same container. */
function lacksExposedPort(view: ReadView, { task }: ServiceSpec, serviceId: Id): boolean {
  return view
    .tasksByService(serviceId)
    .filter(isContainerTask)
    .filter((one) => one.desiredState === 'running' && isServing(one))
    .some(({ spec, status }) => status.exposedPort === undefined && same(spec.container, task.container));
}

function checkPortsFree(view: ReadView, spec: ServiceSpec, serviceId: Id): void {
  for (const published of ENTRY_PORTS) {
    const port: PortConfig = { name: '', protocol: 'tcp', target: published, published, mode: 'ingress' };
    const others = view.servicesByPort(port).flatMap((other) => (other.id === serviceId ? [] : other.spec));
    const holder = [spec, ...others].find((one) => entryPortsOf(one).includes(published));
    if (holder !== undefined) {
      throw invalid(
        `domains need port ${published}, but service ${holder.name} publishes it: remove that port, because a service with a domain needs none`,
      );
    }
  }
}

function checkPublished(view: ReadView, spec: ServiceSpec, serviceId: Id): void {
  const held = entryPortsOf(view.get('service', serviceId)?.spec);
  const port = entryPortsOf(spec).find((one) => !held.includes(one));
  if (port === undefined) {
    return;
  }
  const user = hasDomains(spec) ? spec : view.servicesWithDomains().find(({ id }) => id !== serviceId)?.spec;
  if (user !== undefined) {
    throw invalid(
      `port ${port} serves the domains of service ${user.name}: use --domain in place of this port, or publish another`,
    );
  }
}

function entryPortsOf(spec: ServiceSpec | undefined): readonly number[] {
  return (spec?.endpoint?.ports ?? []).flatMap(({ protocol, published }) =>
    protocol === 'tcp' && ENTRY_PORTS.includes(published) ? published : [],
  );
}
