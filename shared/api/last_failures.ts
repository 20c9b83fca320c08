// Finds the failed tasks that nothing has replaced yet. In a crash loop they are all that users can be shown of a replica. Pure.

export interface TaskFacts {
  /** Equal for the tasks of one replica. */
  readonly place: string;
  readonly state: string;
  readonly desiredState: string;
  /** When it reached its state. */
  readonly at: number;
}

const ENDED = ['complete', 'shutdown', 'failed', 'rejected', 'remove', 'orphaned'];

/** One task for each replica that has no current task, and whose last one failed. */
export function lastFailures<T>(tasks: readonly T[], factsOf: (task: T) => TaskFacts): readonly T[] {
  const filled = new Set<string>();
  const last = new Map<string, TaskFacts & { readonly task: T }>();
  for (const task of tasks) {
    const facts = factsOf(task);
    const { place, state, desiredState, at } = facts;
    if (!ENDED.includes(state) && desiredState !== 'shutdown' && desiredState !== 'remove') {
      filled.add(place);
    } else if (at >= (last.get(place)?.at ?? at)) {
      last.set(place, { ...facts, task });
    }
  }
  return [...last.values()]
    .filter(({ place, desiredState }) => !filled.has(place) && desiredState !== 'remove')
    .filter(({ state }) => state === 'failed' || state === 'rejected')
    .map(({ task }) => task);
}
