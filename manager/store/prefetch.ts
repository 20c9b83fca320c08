// Brings tasks into the processor's cache before a long list reads them. In the order of ids they lie all over the heap, and
// a reader would wait for each of their parts in turn. In a short loop, the processor waits for many of them at once.
import type { Task } from '../../shared/model/task.ts';
import type { TableName, Tables } from './api.ts';

/** Each task lies on several pages of memory. With more tasks, the first ones would leave the caches before they are read. */
const AT_ONCE = 32;

/** V8 would drop reads whose result goes nowhere. */
const sink = new Float64Array(1);

const READERS: { readonly [T in TableName]?: (objects: readonly Tables[T][]) => number } = {
  task: readTasks,
};

export function* prefetched<T extends TableName>(
  table: T,
  chunks: Iterable<readonly Tables[T][]>,
): Generator<Tables[T], void, undefined> {
  for (const chunk of chunks) {
    for (let from = 0; from < chunk.length; from += AT_ONCE) {
      const objects = chunk.slice(from, from + AT_ONCE);
      sink[0] = READERS[table]?.(objects) ?? 0;
      yield* objects;
    }
  }
}

/** Each loop goes one pointer deeper. */
function readTasks(tasks: readonly Task[]): number {
  let sum = 0;
  for (const { slot, networks } of tasks) {
    sum += slot + networks.length;
  }
  for (const { id, name, nodeId, meta, status, endpoint } of tasks) {
    sum += id.length + name.length + nodeId.length + meta.version + status.error.length + (endpoint ? 1 : 0);
  }
  for (const { meta, status } of tasks) {
    sum += meta.createdAt + meta.updatedAt + status.timestamp + status.message.length;
  }
  for (const { id, name, nodeId } of tasks) {
    sum += lastCode(id) + lastCode(name) + lastCode(nodeId);
  }
  return sum;
}

/** The end of a text often lies in another cache line than its length. */
function lastCode(text: string): number {
  return text.length === 0 ? 0 : text.charCodeAt(text.length - 1);
}
