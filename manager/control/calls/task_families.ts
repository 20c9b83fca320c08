// Numbers the families of one streamed list of tasks (`shared/protocol/task_stream.ts`), and cuts the list into messages.
import type { Task } from '../../../shared/model/task.ts';
import { isPlain, oncePerSiblings } from '../../../shared/model/task_parts.ts';
import {
  type ListedTask,
  listedAlone,
  MAX_FAMILIES,
  NO_FAMILY,
} from '../../../shared/protocol/task_stream.ts';
import { inBatches, ownWeight, sharedWeight, taskWeight } from '../../store/commit/weight.ts';

/** Estimated bytes of the shared parts that the reader must keep. */
const MAX_KEPT_WEIGHT = 64 * 1024 * 1024;

export class TaskFamilies {
  private readonly familyOf = oncePerSiblings((task) => ({ number: NO_FAMILY, weight: sharedWeight(task) }));
  /** Estimated bytes of each family's shared part, by its number. */
  private readonly weights = [0];
  private keptWeight = 0;
  private readonly most: number;

  constructor({ takesFamilies = false }: { readonly takesFamilies?: boolean }) {
    this.most = takesFamilies ? MAX_FAMILIES : 0;
  }

  /** A sibling weighs as much as a whole task, because the reader renders a message in one turn. */
  messagesOf(tasks: readonly Task[]): Iterable<readonly ListedTask[]> {
    return inBatches(
      tasks.map((task) => this.listed(task)),
      ({ kind, family, task }) =>
        kind === 'whole' ? taskWeight(task) : (this.weights[family] ?? 0) + ownWeight(task),
    );
  }

  private listed(task: Task): ListedTask {
    if (!isPlain(task)) {
      return listedAlone(task);
    }
    const family = this.familyOf(task);
    if (family.number !== NO_FAMILY) {
      return { kind: 'sibling', family: family.number, task };
    }
    if (this.weights.length <= this.most && this.keptWeight + family.weight <= MAX_KEPT_WEIGHT) {
      family.number = this.weights.length;
      this.weights.push(family.weight);
      this.keptWeight += family.weight;
    }
    return { kind: 'whole', family: family.number, task };
  }
}
