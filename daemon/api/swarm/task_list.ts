// Gets lists of tasks from the leader. A long list comes in slices, so that neither the leader nor this daemon stands
// still for it.
import { assert, SkeinError } from '../../../shared/errors.ts';
import type { Task } from '../../../shared/model/task.ts';
import { isPlain, joinParts, type SharedPart } from '../../../shared/model/task_parts.ts';
import type { ControlService, Filters, Page } from '../../../shared/protocol/control.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import { type ListedTask, MAX_FAMILIES, NO_FAMILY } from '../../../shared/protocol/task_stream.ts';

/** The leader encodes this many in a few milliseconds. */
const SHORT_LIST_TASKS = 1_000;
const TOO_LONG: readonly string[] = ['list-too-long', 'message-too-large'];

type TaskLister = Pick<ControlService, 'listTasks' | 'streamTasks'>;

/**
 * Asks for a short list first. That call waits for an election, and a leader of a release before 1.0.0 answers it whole.
 * @throws what `listTasks` throws, before any slice is read
 */
export async function taskSlices(
  control: TaskLister,
  filters: Filters,
  context: CallContext,
  page: Page = {},
): Promise<AsyncIterable<readonly Task[]> | Iterable<readonly Task[]>> {
  try {
    return [cut(await control.listTasks({ filters, ...page, most: SHORT_LIST_TASKS }, context), page)];
  } catch (error) {
    if (error instanceof SkeinError && TOO_LONG.includes(error.code)) {
      return cutSlices(control.streamTasks({ filters, ...page, takesFamilies: true }, context), page);
    }
    throw error;
  }
}

/** A leader of a release before 1.0.0 ignores the page. */
function cut(tasks: readonly Task[], { after = '', limit }: Page): readonly Task[] {
  return tasks.filter(({ id }) => id > after).slice(0, limit);
}

/** @param families the whole tasks that this stream has brought, by family */
function wholeTask({ kind, family, task }: ListedTask, families: Map<number, SharedPart>): Task {
  if (kind === 'sibling') {
    const shared = families.get(family);
    assert(shared !== undefined, 'the leader sends a whole task before its siblings');
    return joinParts(shared, task);
  }
  if (family !== NO_FAMILY && families.size < MAX_FAMILIES && isPlain(task)) {
    families.set(family, task);
  }
  return task;
}

async function* cutSlices(
  slices: AsyncIterable<readonly ListedTask[]>,
  page: Page,
): AsyncGenerator<readonly Task[]> {
  let limit = page.limit ?? Number.POSITIVE_INFINITY;
  const families = new Map<number, SharedPart>();
  for await (const slice of slices) {
    const tasks = slice.map((listed) => wholeTask(listed, families));
    const wanted = cut(tasks, { ...page, limit });
    limit -= wanted.length;
    if (wanted.length > 0) {
      yield wanted;
    }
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
