// Estimates how many bytes objects take in a raft entry, so that control loops split their batches below the limit. A
// batch above it would be refused at every try.
import { memo } from '../../../shared/memo.ts';
import { MAX_DESCRIPTION_BYTES, type Node } from '../../../shared/model/node.ts';
import type { Service } from '../../../shared/model/service.ts';
import type { Task } from '../../../shared/model/task.ts';
import { MAX_CHANGES_PER_TRANSACTION } from '../api.ts';

/** Bytes of an object without the parts that users can make large. Generous on purpose. */
const OVERHEAD_BYTES = 2048;

/** Most bytes of objects in one transaction. Well below the limit for an entry, 1.5 MiB. */
export const MAX_TRANSACTION_WEIGHT = 1024 * 1024;

/** By part. Siblings share their parts, and so do the versions of an object. */
const jsonLength = memo((part: object) => JSON.stringify(part).length);

/** JSON is wider than the wire form, but counts UTF-16 units: twice its length is never too small. */
function weightOf(part: object | undefined): number {
  return part === undefined ? 0 : 2 * jsonLength(part);
}

export function taskWeight(task: Task): number {
  return ownWeight(task) + sharedWeight(task);
}

export function ownWeight({ status: { ports } }: Pick<Task, 'status'>): number {
  return OVERHEAD_BYTES + (ports.length === 0 ? 0 : weightOf(ports));
}

/** Estimated bytes of the part that a task shares with its siblings. */
export function sharedWeight({ spec, labels, endpoint }: Task): number {
  return weightOf(spec) + weightOf(labels) + weightOf(endpoint);
}

/** The task has no endpoint yet. */
export function newTaskWeight({ spec }: Service): number {
  return OVERHEAD_BYTES + weightOf(spec.task) + weightOf(spec.labels);
}

export function serviceWeight({ spec, previousSpec, endpoint, history }: Service): number {
  return OVERHEAD_BYTES + weightOf(spec) + weightOf(previousSpec) + weightOf(endpoint) + weightOf(history);
}

/** Assumes the largest description, because measuring thousands would take a long turn. */
export function nodeWeight({ spec }: Node): number {
  return OVERHEAD_BYTES + MAX_DESCRIPTION_BYTES + weightOf(spec.labels);
}

/** Splits by number and weight, so that each batch fits into a transaction. No batch is empty. */
export function* inBatches<T>(
  items: Iterable<T>,
  weigh: (item: T) => number,
): Generator<readonly T[], undefined> {
  let batch: T[] = [];
  let weight = 0;
  for (const item of items) {
    const own = weigh(item);
    if (
      batch.length === MAX_CHANGES_PER_TRANSACTION ||
      (batch.length > 0 && weight + own > MAX_TRANSACTION_WEIGHT)
    ) {
      yield batch;
      batch = [];
      weight = 0;
    }
    batch.push(item);
    weight += own;
  }
  if (batch.length > 0) {
    yield batch;
  }
}

/** As many of the first items as one transaction takes. */
export function firstBatch<T>(items: Iterable<T>, weigh: (item: T) => number): readonly T[] {
  return inBatches(items, weigh).next().value ?? [];
}
