// The short form of a task in a compact log and its snapshots. It names a stored task in place of the shared part, which is
// most of a task's bytes. `membership/compact_log.ts` decides when a cluster begins to write this form.
import { assert } from '../../../shared/errors.ts';
import type { Task } from '../../../shared/model/task.ts';
import {
  areSiblings,
  isPlain,
  joinParts,
  oncePerSiblings,
  type Sibling,
} from '../../../shared/model/task_parts.ts';
import type { Source } from '../tables/source.ts';
import { clusterOf } from '../the_cluster.ts';

export function hasCompactLog(source: Pick<Source, 'all'>): boolean {
  return clusterOf(source)?.hasCompactLog === true;
}

/** Shortens the tasks of one transaction or snapshot. Each task must come only once, and be read in the same order. */
export class Siblings {
  private readonly firstOf = oncePerSiblings(({ id }) => id);

  /** Undefined if the task must be written whole. @param stored the version that it replaces */
  shorten(task: Task, stored?: Task): Sibling | undefined {
    if (!isPlain(task)) {
      return undefined;
    }
    if (stored !== undefined && isPlain(stored) && areSiblings(stored, task)) {
      return { like: task.id, own: task };
    }
    const like = this.firstOf(task);
    return like === task.id ? undefined : { like, own: task };
  }
}

export function wholeTask({ like, own }: Sibling, source: Source): Task {
  const stored = source.get('task', like);
  if (stored?.work !== 'container') {
    assert(false, `task ${own.id} has the spec of task ${like}, which is not there`);
  }
  return joinParts(stored, own);
}
