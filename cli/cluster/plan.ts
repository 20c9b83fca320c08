// Decides what `cluster up` does on each host. Pure. The first host says which cluster is meant. No step leaves a cluster,
// changes a node's role or installs an older package, and a plan with a problem is not carried out at all.
import { chooseAddress, withPort } from './address.ts';
import {
  type HostFacts,
  isInCluster,
  isOlder,
  type NodeFacts,
  type PackageFile,
  packageFor,
  type Wishes,
} from './facts.ts';
import {
  CLOCK_LIMIT_MS,
  CLOCK_WARNING_MS,
  clockGapMs,
  daemonProblems,
  needsPackage,
  packageProblems,
  systemProblems,
} from './host_checks.ts';

const LISTEN_PORT = 2377;
const DATA_PATH_PORT = 4789;
/** The fewest that survive the loss of one. */
const USUAL_MANAGERS = 3;

export interface HostPlan {
  readonly name: string;
  readonly address: string;
  readonly role: 'manager' | 'worker';
  readonly entry: 'init' | 'join' | 'member';
  /** Empty unless it is a member. */
  readonly nodeId: string;
  /** Undefined if the host is up to date. */
  readonly install: PackageFile | undefined;
  readonly installedVersion: string | undefined;
}

export interface Plan {
  readonly hosts: readonly HostPlan[];
  /** The name of the manager that is asked about the cluster. */
  readonly guide: string;
  /** Of the managers that work or will be added, with ports. */
  readonly managerAddresses: readonly string[];
  readonly listenPort: number;
  readonly dataPathPort: number;
  readonly problems: readonly string[];
  readonly notes: readonly string[];
}

interface Situation {
  readonly hosts: readonly HostFacts[];
  readonly first: HostFacts;
  readonly wishes: Wishes;
  /** Empty for a new cluster, and if no manager answers. */
  readonly nodes: readonly NodeFacts[];
  readonly listenPort: number;
  readonly dataPathPort: number;
}

export function planCluster(hosts: readonly HostFacts[], wishes: Wishes): Plan {
  const [first] = hosts;
  if (first === undefined) {
    throw new RangeError('a plan needs a host');
  }
  const guide =
    hosts.find(({ daemon }) => nodeOf(first, daemon?.cluster?.nodes ?? []) !== undefined) ?? first;
  const nodes = guide.daemon?.cluster?.nodes ?? [];
  const usedPort = Number(nodeOf(guide, nodes)?.managerAddress?.split(':').at(-1) ?? LISTEN_PORT);
  const listenPort = wishes.listenPort ?? usedPort;
  const dataPathPort = guide.daemon?.cluster?.dataPathPort ?? wishes.dataPathPort ?? DATA_PATH_PORT;
  const situation = { hosts, first, wishes, nodes, listenPort, dataPathPort };
  const managers = newManagers(situation);
  const pairs = hosts.map((host) => ({ host, plan: planHost(situation, host, managers.includes(host)) }));
  const plans = pairs.map(({ plan }) => plan);
  return {
    hosts: plans,
    guide: guide.name,
    managerAddresses: [
      ...nodes.flatMap(({ isWell, managerAddress }) => (isWell ? (managerAddress ?? []) : [])),
      ...pairs
        .filter(({ host }) => managers.includes(host))
        .map(({ plan }) => withPort(plan.address, listenPort)),
    ],
    listenPort,
    dataPathPort,
    problems: [
      ...pairs.flatMap(({ host, plan }) =>
        [
          ...systemProblems(host),
          ...packageProblems(host, wishes.packages),
          ...daemonProblems(host),
          ...(isInCluster(host) ? memberProblems(situation, host) : newcomerProblems(situation, host, plan)),
        ].map((problem) => `${host.name}: ${problem}`),
      ),
      ...clusterProblems(situation, plans),
    ],
    notes: [...notesOn(situation, managers.length)],
  };
}

/** The members that need the package: workers, then managers, and the leader last. */
export function upgradeOrder<H extends HostPlan>(
  hosts: readonly H[],
  nodes: readonly NodeFacts[],
): readonly H[] {
  const leader = nodes.find(({ isLeader }) => isLeader)?.id;
  const rank = ({ nodeId, role }: H) => Number(role === 'manager') + Number(nodeId === leader);
  return hosts.filter(isUpgrade).sort((one, other) => rank(one) - rank(other));
}

export function isUpgrade({ entry, install }: HostPlan): boolean {
  return entry === 'member' && install !== undefined;
}

/** A missing manager could cost the majority. A named node that is down may be down because of the last upgrade. */
export function upgradeBlockers(hosts: readonly HostPlan[], nodes: readonly NodeFacts[]): readonly string[] {
  const named = new Set(hosts.map(({ nodeId }) => nodeId));
  return nodes
    .filter((node) => !node.isWell && (isManager(node) || named.has(node.id)))
    .map(
      ({ hostname }) =>
        `node ${hostname} is down or unreachable: bring it back or remove it before an upgrade`,
    );
}

function isManager({ managerAddress }: NodeFacts): boolean {
  return managerAddress !== undefined;
}

function nodeOf({ daemon }: HostFacts, nodes: readonly NodeFacts[]): NodeFacts | undefined {
  return nodes.find(({ id }) => id === daemon?.nodeId);
}

/** The first new hosts fill the managers up, but never to an even number. */
function newManagers({ hosts, nodes, wishes }: Situation): readonly HostFacts[] {
  const newcomers = hosts.filter((host) => !isInCluster(host));
  const present = nodes.filter(isManager).length;
  const possible = Math.min(wishes.managers ?? USUAL_MANAGERS, present + newcomers.length);
  const odd = possible % 2 === 0 ? possible - 1 : possible;
  return newcomers.slice(0, Math.max(0, odd - present));
}

function planHost({ first, wishes, nodes }: Situation, host: HostFacts, isNewManager: boolean): HostPlan {
  const node = nodeOf(host, nodes);
  const file = packageFor(host, wishes.packages);
  const firstAddress = chooseAddress(first, wishes.advertised.get(first.name));
  const newEntry = host === first ? 'init' : 'join';
  return {
    name: host.name,
    address:
      host === first ? firstAddress : chooseAddress(host, wishes.advertised.get(host.name), firstAddress),
    role: isNewManager || (node !== undefined && isManager(node)) ? 'manager' : 'worker',
    entry: isInCluster(host) ? 'member' : newEntry,
    nodeId: node?.id ?? '',
    install: file !== undefined && needsPackage(host, file.version) ? file : undefined,
    installedVersion: host.installed?.version,
  };
}

function* memberProblems({ first, nodes }: Situation, host: HostFacts): Generator<string> {
  if (nodeOf(host, nodes) !== undefined || host.daemon?.state === 'locked') {
    return;
  }
  if (host === first) {
    const reason = host.daemon?.error ? ` (${host.daemon.error})` : '';
    yield `no working manager of its cluster is among these hosts${reason}: name one, or run skein doctor there`;
  } else if (nodes.length > 0) {
    yield `it belongs to another cluster than ${first.name}, or was removed: leave it out, or run skein swarm leave there`;
  } else if (!isInCluster(first)) {
    yield `it belongs to a cluster, and ${first.name} does not: leave it out, or name it first to extend its cluster`;
  }
}

function* newcomerProblems(
  situation: Situation,
  host: HostFacts,
  { address, role }: HostPlan,
): Generator<string> {
  const { first, listenPort, dataPathPort, nodes } = situation;
  if (host.daemon === undefined && host.hasClusterState) {
    // It may be a member whose skeind is stopped, so the ports may be its own. `daemonProblems` refuses it.
    return;
  }
  if (address === '') {
    yield `it has no fitting address: give --advertise-addr ${host.name}=ADDRESS`;
  }
  if (role === 'manager' && host.takenPorts.includes(`${listenPort}/tcp`)) {
    yield `port ${listenPort}/tcp is in use, perhaps by Docker Swarm: free it, or give --listen-port`;
  }
  if (host.takenPorts.includes(`${dataPathPort}/udp`)) {
    const flag = nodes.length === 0 ? ', or give --data-path-port' : '';
    yield `port ${dataPathPort}/udp is in use, perhaps by Docker Swarm: free it${flag}`;
  }
  if (clockGapMs(host, first) >= CLOCK_LIMIT_MS) {
    yield clockAdvice(host, first);
  }
}

function* clusterProblems(
  { wishes, nodes, dataPathPort }: Situation,
  plans: readonly HostPlan[],
): Generator<string> {
  const owners = new Map<string, string>();
  for (const { name, address } of plans) {
    if (address !== '' && owners.has(address)) {
      yield `${owners.get(address)} and ${name} both have the address ${address}: name each host once, or give --advertise-addr`;
    }
    owners.set(address, name);
  }
  if (wishes.dataPathPort !== undefined && wishes.dataPathPort !== dataPathPort) {
    yield `the cluster's tunnels use port ${dataPathPort}, which cannot change: leave out --data-path-port`;
  }
  if (plans.some(isUpgrade)) {
    yield* upgradeBlockers(plans, nodes);
  }
}

function* notesOn({ hosts, first, nodes, wishes }: Situation, addedManagers: number): Generator<string> {
  for (const host of hosts.filter((one) => clockGapMs(one, first) >= CLOCK_WARNING_MS)) {
    yield `${host.name}: ${clockAdvice(host, first)}`;
  }
  const managers = nodes.filter(isManager).length + addedManagers;
  if (wishes.managers !== undefined && wishes.managers !== managers) {
    yield `the number of managers will be ${managers}, not ${wishes.managers}: add hosts, or use skein node promote and demote`;
  }
  const named = new Set(hosts.map(({ daemon }) => daemon?.nodeId));
  for (const { id, hostname, version } of nodes) {
    if (!named.has(id) && version !== '' && wishes.packages.some((file) => isOlder(version, file.version))) {
      yield `node ${hostname} is not named, and stays at ${version}`;
    }
  }
}

function clockAdvice(host: HostFacts, first: HostFacts): string {
  const seconds = Math.round(clockGapMs(host, first) / 1_000);
  return `its clock is ${seconds} s from that of ${first.name}: run timedatectl set-ntp true on both`;
}
