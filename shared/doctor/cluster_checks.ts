// Judges what the managers know: their own number, lost nodes, reserved memory, services and images. Pure.
import { type DomainList, NO_DOMAINS } from '../api/domain_list.ts';
import { bytesText, counted } from '../formats/amount_text.ts';
import type { Node } from '../model/node.ts';
import { placementAllows } from '../model/placement/placement_allows.ts';
import { reservationsOf } from '../model/placement/resource_math.ts';
import type { Service } from '../model/service.ts';
import { isTerminal, type Task } from '../model/task.ts';
import { taskSpecOf } from '../model/task_spec.ts';
import type { DataCopy } from '../protocol/data.ts';
import type { LoneImage } from '../protocol/images.ts';
import type { ListedAsideDisk, ListedMirror } from '../protocol/mirrors.ts';
import { absence } from '../task_volumes.ts';
import { shellWord } from '../text.ts';
import type { ChannelView } from '../protocol/alerts.ts';
import type { Grant } from '../model/access.ts';
import { checkGrants } from './access_checks.ts';
import { checkChannels } from './alert_checks.ts';
import { checkData, removalAdvice } from './data_checks.ts';
import { checkDomains } from './domain_checks.ts';
import { MAX_FACTS } from './facts.ts';
import {
  BEHIND_CAUSE,
  DAY_MS,
  expiryText,
  type Finding,
  READ_LOG,
  rejoinCommand,
  START_DAEMON,
} from './finding.ts';
import { checkLoneImages } from './image_checks.ts';
import { asideFinding, checkMirrors } from './mirror_checks.ts';
import { checkPlugins } from './plugin_checks.ts';
import { checkSharing } from './sharing_checks.ts';
import { judgeServices } from './service_checks.ts';
import { checkSites } from './site_checks.ts';
import type { Release } from '../model/stack.ts';
import { checkFailedUpdates, checkStacks, withWayBack } from './stack_checks.ts';
import { checkTraefik } from './traefik_check.ts';
import type { BackupStatus } from '../api/backups.ts';
import { checkDates, inStoreTime } from './clock_checks.ts';
import { checkBackups } from './backup_checks.ts';

/** A node that is down cannot renew its certificate. Notice before it expires, ms. */
const ABSENT_NOTICE_MS = 14 * DAY_MS;
/** Two hosts with one id register every few seconds. After this time without that, one of them is off. */
const TWINS_CALM_MS = 60_000;

export interface ClusterState {
  /** The leader's clock, for certificates, backups, grants and channels. Absent: it equals the store's time. */
  readonly timeOfDay?: number;
  readonly nodes: readonly Node[];
  /** The node whose skeind has asked for the report. */
  readonly answeringNodeId?: string | undefined;
  readonly hasAutolock?: boolean | undefined;
  readonly services: readonly Service[];
  /** With those that have ended. */
  readonly tasks: readonly Task[];
  /** Absent under a leader of an earlier release. */
  readonly copies?: readonly DataCopy[] | undefined;
  readonly backups?: BackupStatus;
  readonly domains?: DomainList;
  /** Newest first, down to one with an outcome at least. */
  readonly releases?: readonly Release[] | undefined;
  /** Absent under a leader of an earlier release. */
  readonly channels?: readonly ChannelView[] | undefined;
  readonly grants?: readonly Grant[];
  /** Absent under a leader of an earlier release. */
  readonly loneImages?: readonly LoneImage[] | undefined;
  /** Absent under a leader of an earlier release. */
  readonly mirrors?: readonly ListedMirror[] | undefined;
  readonly setAside?: readonly ListedAsideDisk[] | undefined;
}

export function nameOf({ id, description }: Node): string {
  return description?.hostname || id;
}

/** @param now the store's time */
export function checkCluster(cluster: ClusterState, now: number): readonly Finding[] {
  const { nodes, domains = NO_DOMAINS, releases = [], timeOfDay = now } = cluster;
  const { services, tasks } = inStoreTime(cluster, { now, timeOfDay });
  const judged = withWayBack(judgeServices(services, tasks, nodes, now, cluster.copies), releases);
  const sites = checkSites({ judged, domains, nodes, now });
  const findings = [
    ...sites,
    ...checkManagers(cluster),
    ...cluster.nodes.flatMap((node) => checkPresence(node, cluster, timeOfDay)),
    ...cluster.nodes.flatMap((node) => checkTwins(node, now)),
    ...checkData(cluster.copies ?? []),
    ...checkPlugins(cluster.nodes, cluster.tasks),
    ...checkSharing(cluster.copies ?? []),
    ...checkMirrors(cluster.mirrors ?? [], cluster.copies ?? []),
    ...(cluster.setAside ?? []).map(asideFinding),
    ...checkBackups(cluster.backups ?? { Data: [] }, timeOfDay),
    ...checkDomains(domains, sites),
    ...checkMemory(cluster),
    ...checkLoneImages(cluster.loneImages ?? []),
    ...judged.flatMap(({ findings }) => findings),
    ...cluster.services.flatMap(checkTraefik),
    ...checkStacks(releases, judged),
    ...checkFailedUpdates(cluster.services, releases),
    ...(cluster.channels === undefined ? [] : checkChannels(cluster.channels, timeOfDay)),
    ...checkGrants(cluster.grants ?? [], timeOfDay),
    ...checkDates(now - timeOfDay),
  ];
  return withReturnedHosts(findings, nodes);
}

/**
 * A host that has joined again runs its skeind already, so no start brings its former node back.
 * Findings have only the host's name, so this holds only if no other node with that name is down.
 */
function withReturnedHosts(findings: readonly Finding[], nodes: readonly Node[]): readonly Finding[] {
  const placeOf = (node: Node) => `${nameOf(node)} ${node.status.address}`;
  const ready = new Set(nodes.filter(({ status }) => status.state === 'ready').map(placeOf));
  const down = nodes.filter(({ status }) => status.state === 'down');
  const returned = new Set(down.map(nameOf));
  for (const node of down.filter((one) => !ready.has(placeOf(one)))) {
    returned.delete(nameOf(node));
  }
  return findings.map((finding) => {
    if (finding.command !== START_DAEMON || !returned.has(finding.node)) {
      return finding;
    }
    const problem = `A new node has this one's name and address, so this one does not come back. ${finding.problem}`;
    return { ...finding, problem, command: 'skein node ls' };
  });
}

export function unexamined(node: Node, severity: Finding['severity'], reason: string): Finding {
  return {
    kind: 'node-unexamined',
    severity,
    check: 'nodes',
    node: nameOf(node),
    aspect: 'facts',
    problem: `The node was not examined: ${reason}`,
    command: 'skein doctor',
  };
}

function checkManagers({ nodes, answeringNodeId, hasAutolock }: ClusterState): readonly Finding[] {
  const managers = nodes.filter(({ managerStatus }) => managerStatus !== undefined);
  const lost = managers.filter(({ managerStatus }) => managerStatus?.reachability === 'unreachable');
  const workers = nodes.filter(
    ({ managerStatus, status }) => managerStatus === undefined && status.state === 'ready',
  );
  const spare = Math.floor((managers.length - 1) / 2) - lost.length;
  // A locked manager has no session, so it looks like one that is off.
  const lockHint = ({ id, status }: Node) =>
    hasAutolock && status.state !== 'ready' && id !== answeringNodeId
      ? ' Autolock is on, so a restarted manager is locked until you run `skein swarm unlock` there.'
      : '';
  const findings = lost.map(
    (node): Finding => ({
      kind: 'manager-unreachable',
      severity: spare > 0 ? 'warning' : 'critical',
      check: 'managers',
      node: nameOf(node),
      problem: `The leader cannot reach this manager. The cluster can lose ${spare > 0 ? spare : 'no'} more.${lockHint(node)}`,
      command: node.id === answeringNodeId ? READ_LOG : START_DAEMON,
      // Its skeind runs. Its raft files may be damaged, or those of an earlier member.
      ...(node.status.state === 'ready' && { otherwise: [rejoinCommand(referenceOf(node, nodes))] }),
    }),
  );
  const change = (verb: string, some: readonly Node[]) =>
    `skein node ${verb} ${some.map((node) => referenceOf(node, nodes)).join(' ')}`;
  const followers = [...lost, ...managers.filter(({ managerStatus }) => !managerStatus?.leader)];
  if (managers.length === 2 && workers.length === 0 && lost.length === 0) {
    findings.push({
      kind: 'manager-count',
      severity: 'warning',
      check: 'managers',
      node: '',
      isAdvice: true,
      problem:
        '2 managers survive no more failures than 1. Add a third host as a manager. Demote one only if you add none, because a single manager has no spare.',
      command: 'skein swarm join-token manager',
      otherwise: [change('demote', followers.slice(0, 1))],
    });
  } else if (managers.length % 2 === 0 && managers.length > 0) {
    findings.push({
      kind: 'manager-count',
      severity: 'warning',
      check: 'managers',
      node: '',
      isAdvice: true,
      problem: `${managers.length} managers survive no more failures than ${managers.length - 1}. Make their number odd.${lost.length === 0 ? '' : ' If the unreachable one is gone for good, demote it, and add a host in its place.'}`,
      command:
        workers.length > 0 && lost.length === 0
          ? change('promote', workers.slice(0, 1))
          : change('demote', followers.slice(0, 1)),
    });
  } else if (managers.length === 1 && workers.length >= 2) {
    findings.push({
      kind: 'manager-count',
      severity: 'note',
      check: 'managers',
      node: '',
      problem: 'There is one manager. While it is down, no task is replaced.',
      command: change('promote', workers.slice(0, 2)),
    });
  }
  return findings;
}

/** @param reference names the node in a command */
export function behindFinding(name: string, reference: string): Finding {
  return {
    kind: 'manager-behind',
    severity: 'critical',
    check: 'managers',
    node: '',
    subject: { kind: 'node', name },
    problem: `${BEHIND_CAUSE} Run this on another manager.`,
    command: rejoinCommand(reference),
  };
}

/**
 * Puts the cause in place of its symptoms: the manager is unreachable, and its port is silent. Only an unreachable manager
 * gets this finding, because a captured worker must not make the doctor advise its promotion.
 * @param behind the nodes which say that their manager is behind
 */
export function withBehindManagers(
  findings: readonly Finding[],
  behind: readonly Node[],
  nodes: readonly Node[],
): readonly Finding[] {
  const lost = behind.filter(({ managerStatus }) => managerStatus?.reachability === 'unreachable');
  const names = new Set(lost.map(nameOf));
  const isSymptom = ({ kind, aspect, node }: Finding) =>
    names.has(node) && (kind === 'manager-unreachable' || (kind === 'port-closed' && aspect === 'tcp'));
  return [
    ...lost.map((node) => behindFinding(nameOf(node), referenceOf(node, nodes))),
    ...findings.filter((finding) => !isSymptom(finding)),
  ];
}

/** The host name if it is plain and names no other node. */
function referenceOf(node: Node, nodes: readonly Node[]): string {
  const name = nameOf(node);
  const isShared = nodes.some((other) => other !== node && (nameOf(other) === name || other.id === name));
  return /^\w[\w.-]*$/.test(name) && !isShared ? name : node.id;
}

/** Only a node that may really be off is told to start, or offered for removal. */
function absenceAdvice({ id, status }: Node, { copies, answeringNodeId }: ClusterState) {
  if (status.state === 'unknown') {
    return {
      text: 'That is usual for some seconds after an election or a join. Look again soon.',
      command: 'skein doctor',
    };
  }
  return id === answeringNodeId
    ? { text: 'Its skeind runs, but has no session with the leader.', command: READ_LOG }
    : { text: removalAdvice(id, copies), command: START_DAEMON };
}

function checkPresence(node: Node, cluster: ClusterState, now: number): readonly Finding[] {
  const { status, spec, certificate, role } = node;
  if (status.state === 'ready') {
    return [];
  }
  const left = certificate.expiresAt - now;
  const { text, command } = absenceAdvice(node, cluster);
  const there = { node: nameOf(node), command };
  // A drained node is usually down on purpose. An unreachable manager has a finding of its own.
  const isFault = spec.availability !== 'drain';
  const absent: Finding = {
    ...there,
    kind: 'node-absent',
    severity: !isFault ? 'note' : status.state === 'down' ? 'critical' : 'warning',
    check: 'nodes',
    problem: `The node is ${status.state}${status.message && ` (${status.message})`}. ${text}`,
  };
  const problem = `The node's certificate ${expiryText(left)}. A worker that returns after that must join again.`;
  return role === 'worker' && left < ABSENT_NOTICE_MS
    ? [
        absent,
        {
          ...there,
          kind: 'certificate-ends',
          severity: 'warning',
          check: 'certificates',
          aspect: 'node',
          problem,
        },
      ]
    : [absent];
}

/** No command mends it, because only a person knows which host is the clone. */
function checkTwins(node: Node, now: number): readonly Finding[] {
  const { twins } = node;
  if (twins === undefined || now - twins.seenAt > TWINS_CALM_MS) {
    return [];
  }
  return [
    {
      kind: 'node-twins',
      severity: 'critical',
      check: 'nodes',
      node: '',
      subject: { kind: 'node', name: node.id },
      aspect: 'twins',
      problem: `Two hosts have the id of node ${node.id}: ${twins.hosts.join(' and ')}. They take its tasks from each other. Switch off the one that is a clone, or run \`skein swarm leave --force\` on it.`,
      command: `skein node ps ${node.id}`,
    },
  ];
}

function checkMemory({ nodes, tasks }: ClusterState): readonly Finding[] {
  const memoryOf = (node: Node) => node.description?.resources.memoryBytes ?? 0;
  const active = nodes
    .filter((node) => absence(node) === undefined)
    .sort((a, b) => memoryOf(b) - memoryOf(a));
  const places = new Set(['', ...active.map(({ id }) => id)]);
  const counting = tasks.filter(
    ({ nodeId, status, desiredState }) =>
      desiredState === 'running' && places.has(nodeId) && !isTerminal(status.state),
  );
  const reservedBy = (task: Task) => reservationsOf(taskSpecOf(task)).memoryBytes;
  const reservedByAll = (some: readonly Task[]) => some.reduce((sum, task) => sum + reservedBy(task), 0);
  const [largest] = active;
  const [greediest] = counting
    .filter((task) => reservedBy(task) > 0)
    .sort((a, b) => reservedBy(b) - reservedBy(a));
  if (largest === undefined || greediest === undefined) {
    return [];
  }
  const reserved = reservedByAll(counting);
  const total = active.reduce((sum, node) => sum + memoryOf(node), 0);
  const found = {
    kind: 'memory-short',
    check: 'memory',
    node: '',
    command: `skein service update --reserve-memory LESS ${shellWord(greediest.serviceName)}`,
  } as const;
  if (reservedBy(greediest) > memoryOf(largest)) {
    const problem = `A task of ${greediest.serviceName} reserves ${bytesText(reservedBy(greediest))}, and the largest node has ${bytesText(memoryOf(largest))}.`;
    return [{ ...found, severity: 'critical', problem }];
  }
  const excess = (who: string, has: number) =>
    `Services reserve ${bytesText(reserved)}, and ${who} have ${bytesText(has)}. Add a node, or reserve less.`;
  if (reserved > total) {
    return [{ ...found, severity: 'critical', problem: excess('the active nodes', total) }];
  }
  // Tasks of global services end with their node.
  const ending = reservedByAll(counting.filter(({ slot, nodeId }) => slot === 0 && nodeId === largest.id));
  const left = total - memoryOf(largest);
  return active.length > 1 && reserved - ending > left
    ? [
        {
          ...found,
          severity: 'warning',
          isAdvice: true,
          problem: excess(`if ${nameOf(largest)} fails the other nodes`, left),
        },
      ]
    : [];
}

/**
 * The images that a drained node may need when it is active again. It has missed every update since its drain.
 * No registry has a pinned image, so nobody can pull it: other nodes send it.
 */
export function imagesFor(node: Node, services: Iterable<Service>): readonly string[] {
  const allowed =
    node.spec.availability === 'drain'
      ? [...services].filter(({ spec }) => placementAllows(spec.task.placement, node))
      : [];
  const pulled = allowed
    .map(({ spec }) => spec.task.container)
    .filter(({ imagePin }) => imagePin === undefined);
  return [...new Set(pulled.map(({ image }) => image))].slice(0, MAX_FACTS);
}

export function checkImages(node: Node, missing: readonly string[]): readonly Finding[] {
  return missing.length === 0
    ? []
    : [
        {
          kind: 'images-missing',
          // Many clusters keep their managers drained for good.
          severity: node.role === 'manager' ? 'note' : 'warning',
          check: 'images',
          isAdvice: true,
          node: nameOf(node),
          problem: `This drained node lacks ${counted(missing.length, 'image')} of services that may run there when it is active again.`,
          command: missing.map((image) => `skein pull ${shellWord(image)}`).join('; '),
        },
      ];
}
