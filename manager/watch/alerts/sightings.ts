// Chooses the findings that are worth an alert, and says what each belongs to: a node that is down, a stack, or work that
// goes on. A wrong guess at a cause only puts two findings into one message. Pure.
import { domainName } from '../../../shared/api/domain_label.ts';
import { isOneOff } from '../../../shared/api/one_off.ts';
import { nameOf } from '../../../shared/doctor/cluster_checks.ts';
import { type Finding, identityOf, isAboutSite, subjectOf } from '../../../shared/doctor/finding.ts';
import { portsOf, shouldServe } from '../../../shared/doctor/site_checks.ts';
import type { Subject, Watch } from '../../../shared/model/alert.ts';
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import { labelValue } from '../../../shared/model/meta.ts';
import { domainsOf } from '../../../shared/model/networks/domains.ts';
import type { Node } from '../../../shared/model/node.ts';
import { dataClaim, hasEnded, phaseOf, stackClaim } from '../../../shared/model/operation.ts';
import type { Service } from '../../../shared/model/service.ts';
import { isServing, isTerminal } from '../../../shared/model/task.ts';
import type { DataCopy } from '../../../shared/protocol/data.ts';
import type { ReadView } from '../../store/api.ts';
import type { Sighting } from './decide.ts';

/** Work that takes longer excuses no finding any more, ms. */
const EXCUSE_MS = 30 * 60_000;
/** A deploy excuses a site that it has created only so long, ms. It excuses no other, because that has visitors. */
const SITE_EXCUSE_MS = 5 * 60_000;
/** An outage of a site includes these faults of its service and its stack. */
const PARTS_OF_AN_OUTAGE: readonly Finding['kind'][] = [
  'site-down',
  'site-errors',
  'service-fault',
  'update-failed',
  'deploy-failed',
  'data-awaited',
];
/** The loss of a node causes findings of these checks about the whole cluster. */
const FOLLOWS_A_LOSS: readonly Finding['check'][] = ['memory', 'domains'];
/** An operation in these phases stops no service. */
const SERVING_PHASES: readonly string[] = ['canary', 'syncing'];

export interface Surroundings {
  readonly view: ReadView;
  readonly copies: readonly DataCopy[];
  readonly now: number;
}

/** A node with a critical finding. */
interface Culprit {
  readonly subject: Subject;
  readonly isDown: boolean;
  /** Those that run there, or have their data there. */
  readonly services: ReadonlySet<string>;
  /** The stacks of the services whose data is out of reach there. */
  readonly stacks: ReadonlySet<string>;
  /** The volumes of the mirrors that have a disk there. */
  readonly mirrored: ReadonlySet<string>;
}

export function sightingsOf(all: readonly Finding[], surroundings: Surroundings): readonly Sighting[] {
  const { view } = surroundings;
  const findings = all.filter(({ severity, isAdvice }) => severity !== 'note' && !isAdvice);
  const culprits = culpritsOf(findings, surroundings);
  // The faults of a stack share a message if its deploy has failed, or if its visitors suffer.
  const troubledStacks = new Set([
    ...findings.filter(({ check }) => check === 'stacks').map((one) => subjectOf(one).name),
    ...findings.filter(({ site }) => site !== undefined).map((one) => stackOf(serviceOf(one, view))),
  ]);
  troubledStacks.delete('');
  const isBusy = busyServices(surroundings);
  const sightings = new Map<string, Sighting>();
  for (const finding of findings.toSorted((a, b) => a.severity.localeCompare(b.severity))) {
    const id = identityOf(finding);
    const subject = ownerOf(finding);
    const service = serviceOf(finding, view);
    if (sightings.has(id) || (service !== undefined && isOneOff(service.spec))) {
      continue;
    }
    const stack = { kind: 'stack', name: stackOf(service) };
    const culprit = culprits.find((one) => isCausedBy(one, finding, stack.name));
    const group = culprit?.subject ?? (troubledStacks.has(stack.name) ? stack : subject);
    sightings.set(id, {
      id,
      witnesses:
        finding.site === undefined
          ? (finding.witnesses ?? [])
          : [subject, subjectOf(finding)].map(siteWitness),
      sites: PARTS_OF_AN_OUTAGE.includes(finding.kind) ? servicesOf(subject, view).flatMap(witnessesOf) : [],
      finding,
      group,
      scopes: [subject, stack, group, ...stacksOfDomain(subject, view)],
      isExcused: service !== undefined && !culprit?.isDown && isBusy(service, finding),
      services: culprit?.isDown && finding.check === 'nodes' ? [...culprit.services].sort() : [],
    });
  }
  return [...sightings.values()];
}

/**
 * The witnesses of the sites that were down, and do not serve yet. Such a site has no finding while it starts or while its
 * data is restored, but it is not back either.
 */
export function unprovenSites({ alerts, suspects }: Watch, view: ReadView): readonly string[] {
  const isAwaited = (service: Service) =>
    shouldServe(service) &&
    !view.tasksByService(service.id).some((task) => task.desiredState === 'running' && isServing(task));
  const ofSites = [...alerts.flatMap(({ faults }) => faults), ...suspects].filter(({ id }) =>
    isAboutSite(id),
  );
  const witnesses = new Set(ofSites.flatMap((fault) => fault.witnesses));
  return (witnesses.size === 0 ? [] : [...view.all('service')]).flatMap((service) => {
    const own = witnessesOf(service).filter((witness) => witnesses.has(witness));
    return own.length > 0 && isAwaited(service) ? own : [];
  });
}

/** No host name has a space. */
function siteWitness({ kind, name }: Subject): string {
  return `${kind} ${name}`;
}

/** A site is known by its service, its domains and its ports, so its outage outlives a new name of one of them. */
function witnessesOf(service: Service): readonly string[] {
  return [
    { kind: 'service', name: service.spec.name },
    ...domainsOf(service.spec).map((domain) => ({ kind: 'domain', name: domainName(domain) })),
    ...portsOf(service).map((name) => ({ kind: 'port', name })),
  ].map(siteWitness);
}

function servicesOf({ kind, name }: Subject, view: ReadView): readonly Service[] {
  return kind === 'stack'
    ? [...view.all('service')].filter((service) => stackOf(service) === name)
    : view.byName('service', name);
}

/** A site is muted, excused and grouped with its service. */
function ownerOf(finding: Finding): Subject {
  return finding.site === undefined ? subjectOf(finding) : { kind: 'service', name: finding.site.service };
}

function serviceOf(finding: Finding, view: ReadView): Service | undefined {
  const { kind, name } = ownerOf(finding);
  return kind === 'service' ? view.byName('service', name)[0] : undefined;
}

/** The mute of a preview also silences the trouble with its certificate. */
function stacksOfDomain({ kind, name }: Subject, view: ReadView): readonly Subject[] {
  const services = kind === 'domain' ? view.servicesByDomain(name) : [];
  return services.map((service) => ({ kind: 'stack', name: stackOf(service) }));
}

function stackOf(service: Service | undefined): string {
  return labelValue(service?.spec.labels ?? {}, STACK_LABEL);
}

/** Nodes that are down come first. */
function culpritsOf(findings: readonly Finding[], surroundings: Surroundings): readonly Culprit[] {
  const names = new Set(findings.filter(({ severity }) => severity === 'critical').map(({ node }) => node));
  return [...surroundings.view.all('node')]
    .filter((node) => names.has(nameOf(node)))
    .map((node) => culpritOf(node, surroundings))
    .sort((a, b) => Number(b.isDown) - Number(a.isDown));
}

function culpritOf(node: Node, { view, copies }: Surroundings): Culprit {
  const isDown = node.status.state === 'down';
  // A task on a dead node keeps its last state.
  const running = view
    .tasksByNode(node.id)
    .filter(({ serviceId, status }) => serviceId !== '' && !isTerminal(status.state))
    .map(({ serviceName }) => serviceName);
  const tied = copies
    .filter(({ nodeId, state }) => nodeId === node.id && state === 'home')
    .flatMap(({ users }) => users);
  const stacks = (isDown ? tied : []).map((name) => stackOf(view.byName('service', name)[0]));
  return {
    subject: { kind: 'node', name: nameOf(node) },
    isDown,
    services: new Set([...running, ...tied]),
    stacks: new Set(stacks.filter((name) => name !== '')),
    mirrored: new Set(
      copies.filter(({ nodeId, mirror }) => nodeId === node.id && mirror).map(({ name }) => name),
    ),
  };
}

function isCausedBy(culprit: Culprit, finding: Finding, stack: string): boolean {
  const { kind, name } = ownerOf(finding);
  // The site has lost its last entry node.
  if (finding.site !== undefined && finding.node === culprit.subject.name) {
    return true;
  }
  switch (kind) {
    case 'node':
      return name === culprit.subject.name;
    case 'service':
      return culprit.services.has(name) || culprit.stacks.has(stack);
    case 'data':
      return culprit.isDown && finding.check === 'mirrors' && culprit.mirrored.has(name);
    case 'cluster':
      return culprit.isDown && FOLLOWS_A_LOSS.includes(finding.check);
    default:
      return false;
  }
}

/** A rollout reports its own failure. A move or a restore stops the services of its data on purpose. */
function busyServices({ view, copies, now }: Surroundings): (service: Service, finding: Finding) => boolean {
  const claims = new Map(
    [...view.all('operation')]
      .filter((operation) => !hasEnded(operation) && now - operation.meta.createdAt < EXCUSE_MS)
      .filter((operation) => operation.kind !== 'backup' && !SERVING_PHASES.includes(phaseOf(operation)))
      .flatMap((operation) => operation.claims.map((claim) => [claim, operation] as const)),
  );
  const users = new Set(
    copies.filter(({ name }) => claims.has(dataClaim(name))).flatMap((copy) => copy.users),
  );
  return (service, { site }) => {
    const work = claims.get(stackClaim(stackOf(service)));
    if (users.has(service.spec.name)) {
      return true;
    }
    if (work?.kind !== 'rollout' || site === undefined) {
      return work !== undefined;
    }
    const isNew = service.meta.createdAt >= work.meta.createdAt;
    return isNew && now - work.meta.createdAt < SITE_EXCUSE_MS;
  };
}
