// Judges what visitors get. A site is a service with a domain or a published port. It is down while nothing serves it,
// whatever the cause, unless it was stopped or is on a sound start. Pure.
import { type DomainFault, type DomainList, type ListedDomain, NO_DOMAINS } from '../api/domain_list.ts';
import { isOneOff } from '../api/one_off.ts';
import { isStoppedByUser } from '../api/stack_labels.ts';
import { namesText } from '../formats/amount_text.ts';
import type { Subject } from '../model/alert.ts';
import { dependenciesOf } from '../model/dependency.ts';
import { isJob } from '../model/job.ts';
import { isUp, type Node } from '../model/node.ts';
import type { Service } from '../model/service.ts';
import { startCommand } from '../start_command.ts';
import { type ContainerTask, isServing, type TaskState } from '../model/task.ts';
import { shellWord } from '../text.ts';
import type { SiteAnswers } from './facts.ts';
import { type Finding, READ_LOG, START_DAEMON } from './finding.ts';
import {
  endOf,
  hasFailed,
  healthCommand,
  isHindered,
  isLooping,
  isOverdue,
  isRunning,
  type Replica,
  reasonOf,
  wasLostInReboot,
} from './replicas.ts';
import type { JudgedService } from './service_checks.ts';

/** The leader makes the tasks of a new or changed service within this time, ms. */
const PLANNING_MS = 15_000;
/** A task that is made so soon after a crash goes on with that outage. It is above the longest back-off, ms. */
const AFTER_CRASH_MS = 2 * 60_000;
/** A replica that keeps crashing sooner than this serves nobody in between, ms. */
const BRIEF_RUN_MS = 20_000;
/** Fewer errors may be those of one odd request. */
const LEAST_ERRORS = 5;
const HAVE_A_LOG: readonly TaskState[] = ['starting', 'running', 'failed', 'complete'];

export interface SiteScene {
  readonly judged: readonly JudgedService[];
  readonly domains: DomainList;
  readonly nodes: readonly Node[];
  readonly now: number;
}

/** Why a site is down, and what helps. */
type Cause = Pick<Finding, 'problem' | 'command'> & Partial<Pick<Finding, 'node' | 'otherwise'>>;

/** Gives one finding for a service, which names all its domains and ports that are down. */
export function checkSites({ judged, domains, nodes, now }: SiteScene): readonly Finding[] {
  const domainsByService = routedDomains(domains);
  const byName = new Map(judged.map((one) => [one.service.spec.name, one]));
  const upNodes = new Set(nodes.filter(isUp).map(({ id }) => id));
  const entryCause = causeAtEntry(domains);
  const findings: Finding[] = [];
  for (const one of judged.filter(({ service }) => shouldServe(service))) {
    const { service, replicas } = one;
    const { name } = service.spec;
    const own = domainsByService.get(name) ?? [];
    const ports = portsOf(service);
    if (own.length + ports.length === 0) {
      continue;
    }
    if (replicas.some((replica) => serves(replica, upNodes, now))) {
      // A program that crashes before it listens is not starting, however often it begins.
      const isSound = !replicas.some((replica) => isLooping(replica, isCrash, now));
      const isReached = ({ Replicas, StartingReplicas = 0 }: ListedDomain) =>
        Replicas > 0 || (isSound && StartingReplicas > 0);
      const blocked = own.filter((domain) => entryCause !== undefined || !isReached(domain));
      const cause = entryCause ?? causeAtDomain(blocked[0], name, domains);
      findings.push(...(cause === undefined ? [] : down(name, blocked, [], cause)));
      continue;
    }
    const awaited = causeAmongDependencies(service, byName);
    if (!isStarting(one, awaited !== undefined, now)) {
      findings.push(...down(name, own, ports, causeInService(one, awaited)));
    }
  }
  return findings;
}

/** @param tallies of all entry nodes @param known a site that is down gets no second finding */
export function checkAnswers(
  domains: DomainList,
  tallies: readonly SiteAnswers[],
  known: readonly Finding[] = [],
): readonly Finding[] {
  const sums = new Map<string, { readonly answers: number; readonly errors: number }>();
  for (const { service, answers, errors } of tallies) {
    const sum = sums.get(service) ?? { answers: 0, errors: 0 };
    sums.set(service, { answers: sum.answers + answers, errors: sum.errors + errors });
  }
  for (const { site } of known) {
    sums.delete(site?.service ?? '');
  }
  const failing = [...sums].filter(
    ([, { answers, errors }]) => errors >= LEAST_ERRORS && errors > answers / 2,
  );
  const domainsByService = routedDomains(failing.length === 0 ? NO_DOMAINS : domains);
  return failing.flatMap(([service, { answers, errors }]) => {
    // A domain without a replica is down, stopped or starting, and `checkSites` tells these apart.
    const served = (domainsByService.get(service) ?? []).filter(({ Replicas }) => Replicas > 0);
    return served.slice(0, 1).map(({ Name }) => ({
      ...aboutSite(service, { kind: 'domain', name: Name }, served),
      kind: 'site-errors',
      problem: `${Name} answers with errors: ${errors} of the last ${answers} requests to ${service} got a status of 5xx.`,
      command: logsOf(service),
    }));
  });
}

/** True if the finding about a site says all that this fault of a domain would. */
export function isToldBy(sites: readonly Finding[], { Kind, Domains }: DomainFault): boolean {
  const isDown = (name: string) => sites.some(({ site }) => site?.domains.includes(name));
  return (Kind === 'closed' || Kind === 'port') && Domains.every(isDown);
}

function aboutSite(service: string, subject: Subject, domains: readonly ListedDomain[]) {
  return {
    severity: 'critical',
    check: 'sites',
    node: '',
    subject,
    // Two services may publish one port, each on its own hosts.
    aspect: service,
    site: { service, domains: domains.map(({ Name }) => Name) },
  } as const;
}

function down(
  service: string,
  domains: readonly ListedDomain[],
  ports: readonly string[],
  cause: Cause,
): readonly Finding[] {
  const subjects = [
    ...domains.map(({ Name }) => ({ kind: 'domain', name: Name })),
    ...ports.map((name) => ({ kind: 'port', name })),
  ];
  const [first, ...others] = subjects.map(({ kind, name }) => (kind === 'port' ? `port ${name}` : name));
  const also =
    others.length === 0 ? '' : `, and so ${others.length === 1 ? 'is' : 'are'} ${namesText(others)}`;
  return subjects.slice(0, 1).map((subject) => ({
    ...aboutSite(service, subject, domains),
    ...cause,
    kind: 'site-down',
    problem: `${first} is down${also}. ${cause.problem}`,
  }));
}

/** By the name of their service. A host that only redirects needs no replica. */
function routedDomains({ Domains }: DomainList): ReadonlyMap<string, readonly ListedDomain[]> {
  const byService = new Map<string, ListedDomain[]>();
  for (const domain of Domains.filter(({ RedirectTo }) => RedirectTo === undefined)) {
    byService.set(domain.Service, [...(byService.get(domain.Service) ?? []), domain]);
  }
  return byService;
}

/** Such as `8080` and `53/udp`. Nobody relies on a port that each host chooses anew. */
export function portsOf({ endpoint, spec }: Service): readonly string[] {
  const ports = (endpoint?.ports ?? spec.endpoint?.ports ?? []).filter(({ published }) => published > 0);
  const names = ports.map(({ published, protocol }) =>
    protocol === 'tcp' ? `${published}` : `${published}/${protocol}`,
  );
  return [...new Set(names)];
}

export function shouldServe(service: Service): boolean {
  return !endsOnPurpose(service) && !isScaledAway(service) && !isStoppedByUser(service.spec);
}

function endsOnPurpose({ spec, schedule }: Service): boolean {
  return isJob(spec.mode) || isOneOff(spec) || schedule !== undefined;
}

function isScaledAway({ spec: { mode } }: Service): boolean {
  return mode.kind === 'replicated' && mode.replicas === 0;
}

/** For a site, an end with 0 is as bad as any other. */
function isCrash(task: ContainerTask): boolean {
  return (hasFailed(task) || task.status.state === 'complete') && !wasLostInReboot(task);
}

function serves(replica: Replica, upNodes: ReadonlySet<string>, now: number): boolean {
  const [last] = replica.past;
  const lastRunMs = last ? endOf(last) - last.meta.createdAt - (last.spec.restart?.delayMs ?? 0) : Infinity;
  const crashesAtOnce = lastRunMs < BRIEF_RUN_MS && isLooping(replica, isCrash, now);
  const isProven = ({ status }: ContainerTask) => !crashesAtOnce || now - status.timestamp >= BRIEF_RUN_MS;
  return replica.current.some((task) => isServing(task) && upNodes.has(task.nodeId) && isProven(task));
}

/** @param awaitsInVain a service that it depends on does not come by itself */
function isStarting({ service, replicas }: JudgedService, awaitsInVain: boolean, now: number): boolean {
  const tasks = replicas.flatMap(({ current, past }) => [...current, ...past]);
  if (replicas.every(({ current }) => current.length === 0)) {
    const changedAt = tasks.reduce(
      (last, { meta }) => Math.max(last, meta.updatedAt),
      service.meta.updatedAt,
    );
    const hasCrashed = replicas.some(({ past }) => past.slice(0, 1).some(isCrash));
    return !hasCrashed && now - changedAt < PLANNING_MS;
  }
  return replicas.some(({ current, past }) =>
    current.some((task) => {
      const followsCrash = past.some(
        (earlier, index) =>
          isCrash(earlier) && (index === 0 || task.meta.createdAt - endOf(earlier) < AFTER_CRASH_MS),
      );
      const isHeld = awaitsInVain && task.status.state === 'pending';
      const isStuck = isHindered(task) || isOverdue(task, now) || isHeld;
      return !isRunning(task) && !isStuck && !followsCrash;
    }),
  );
}

/** The first service that it would wait for in vain, also through others. */
function causeAmongDependencies(
  service: Service,
  byName: ReadonlyMap<string, JudgedService>,
): Cause | undefined {
  const reached = new Set([service]);
  for (const { spec } of reached) {
    for (const { names } of dependenciesOf(spec) ?? []) {
      const other = names.map((name) => byName.get(name)).find((one) => one !== undefined);
      const cause = other && causeInDependency(service.spec.name, other);
      if (cause !== undefined) {
        return cause;
      }
      reached.add(other?.service ?? service);
    }
  }
  return undefined;
}

function causeInDependency(waiter: string, { service, findings }: JudgedService): Cause | undefined {
  const { name } = service.spec;
  const waits = `${waiter} waits for ${name}, which`;
  const fault = findings.find(({ severity, aspect }) => severity !== 'note' && aspect !== 'update');
  if (fault !== undefined) {
    return { problem: `${waits} has a fault.`, node: fault.node, command: fault.command };
  }
  if (endsOnPurpose(service) || shouldServe(service)) {
    return undefined;
  }
  const isStopped = isStoppedByUser(service.spec);
  const commands = [
    ...(isScaledAway(service) ? [`skein service scale ${shellWord(`${name}=1`)}`] : []),
    ...(isStopped ? [startCommand(service.spec)] : []),
  ];
  return { problem: `${waits} is ${isStopped ? 'stopped' : 'scaled to 0'}.`, command: commands.join(' && ') };
}

/** Undefined while some entry node serves, or is about to. */
function causeAtEntry({ Nodes }: DomainList): Cause | undefined {
  if (Nodes.some(({ State }) => State === 'serving' || State === 'starting')) {
    return undefined;
  }
  const entry = Nodes.find(({ State }) => State === 'failed') ?? Nodes[0];
  if (entry === undefined) {
    return { problem: 'No node is an entry node.', command: 'skein domain ls' };
  }
  return entry.State === 'failed'
    ? {
        problem: `No entry node serves, and the proxy of ${entry.Name} fails.`,
        node: entry.Name,
        command: READ_LOG,
      }
    : {
        problem: `No entry node serves, and ${entry.Name} is down.`,
        node: entry.Name,
        command: START_DAEMON,
      };
}

/** Its replicas run, but the proxy has no port that is open. */
function causeAtDomain(
  domain: ListedDomain | undefined,
  service: string,
  { Faults }: DomainList,
): Cause | undefined {
  if (domain === undefined) {
    return undefined;
  }
  const fault = Faults.find(
    ({ Kind, Domains }) => (Kind === 'closed' || Kind === 'port') && Domains.includes(domain.Name),
  );
  return fault === undefined
    ? { problem: `No replica of ${service} takes the connections of the proxy.`, command: logsOf(service) }
    : { problem: fault.Problem, command: fault.Command };
}

/** @param awaited lies in a service that it depends on */
function causeInService(
  { service, replicas, findings, wayBack }: JudgedService,
  awaited: Cause | undefined,
): Cause {
  const { name } = service.spec;
  const current = replicas.flatMap((replica) => replica.current);
  const dataWait = findings.find(({ kind }) => kind === 'data-awaited');
  if (dataWait !== undefined) {
    return { problem: `${name} waits for its data.`, node: dataWait.node, command: dataWait.command };
  }
  if (awaited !== undefined && current.some(({ status }) => status.state === 'pending')) {
    return awaited;
  }
  const [last] = replicas.flatMap(({ past }) => past.slice(0, 1)).sort((a, b) => endOf(b) - endOf(a));
  const crash = last !== undefined && isCrash(last) ? last : undefined;
  const hindered = current.find(isHindered);
  // The health check has stopped a replica, and the next one does not pass it either.
  const staysUnhealthy = crash?.status.unhealthy === true && hindered?.status.state === 'starting';
  const witness = staysUnhealthy ? crash : (hindered ?? crash);
  const idle = current.length === 0 ? 'it has no task' : 'its start does not end';
  const problem = `No replica of ${name} serves: ${witness === undefined ? idle : reasonOf(witness)}.`;
  if (wayBack !== undefined) {
    return { problem: `${problem} Its last update has failed.`, command: wayBack };
  }
  if (witness?.status.unhealthy) {
    return { problem, command: healthCommand(name, witness) };
  }
  if (current.length === 0 && crash?.status.state === 'complete') {
    return {
      problem: `${problem} To start it again each time, give it \`restart: always\`.`,
      command: `skein service update --force ${shellWord(name)}`,
    };
  }
  const hasRun = HAVE_A_LOG.includes((witness ?? current[0])?.status.state ?? 'new');
  return { problem, command: hasRun ? logsOf(name) : `skein service ps --explain ${shellWord(name)}` };
}

function logsOf(service: string): string {
  return `skein service logs --tail 20 ${shellWord(service)}`;
}
