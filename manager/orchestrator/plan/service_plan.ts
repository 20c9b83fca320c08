// Plans everything that one service needs, from one consistent view of the store: scale, heal, move, update.
import { isStoppedByUser } from '../../../shared/api/stack_labels.ts';
import { asReleased } from '../../../shared/model/dependency.ts';
import { isJob } from '../../../shared/model/job.ts';
import type { Service } from '../../../shared/model/service.ts';
import { isDirty } from '../../../shared/model/dirty_task.ts';
import { chooseNodes, leaveSteps } from './global.ts';
import { decideHandovers } from '../update/handover.ts';
import { type HealContext, replacement } from './heal.ts';
import { emptyInstance, groupInstances, type Instance } from './instance.ts';
import { planJob } from '../jobs/job_plan.ts';
import { decideMoves, healBesideMove } from './moves.ts';
import { type Decision, earlier, removalSteps, type Step } from './plan.ts';
import { noteRejections, type Rejections } from './rejections.ts';
import { chooseSlots, keepSlots, replicasOf } from './replicated.ts';
import { NO_MEMORY, type Part, type ServicePlan, type ServiceSnapshot } from './service_snapshot.ts';
import type { Surroundings } from './silence.ts';
import { stopSteps } from './stop.ts';
import { decideUpdate } from '../update/update.ts';
import { updateConfig } from '../../../shared/model/update_config.ts';

/** Pure: the same snapshot gives the same plan. An empty plan means that the service is in its desired state. */
export function planService(snapshot: ServiceSnapshot): ServicePlan {
  const { service, tasks } = snapshot;
  if (service === undefined) {
    return { steps: removalSteps('service removed', tasks), memory: NO_MEMORY };
  }
  if (isStoppedByUser(service.spec)) {
    return { steps: stopSteps(service, snapshot), memory: NO_MEMORY };
  }
  if (isJob(service.spec.mode)) {
    return planJob(service, snapshot);
  }
  const global = service.spec.mode.kind === 'global';
  const instances = groupInstances(tasks, global);
  const rejections = noteRejections(snapshot.memory.rejections, instances.values());
  const contextOf = (mayCreate: boolean): HealContext => ({
    ...healContext(service, snapshot, rejections),
    mayCreate,
  });
  const places = global
    ? globalPlaces(service, instances, snapshot, contextOf)
    : replicatedPlaces(service, instances, snapshot.part, contextOf);
  const healed = places.keep.map(({ instance, context }) => healBesideMove(instance, context));
  const moves = decideMoves(service, healed, contextOf(true), snapshot.part?.unseenMoves);
  const handovers = decideHandovers(healed, updateConfig(service), snapshot.now);
  const update = decideUpdate(service, healed, contextOf(true), snapshot.memory.run, snapshot.part?.unseen);
  const isRollBack = update.steps.some(({ changes }) => changes.some(({ kind }) => kind === 'roll-back'));
  // On a rollback, plan nothing else: other steps would still use the spec that failed.
  const others = isRollBack ? [] : [...healed, handovers, places, moves];
  const steps = [...others, update].flatMap((one) => one.steps);
  const wakeAtMs = [moves, ...healed, handovers, update].reduce<number | undefined>(
    (earliest, one: Decision) => earlier(earliest, one.wakeAtMs),
    undefined,
  );
  const memory = { run: update.run, rejections };
  return wakeAtMs === undefined ? { steps, memory } : { steps, memory, wakeAtMs };
}

export function healContext(
  service: Service,
  { nodes, ties, now }: Surroundings,
  rejections: Rejections,
): HealContext {
  const released = asReleased(service);
  return {
    nodes,
    ties,
    now,
    taskSpec: released.spec.task,
    isDirty: (task) => isDirty(released, task, nodes),
    mayCreate: true,
    rejections,
  };
}

interface Places {
  readonly keep: readonly { readonly instance: Instance; readonly context: HealContext }[];
  readonly steps: readonly Step[];
}

type ContextOf = (mayCreate: boolean) => HealContext;

function replicatedPlaces(
  service: Service,
  instances: ReadonlyMap<string, Instance>,
  part: Part | undefined,
  contextOf: ContextOf,
): Places {
  const { keep, drop, missing } =
    part === undefined
      ? chooseSlots(instances.values(), replicasOf(service))
      : keepSlots(instances, part.missing);
  const context = contextOf(true);
  const steps = drop.flatMap((instance) => removalSteps('scale down', instance.tasks));
  for (const slot of missing) {
    const instance = instances.get(String(slot)) ?? emptyInstance(String(slot), false);
    steps.push({ reason: 'scale up', changes: [replacement(instance, context)], isLasting: true });
  }
  return { keep: keep.map((instance) => ({ instance, context })), steps };
}

function globalPlaces(
  service: Service,
  instances: ReadonlyMap<string, Instance>,
  snapshot: ServiceSnapshot,
  contextOf: ContextOf,
): Places {
  const { keep, drop, missing } = chooseNodes(service, instances, snapshot.allNodes());
  const steps = drop.flatMap((instance) => leaveSteps(instance, snapshot.nodes));
  for (const nodeId of missing) {
    const instance = instances.get(nodeId) ?? emptyInstance(nodeId, true);
    const create = replacement(instance, contextOf(true));
    steps.push({ reason: 'node joined', changes: [create] });
  }
  return {
    keep: keep.map(({ instance, mayCreate }) => ({
      instance,
      context: contextOf(mayCreate),
    })),
    steps,
  };
}
