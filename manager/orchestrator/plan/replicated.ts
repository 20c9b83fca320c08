// Chooses the slots that a replicated service keeps, gives up and fills.
import type { Service } from '../../../shared/model/service.ts';
import { type Instance, isWanted } from './instance.ts';

export interface SlotChoice {
  readonly keep: readonly Instance[];
  readonly drop: readonly Instance[];
  /** Slot numbers to fill, ascending, at most `MAX_NEW_SLOTS`. */
  readonly missing: readonly number[];
}

/** Slots filled by one plan. Other services wait meanwhile, for about a second. */
export const MAX_NEW_SLOTS = 5_000;

/**
 * An instance with any task occupies its slot, even if that task has ended for good. Scaling down gives up slots without a
 * running task first, then those on the nodes with most tasks of the service, as Swarm does. Of equals, the higher slot goes.
 */
export function chooseSlots(instances: Iterable<Instance>, replicas: number): SlotChoice {
  const occupied = [...instances].filter(({ tasks }) => tasks.length > 0);
  occupied.sort((a, b) => a.slot - b.slot);
  const ranked = occupied.length > replicas ? rank(occupied, servingNode) : occupied;
  const keep = ranked.slice(0, replicas).sort((a, b) => a.slot - b.slot);
  const drop = ranked.slice(replicas);
  const missing: number[] = [];
  const wanted = Math.min(replicas - keep.length, MAX_NEW_SLOTS);
  const taken = new Set(wanted > 0 ? keep.map((instance) => instance.slot) : []);
  for (let slot = 1; missing.length < wanted; slot += 1) {
    if (!taken.has(slot)) {
      missing.push(slot);
    }
  }
  return { keep, drop, missing };
}

/** Keeps every occupied slot, and fills those of `free` that are still free. */
export function keepSlots(instances: ReadonlyMap<string, Instance>, free: readonly number[]): SlotChoice {
  const keep = [...instances.values()]
    .filter(({ tasks }) => tasks.length > 0)
    .sort((a, b) => a.slot - b.slot);
  return { keep, drop: [], missing: free.filter((slot) => !instances.get(String(slot))?.tasks.length) };
}

export function replicasOf(service: Service | undefined): number {
  return service?.spec.mode.kind === 'replicated' ? service.spec.mode.replicas : 0;
}

/** The node of the instance's task that runs and is ready. */
export function servingNode({ tasks }: Instance): string | undefined {
  const running = tasks.find((task) => isWanted(task) && task.status.state === 'running');
  return running?.status.unready ? undefined : running?.nodeId;
}

/** Best first: running slots before others, then by position among the service's running tasks on the same node. */
export function rank<T, Node>(ascending: readonly T[], nodeOf: (slot: T) => Node | undefined): T[] {
  const onNode = new Map<Node, { count: number }>();
  const byPosition: T[][] = [];
  const idle: T[] = [];
  for (const slot of ascending) {
    const nodeId = nodeOf(slot);
    if (nodeId === undefined) {
      idle.push(slot);
      continue;
    }
    const seen = onNode.get(nodeId) ?? { count: 0 };
    if (seen.count === 0) {
      onNode.set(nodeId, seen);
    }
    const position = seen.count++;
    byPosition[position] ??= [];
    byPosition[position].push(slot);
  }
  // `flat` would take longer than all of the above.
  const ranked: T[] = [];
  for (const slots of [...byPosition, idle]) {
    for (const slot of slots) {
      ranked.push(slot);
    }
  }
  return ranked;
}
