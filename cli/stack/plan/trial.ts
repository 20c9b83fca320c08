// Lets the leader check each service of a plan before anything changes. It leaves out what only earlier steps make possible.
import { ruleLabel } from '../../../shared/api/domain_rule_names.ts';
import { VIRTUAL_IPS_LABEL } from '../../../shared/api/stack_labels.ts';
import { ApiError, type Client } from '../../client/client.ts';
import { atNewestVersion } from '../../client/out_of_sequence.ts';
import type { Port, Service, ServiceSpec } from '../../client/types.ts';
import {
  type ClusterState,
  DEPENDS_ON_LABEL,
  dataMounts,
  dependenciesOf,
  hasFeature,
  isOneOff,
  without,
} from '../model.ts';
import { usersOutside } from '../network_users.ts';
import { modeOf } from './difference.ts';
import {
  domainOwners,
  isEntryPort,
  publishesEntryPort,
  withoutDomains,
  withoutDomainsOfOthers,
} from './domains.ts';
import { sharesWrites } from './gaps.ts';
import { fixedPorts, portKey, predecessorsOf } from './order.ts';
import type { Plan } from './plan.ts';
import type { Step } from './step.ts';
import { withUpdateSettings } from './updates.ts';
import { callEach } from '../read_cluster.ts';
import { hasNewImage, idsIn, requestOf } from './request.ts';

/** Ends the name under which a service is tried beside itself. */
const TWIN = 'skein-twin';

const DATA_RULES = [
  ['secret', ruleLabel('login')],
  ['config', ruleLabel('page')],
] as const;

type ObstacleKind = 'passing' | 'data' | 'no-room' | 'no-node';

interface Forecast {
  readonly Warnings: readonly string[];
  readonly Waiting: number;
  readonly Obstacle: string;
  readonly ObstacleKind?: ObstacleKind;
  /** The service of this stack whose database the step would serve too. */
  readonly Rival?: string;
  /** With `Replaced`, an entry holds only if the step takes the place of that service. */
  readonly LeftData?: readonly { readonly Text: string; readonly Replaced: string }[];
}

/** @returns the plan with the leader's remarks */
export async function tryPlan(api: Client, plan: Plan, cluster: ClusterState): Promise<Plan> {
  const ids = idsIn(cluster);
  const twin = `${plan.stack}_${TWIN}`;
  const networks = new Set(
    cluster.networks.filter((one) => !plan.displacedNetworks.includes(one)).map(({ Name }) => Name),
  );
  const ownPorts = new Set(cluster.services.flatMap(({ Spec }) => fixedPorts(Spec)).map(portKey));
  const owners = domainOwners(cluster.services.map(({ Spec }) => Spec));
  const hasProxy = cluster.services.some(({ Spec }) => publishesEntryPort(Spec));
  const isOwn = (port: Port) => ownPorts.has(portKey(port)) || (owners.size > 0 && isEntryPort(port));
  const changed = plan.steps.filter(({ action }) => action !== 'keep');
  const updated = new Set(changed.flatMap(({ stored }) => stored?.Spec.Name ?? []));
  const trialSpec = (step: Step): ServiceSpec => {
    const spec = requestOf(step, ids);
    const Networks = spec.TaskTemplate.Networks?.filter(({ Target }) => networks.has(Target)) ?? [];
    const Ports = spec.EndpointSpec?.Ports?.filter((port) => !isOwn(port)) ?? [];
    const isWhole = Networks.length === spec.TaskTemplate.Networks?.length && !changesMode(step);
    const labels = isWhole ? (spec.Labels ?? {}) : without(spec.Labels, VIRTUAL_IPS_LABEL);
    // The secret of a login and the config of a page may come only with the deploy. The plan has checked them.
    const unsent = DATA_RULES.filter(([kind, label]) => !ids.has(`${kind} ${labels[label]}`));
    const ready = unsent.map(([, label]) => label).reduce(without, labels);
    return {
      ...spec,
      Name: changesMode(step) ? twin : spec.Name,
      Labels: dependenciesOf(spec, updated).some(({ name }) => updated.has(name))
        ? without(ready, DEPENDS_ON_LABEL)
        : ready,
      TaskTemplate: { ...spec.TaskTemplate, Networks },
      EndpointSpec: { ...spec.EndpointSpec, Ports },
    };
  };
  const [warnings, problems] = [[...plan.warnings], [...plan.problems]];
  const leftData = [...unknownLeftData(changed, cluster)];
  const dropped = new Set(
    [...plan.removedFirst, ...plan.removedLast, ...plan.orphans].map(({ Spec }) => Spec.Name),
  );
  const tryStep = (step: Step) =>
    forecast(
      api,
      hasProxy ? withoutDomains(trialSpec(step)) : withoutDomainsOfOthers(trialSpec(step), owners),
      changesMode(step) ? undefined : step.stored,
    );
  const revised = new Map<Step, Step>();
  /** A start-first that nobody asked for must not keep an update from a full cluster. */
  const tryOrders = async (step: Step) => {
    const first = await tryStep(step);
    if (first.Waiting === 0 || step.fallback === undefined) {
      return first;
    }
    const stopsFirst = { ...step, spec: withUpdateSettings(step.spec, step.fallback) };
    const second = await tryStep(stopsFirst);
    if (second.Waiting > 0) {
      return first;
    }
    revised.set(step, stopsFirst);
    warnings.push(`${step.spec.Name} is updated stop-first, because no node has room for a second task`);
    return second;
  };
  await callEach(changed, async (step) => {
    const { Name } = step.spec;
    const named = (text: string) =>
      `${Name}: ${text.replace('Error response from daemon: ', '').replaceAll(twin, Name)}`;
    try {
      await tryInheritedHomes(api, step, plan);
      const { Warnings, Waiting, Obstacle, ObstacleKind, Rival, LeftData = [] } = await tryOrders(step);
      const kind = ObstacleKind ?? kindFromOlder(Obstacle);
      const left = LeftData.filter(({ Replaced }) => ['', Name].includes(Replaced) || dropped.has(Replaced));
      leftData.push(...left.map(({ Text }) => Text.replaceAll(twin, Name)));
      warnings.push(...Warnings.filter((text) => !left.some(({ Text }) => Text === text)).map(named));
      if (Rival !== undefined) {
        problems.push(...rivalProblems(Rival, step, plan, named(Obstacle)));
      } else if (Waiting > 0 && kind !== 'passing') {
        (stopsDeploy(kind, step, plan) ? problems : warnings).push(named(Obstacle));
      }
    } catch (error) {
      if (!(error instanceof ApiError)) {
        throw error;
      }
      problems.push(named(error.message));
    }
  });
  const users = await usersOutside(
    api,
    plan.stack,
    [...plan.displacedNetworks, ...plan.prunedNetworks],
    isOneOff,
  );
  for (const { Name } of plan.displacedNetworks.filter((one) => users.has(one.Name))) {
    problems.push(
      `network ${Name} must go, but ${users.get(Name)} outside the stack uses it: remove that, or give the new network another name and subnet`,
    );
  }
  const prunedNetworks = plan.prunedNetworks.filter(({ Name }) => !users.has(Name));
  return {
    ...plan,
    prunedNetworks,
    steps: plan.steps.map((step) => revised.get(step) ?? step),
    leftData,
    warnings,
    problems,
  };
}

/** A leader before 1.3.0 does not say what a service leaves behind. */
function unknownLeftData(steps: readonly Step[], { nodes }: ClusterState): readonly string[] {
  const leader = nodes.find(({ ManagerStatus }) => ManagerStatus?.Leader);
  if (leader === undefined || hasFeature(leader, 'data-rules')) {
    return [];
  }
  const losesMount = ({ spec, stored }: Step) => {
    const kept = new Set(dataMounts(spec).map(({ Source, Target }) => `${Source} ${Target}`));
    const before = stored === undefined ? [] : dataMounts(stored.Spec);
    return before.some(({ Source, Target, ReadOnly }) => !ReadOnly && !kept.has(`${Source} ${Target}`));
  };
  return steps
    .filter(losesMount)
    .map(
      ({ spec }) =>
        `${spec.Name} gets other mounts, and may leave data behind. To know more, upgrade the managers`,
    );
}

/** The leader can try any other step as an update. This one is tried as a second service. */
function changesMode({ spec, stored }: Step): boolean {
  return stored !== undefined && modeOf(spec) !== modeOf(stored.Spec);
}

/** None if the deploy removes the first server before it sends the step. */
function rivalProblems(rival: string, { spec }: Step, plan: Plan, refusal: string): readonly string[] {
  if (rival === spec.Name || plan.removedFirst.some(({ Spec }) => Spec.Name === rival)) {
    return [];
  }
  const isInFile = plan.steps.some((step) => step.spec.Name === rival);
  return [
    isInFile ? refusal : `${spec.Name} needs the database that ${rival} still uses: remove that with --prune`,
  ];
}

/**
 * A service that is created again, or under a new name, gets its homes only when the old one is gone. So its constraints
 * are tried on the old one. That also holds if the old one runs on, because the leader would take the two for a cluster.
 * @throws ApiError if they exclude a home
 */
async function tryInheritedHomes(api: Client, step: Step, plan: Plan): Promise<void> {
  const { Placement } = step.spec.TaskTemplate;
  if (!Placement?.Constraints?.length) {
    return;
  }
  const replaced = changesMode(step) && step.stored !== undefined ? [step.stored] : [];
  const sources = new Set(dataMounts(step.spec).map(({ Source }) => Source));
  const others = [
    ...plan.removedFirst,
    ...plan.removedLast,
    ...(sharesWrites(step.spec) ? [] : plan.orphans),
  ];
  for (const old of [...replaced, ...predecessorsOf([step], others)]) {
    const { TaskTemplate: task } = old.Spec;
    const Mounts = dataMounts(old.Spec).filter(({ Source }) => sources.has(Source));
    const TaskTemplate = { ...task, Placement, ContainerSpec: { ...task.ContainerSpec, Mounts } };
    // The leader looks past a global service by itself.
    if (Mounts.length > 0 && old.Spec.Mode?.Global === undefined) {
      await forecast(api, { ...old.Spec, TaskTemplate }, old);
    }
  }
}

/** A replica that waits already, for example for a dead node, must not keep new code from the others. */
function stopsDeploy(kind: ObstacleKind, own: Step, { steps, removedFirst }: Plan): boolean {
  const moves = ({ changes }: Step) =>
    changes.some((change) => /^(?:Resources|Replicas|Placement|Mode)/.test(change));
  // Other steps may make room, but none makes a node meet a constraint.
  const mayMakeRoom = () =>
    removedFirst.length > 0 || own.action === 'replace' || steps.some((step) => step !== own && moves(step));
  return (
    (own.stored === undefined || moves(own)) && (kind === 'no-node' || (kind === 'no-room' && !mayMakeRoom()))
  );
}

/** A leader before 1.2.0 sends only the text. */
function kindFromOlder(obstacle: string): ObstacleKind {
  if (obstacle.startsWith('no suitable node')) {
    return /insufficient|in use/.test(obstacle) ? 'no-room' : 'no-node';
  }
  return obstacle.startsWith('waiting') ? 'passing' : 'data';
}

function forecast(api: Client, body: ServiceSpec, stored: Service | undefined): Promise<Forecast> {
  return stored === undefined
    ? api.post('/skein/dry-run/services/create', { body })
    : atNewestVersion(api, stored, (version) =>
        api.post(`/skein/dry-run/services/${stored.ID}/update`, {
          query: { version, resolveImage: hasNewImage(body, stored) },
          body,
        }),
      );
}
