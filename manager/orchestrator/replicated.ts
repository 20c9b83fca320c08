// Chooses the slots that a replicated service keeps, gives up and fills.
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
  const ranked = rank(occupied.sort((a, b) => a.slot - b.slot));
  const keep = ranked.slice(0, replicas).sort((a, b) => a.slot - b.slot);
  const drop = ranked.slice(replicas);
  const taken = new Set(keep.map((instance) => instance.slot));
  const missing: number[] = [];
  const wanted = Math.min(replicas - taken.size, MAX_NEW_SLOTS);
  for (let slot = 1; missing.length < wanted; slot += 1) {
    if (!taken.has(slot)) {
      missing.push(slot);
    }
  }
  return { keep, drop, missing };
}

/** Best first: running instances before others, then by position among the service's running tasks on the same node. */
function rank(instances: readonly Instance[]): Instance[] {
  const onNode = new Map<string, number>();
  const positions = new Map<Instance, number>();
  for (const instance of instances) {
    const running = instance.tasks.find((task) => isWanted(task) && task.status.state === 'running');
    if (running === undefined || running.status.unready) {
      positions.set(instance, Number.MAX_SAFE_INTEGER);
      continue;
    }
    const position = onNode.get(running.nodeId) ?? 0;
    onNode.set(running.nodeId, position + 1);
    positions.set(instance, position);
  }
  return [...instances].sort((a, b) => (positions.get(a) ?? 0) - (positions.get(b) ?? 0) || a.slot - b.slot);
}
