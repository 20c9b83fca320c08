// Chooses the nodes on which a global service has its tasks.
import type { Node } from '../../../shared/model/node.ts';
import type { Service } from '../../../shared/model/service.ts';
import { placementAllows } from '../../../shared/model/placement/placement_allows.ts';
import { canRun } from '../../../shared/model/placement/processor.ts';
import { containerSpecOf } from '../../../shared/model/task_spec.ts';
import { orphanChanges } from './heal.ts';
import { type Instance, isWanted, mustLeave, type NodeLookup } from './instance.ts';
import { type Change, removalSteps, type Step } from './plan.ts';

export interface NodeChoice {
  /** Instances on nodes that may keep their task. `mayCreate` is false on paused nodes. */
  readonly keep: readonly { readonly instance: Instance; readonly mayCreate: boolean }[];
  /** Instances on nodes that are gone, drained, not allowed by the constraints, or unable to run the image. */
  readonly drop: readonly Instance[];
  /** Ids of nodes that lack a task. */
  readonly missing: readonly string[];
}

/** Drained and lost nodes lose their task. Paused nodes keep it. Active ready nodes get one. */
export function chooseNodes(
  service: Service,
  instances: ReadonlyMap<string, Instance>,
  nodes: Iterable<Node>,
): NodeChoice {
  const keep: { instance: Instance; mayCreate: boolean }[] = [];
  const missing: string[] = [];
  const kept = new Set<string>();
  const { imagePin } = service.spec.task.container;
  for (const node of nodes) {
    if (mustLeave(node) || !placementAllows(service.spec.task.placement, node)) {
      continue;
    }
    const instance = instances.get(node.id);
    const fits = canRun(node, imagePin);
    if (!fits && !runsAnyway(instance, imagePin?.id)) {
      continue;
    }
    const active = fits && node.spec.availability === 'active';
    if (instance !== undefined && instance.tasks.length > 0) {
      kept.add(node.id);
      keep.push({ instance, mayCreate: active });
    } else if (active && node.status.state === 'ready') {
      missing.push(node.id);
    }
  }
  return { keep, drop: [...instances.values()].filter((instance) => !kept.has(instance.key)), missing };
}

/** Releases before 1.2.0 placed tasks on any processor. One that runs there, by emulation or from its node's own image, stays. */
function runsAnyway(instance: Instance | undefined, imageId: string | undefined): boolean {
  return (instance?.tasks ?? []).some(
    (task) =>
      isWanted(task) && task.status.state === 'running' && containerSpecOf(task).imagePin?.id === imageId,
  );
}

/** The service may not run on this node any more, so its tasks stop. If the node left the cluster, they are removed. */
export function leaveSteps(instance: Instance, nodes: NodeLookup): Step[] {
  if (nodes(instance.key) === undefined) {
    return removalSteps('node removed', instance.tasks);
  }
  const changes: Change[] = instance.tasks
    .filter(isWanted)
    .map((task) => ({ kind: 'desire', taskId: task.id, state: 'shutdown' }));
  changes.push(...orphanChanges(instance.tasks, nodes));
  return changes.length > 0 ? [{ reason: 'node not eligible', changes }] : [];
}
