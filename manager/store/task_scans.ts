// Reads many tasks over several turns of the event loop.
import type { Id } from '../../shared/model/meta.ts';
import type { Task } from '../../shared/model/task.ts';
import type { Range, Store } from './api.ts';

/** The tasks of a service, as they were when the iteration began. */
export function scanService(store: Pick<Store, 'scan'>, serviceId: Id): Iterable<Task> {
  return store.scan('task', { within: { index: 'service', key: serviceId } });
}

/**
 * The tasks that existed when the iteration began, each in its newest version. So a reader that also follows the commits
 * never gets an older version after a newer one.
 */
export function* presentTasks(
  store: Pick<Store, 'scan' | 'view'>,
  range: Range = {},
): Generator<Task, void, undefined> {
  for (const { id } of store.scan('task', range)) {
    const task = store.view.get('task', id);
    if (task !== undefined) {
      yield task;
    }
  }
}
