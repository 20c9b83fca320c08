// Parts of a spec that earlier releases silently drop. Each node lists the parts that it knows among its plugins. A
// manager accepts such a part only when every node knows it, so that no node runs half of a spec. New forms of the log
// are listed in the same way.
import { memo } from '../memo.ts';
import type { EnginePlugin, Node, NodeDescription } from './node.ts';

const FEATURES = [
  // Whether what is mounted below a read-only mount is read-only too.
  'mount-depth',
  // Log drivers that send to a server, `mode=non-blocking`, and all of Docker's fields in a tag.
  'log-drivers',
  // Services on bridge, macvlan and ipvlan networks.
  'local-networks',
  // Secrets and configs that are templates.
  'data-templates',
  // Later versions of secrets and configs, and references to them.
  'data-versions',
  // The modes of jobs, their runs and schedules.
  'jobs',
  // The labels by which a service scales itself, and the autoscaler's status.
  'autoscale',
  // Specs with the pin of an image, and images that travel between nodes.
  'image-sharing',
  // Drains in order, and rebalances.
  'moves',
  // Start order, canaries, deadlines of updates, and the history of a service.
  'rollouts',
  // Privileges of services, and the cluster's policy about them.
  'privileges',
  // Readiness checks, and tasks that run without being ready.
  'readiness',
  // The names of generic resources that a task holds.
  'named-resources',
  // Driver options of a service's networks.
  'endpoint-options',
  // Swap and swappiness of a service.
  'swap',
  // Attributes, variables and the parts of the command in a log tag.
  'log-tag-details',
  // Rotation of the root certificate.
  'root-rotation',
  // Log entries and snapshots that have each spec once. Only managers need it.
  'compact-log',
  // Records of where data has its home. A worker that lists it reports all its volumes and bound folders.
  'data-homes',
  // Records of moves of volumes, and a node's steps in them.
  'data-moves',
  // Ports on some addresses, updates that wait for their dependencies, fixed virtual IPs, and questions about paths.
  'stacks',
  // The settings and outcomes of backups. A node that lists it runs restic for the leader.
  'backups',
  // Domains and their certificates. A node that lists it can be an entry node.
  'domains',
  // Retention by periods, the repository's id, and append-only targets. A node that lists it leaves out subfolders.
  'backup-rules',
  // The marks of data, and what came with them in 1.2.0. A node that lists it checks them before it starts a task.
  'data-marks',
  // A node that lists it keeps an image's volumes for the next task of a stack, and guards files that users may own.
  'stack-data',
  // Stopped services, and one-off commands. A node that lists it lets a client start the task of such a command.
  'stack-commands',
  // Hooks after a container's start and before its stop, and tasks in the network of another task.
  'compose-keys',
  // Records of operations, stacks and releases. Only managers need it.
  'operations',
  // The cluster's limits for kept logs. A node that lists it keeps the logs of removed tasks, and searches them.
  'kept-logs',
  // Channels of alerts, and what was sent to them. Only managers need it.
  'alerts',
  // Grants and their roles. Only managers need it.
  'access',
  // A service that reserves a generic resource by its name. Only managers need it.
  'wanted-names',
  // Rules of domains, trusted proxies, and the tokens of challenges. An entry node that lists it enforces them.
  'domain-rules',
  // A node that lists it fetches the second copy of an image when the leader says so. A manager keeps which
  // nodes run their own image for their processor.
  'image-copies',
  // Records of mirrors. A node that lists it takes orders for their disks, if it has DRBD.
  'mirrors',
  // Marks that count, databases that a node has seen, data that a service has left, and the choice of a copy.
  'data-rules',
  // The leader's list of findings, and what it rests on: answers of sites, checked backups, and every disk with data.
  'findings',
  // A node that lists it gets the images for a mirror that it keeps, when the leader says so.
  'mirror-images',
  // The recent commits of a release. Only managers need it.
  'release-commits',
] as const;

export type Feature = (typeof FEATURES)[number];

const PLUGIN_TYPE = 'Feature';

/** What a node of this release lists. */
export const FEATURE_PLUGINS: readonly EnginePlugin[] = FEATURES.map((name) => ({ type: PLUGIN_TYPE, name }));

/** Why a part of a spec cannot be taken yet, and what to do; undefined when every node knows it. */
export function upgradeProblem(
  nodes: Iterable<Node>,
  feature: Feature,
  part: string,
  who = 'node',
): string | undefined {
  for (const { id, description } of nodes) {
    if (description === undefined) {
      return `${part} needs this release on every ${who}, but node ${id} has joined and not connected yet: wait for it, or remove it with "skein node rm --force ${id}"`;
    }
    if (!featuresOf(description).has(feature)) {
      return `${part} needs this release on every ${who}: upgrade ${description.hostname} first`;
    }
  }
  return undefined;
}

/** Each new service asks every node. Lists of plugins never change, and most nodes share one. */
const featuresAmong = memo((plugins: NodeDescription['engine']['plugins']): ReadonlySet<string> => {
  const names = plugins.filter(({ type }) => type === PLUGIN_TYPE).map(({ name }) => name);
  return FEATURES.every((feature) => names.includes(feature)) ? ALL_FEATURES : new Set(names);
});
const ALL_FEATURES: ReadonlySet<string> = new Set(FEATURES);

function featuresOf({ engine }: NodeDescription): ReadonlySet<string> {
  return featuresAmong(engine.plugins);
}

export function hasFeature({ description }: Node, feature: Feature): boolean {
  return description !== undefined && featuresOf(description).has(feature);
}

/** Like `upgradeProblem`, for what workers need not know. */
export function managerUpgradeProblem(
  nodes: Iterable<Node>,
  feature: Feature,
  part: string,
): string | undefined {
  return upgradeProblem(
    [...nodes].filter(({ role }) => role === 'manager'),
    feature,
    part,
    'manager',
  );
}

/** False for a node that has not described itself yet. */
export function isEarlierRelease(node: Node): boolean {
  return (
    node.description !== undefined &&
    FEATURES.some((feature) => upgradeProblem([node], feature, '') !== undefined)
  );
}
