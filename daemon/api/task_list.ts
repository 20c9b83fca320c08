// Gets lists of tasks from the leader. A long list comes in slices, so that neither the leader nor this daemon stands
// still for it.
import { SkeinError } from '../../shared/errors.ts';
import type { Task } from '../../shared/model/task.ts';
import type { ControlService, Filters } from '../../shared/protocol/control.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';

/** The leader encodes this many in about 30 ms. */
const SHORT_LIST_TASKS = 1_000;
const TOO_LONG: readonly string[] = ['list-too-long', 'message-too-large'];

type TaskLister = Pick<ControlService, 'listTasks' | 'streamTasks'>;

/**
 * Asks for a short list first. That call waits for an election, and a leader of an earlier release answers it whole.
 * @throws what `listTasks` throws, before any slice is read
 */
export async function taskSlices(
  control: TaskLister,
  filters: Filters,
  context: CallContext,
): Promise<AsyncIterable<readonly Task[]> | Iterable<readonly Task[]>> {
  try {
    return [await control.listTasks({ filters, most: SHORT_LIST_TASKS }, context)];
  } catch (error) {
    if (error instanceof SkeinError && TOO_LONG.includes(error.code)) {
      return control.streamTasks({ filters }, context);
    }
    throw error;
  }
}

export async function allTasks(
  control: TaskLister,
  filters: Filters,
  context: CallContext,
): Promise<readonly Task[]> {
  const tasks: (readonly Task[])[] = [];
  for await (const slice of await taskSlices(control, filters, context)) {
    tasks.push(slice);
  }
  return tasks.flat();
}
