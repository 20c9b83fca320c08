// Brings tasks into the processor's cache before a long list reads them. In the order of ids they lie all over the heap, and
// a reader would wait for each of their parts in turn. In a short loop, the processor waits for many of them at once.
import type { TableName, Tables } from './api.ts';

/** V8 would drop reads whose result goes nowhere. */
const sink = new Float64Array(1);

export function* prefetched<V extends Tables[TableName]>(
  chunks: Iterable<readonly V[]>,
): Generator<V, void, undefined> {
  for (const chunk of chunks) {
    sink[0] = readTasks(chunk);
    yield* chunk;
  }
}

/** Each loop goes one pointer deeper. */
function readTasks(objects: readonly Tables[TableName][]): number {
  const tasks = objects.filter((object) => 'work' in object);
  let sum = 0;
  for (const { id, name, nodeId, meta, status, endpoint } of tasks) {
    sum += id.length + name.length + nodeId.length + meta.version + status.error.length + (endpoint ? 1 : 0);
  }
  for (const { meta, status, networks } of tasks) {
    sum += meta.updatedAt + status.timestamp + status.message.length + networks.length;
  }
  return sum;
}
