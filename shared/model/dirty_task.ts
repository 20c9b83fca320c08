// Decides whether a task is dirty: it differs from its service's spec, so an update must replace it. Changes of
// labels, rules of domains, scale or update policy make no task dirty, except a domain for a task without an overlay.
// New registry credentials matter only to a task that has not pulled its image.
import { memoWith } from '../memo.ts';
import type { EndpointSpec } from './networks/endpoint.ts';
import type { Service, TaskSpec } from './service.ts';
import { type Task, taskStateRank } from './task.ts';
import { isOfNewestRun } from './job.ts';
import type { Id } from './meta.ts';
import { hasDomains, withoutRules } from './networks/domains.ts';
import type { Node } from './node.ts';
import { placementAllows } from './placement/placement_allows.ts';
import { same } from './same.ts';

const DEFAULT_ENDPOINT: EndpointSpec = { mode: 'vip', ports: [] };

/** True when the task must be replaced to meet the spec of its service. */
export function isDirty(service: Service, task: Task, nodes: (nodeId: Id) => Node | undefined): boolean {
  if (task.jobIteration !== undefined) {
    return !isOfNewestRun(service, task);
  }
  if (task.work === 'address-claim' || task.specVersion === service.specVersion) {
    return false;
  }
  if (task.endpoint !== undefined && !same(task.endpoint.spec, service.spec.endpoint ?? DEFAULT_ENDPOINT)) {
    return true;
  }
  if (hasDomains(service.spec) && lacksOverlay(task)) {
    return true;
  }
  const { withImage, withoutImage } = comparison(task.spec, service.spec.task);
  const difference = hasImage(task) ? withImage : withoutImage;
  return difference === 'constraints' ? !meetsConstraints(service, task, nodes) : difference === 'more';
}

/** No proxy reaches such a task. Its successor gets an address on the ingress network. */
function lacksOverlay({ status, networks }: Task): boolean {
  return status.state !== 'new' && !networks.some(({ addresses }) => addresses.length > 0);
}

type Difference = 'none' | 'constraints' | 'more';

interface Comparison {
  readonly withImage: Difference;
  readonly withoutImage: Difference;
}

/** By the task's spec. Siblings share it, and an update asks about each of them many times. */
const comparison = memoWith(
  (actual: TaskSpec, wanted: TaskSpec): Comparison => ({
    withImage: differenceOf(withoutCredentials(wanted), withoutCredentials(actual)),
    withoutImage: differenceOf(wanted, actual),
  }),
);

/** As in Swarm: if only the constraints differ, a task stays where its node meets the new ones. */
function differenceOf(wantedSpec: TaskSpec, actualSpec: TaskSpec): Difference {
  const wanted = { ...wantedSpec, container: withoutRules(wantedSpec.container) };
  const actual = { ...actualSpec, container: withoutRules(actualSpec.container) };
  if (same(wanted, actual)) {
    return 'none';
  }
  return same(withoutConstraints(wanted), withoutConstraints(actual)) ? 'constraints' : 'more';
}

/** As in Swarm: true from ready to running, unless the task should end. */
function hasImage({ status, desiredState }: Task): boolean {
  const rank = taskStateRank(status.state);
  const running = taskStateRank('running');
  return rank >= taskStateRank('ready') && rank <= running && taskStateRank(desiredState) <= running;
}

function withoutCredentials(spec: TaskSpec): TaskSpec {
  const { registryAuth: _, ...container } = spec.container;
  return { ...spec, container };
}

function withoutConstraints(spec: TaskSpec): TaskSpec {
  const placement = spec.placement ?? { constraints: [], preferences: [], maxReplicas: 0, platforms: [] };
  return { ...spec, placement: { ...placement, constraints: [] } };
}

function meetsConstraints(service: Service, task: Task, nodes: (nodeId: Id) => Node | undefined): boolean {
  const node = nodes(task.nodeId);
  return node !== undefined && placementAllows(service.spec.task.placement, node);
}
