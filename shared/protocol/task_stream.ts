// The items of a streamed list of tasks. Siblings share their spec (`model/task_parts.ts`), which is most of their bytes.
// So only the first of them travels whole. It gives their family a number, which holds until the stream ends.
import type { Task } from '../model/task.ts';
import type { OwnPart } from '../model/task_parts.ts';

/** No later item refers to this task. */
export const NO_FAMILY = 0;
/** The reader keeps a task of each family. Tasks of further families travel whole. */
export const MAX_FAMILIES = 16_384;

export type ListedTask =
  | { readonly kind: 'whole'; readonly family: number; readonly task: Task }
  | { readonly kind: 'sibling'; readonly family: number; readonly task: OwnPart };

export function listedAlone(task: Task): ListedTask {
  return { kind: 'whole', family: NO_FAMILY, task };
}
