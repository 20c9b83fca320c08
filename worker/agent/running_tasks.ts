// Waits until no task runs on this node, before the node leaves or its machine stops.
import { untilTrue } from '../../shared/async/until_true.ts';
import type { Clock } from '../../shared/clock.ts';
import { isTerminal } from '../../shared/model/task.ts';
import type { StatusUpdate } from '../../shared/protocol/dispatcher.ts';

interface Tasks {
  statuses(): readonly StatusUpdate[];
  onStatus(listener: (update: StatusUpdate) => void): () => void;
}

export function anyRuns(tasks: Tasks): boolean {
  return tasks.statuses().some(({ status }) => !isTerminal(status.state));
}

/** Resolves when no task runs any more, or after the limit. */
export async function untilNoneRuns(
  { tasks, clock }: { readonly tasks: Tasks; readonly clock: Clock },
  limitMs: number,
): Promise<void> {
  await untilTrue(
    { clock, limitMs },
    () => !anyRuns(tasks),
    (listener) => tasks.onStatus(listener),
  );
}
