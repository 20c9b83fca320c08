// Splits a node's changes into messages of bounded size. A full set that is too large for one message continues in
// increments. The agent applies it when it is complete (see `more` in shared/protocol/dispatcher.ts).
import { isTerminal } from '../../../shared/model/task.ts';
import type { AssignmentChange } from '../../../shared/protocol/dispatcher.ts';
import { revisionToBytes } from '../../../shared/wire/calls/assignment.ts';
import { entryItemToBytes } from '../../../shared/wire/calls/entry.ts';
import { taskBytes } from '../../../shared/wire/objects/task_bytes.ts';
import { networkViewToBytes } from '../../../shared/wire/calls/view.ts';

/** Changes in one increment (Swarm's batch). */
const MAX_CHANGES_PER_MESSAGE = 100;
/** Estimated bytes in one message. Half of the limit, because the estimate is rough. */
const MAX_BYTES_PER_MESSAGE = 2 * 1024 * 1024;

export interface Chunks {
  /** Never empty. */
  readonly parts: readonly (readonly AssignmentChange[])[];
  /** The estimate for all parts. */
  readonly bytes: number;
}

export function chunks(changes: readonly AssignmentChange[], mode: 'full' | 'increment'): Chunks {
  const first: AssignmentChange[] = [];
  const messages: AssignmentChange[][] = [first];
  let [bytes, allBytes] = [0, 0];
  let last = first;
  for (const change of mode === 'full' ? changes.toSorted((a, b) => place(a) - place(b)) : changes) {
    const size = bytesOf(change);
    const countLimit = last === first && mode === 'full' ? Number.POSITIVE_INFINITY : MAX_CHANGES_PER_MESSAGE;
    if (last.length > 0 && (last.length >= countLimit || bytes + size > MAX_BYTES_PER_MESSAGE)) {
      last = [];
      messages.push(last);
      bytes = 0;
    }
    last.push(change);
    bytes += size;
    allBytes += size;
  }
  return { parts: messages, bytes: allBytes };
}

/**
 * The order in a full set: live tasks, ended tasks, everything else. An agent of a release before 1.0.0 ignores `more`, and ends
 * every task that is not in the first message.
 */
function place(change: AssignmentChange): number {
  if (change.action !== 'update' || change.item.kind !== 'task') {
    return 2;
  }
  return isTerminal(change.item.task.status.state) ? 1 : 0;
}

function bytesOf(change: AssignmentChange): number {
  if (change.action === 'remove') {
    return 0;
  }
  if (change.action === 'revise') {
    return revisionToBytes(change.revision).length;
  }
  switch (change.item.kind) {
    case 'secret':
      return change.item.secret.spec.data.length;
    case 'config':
      return change.item.config.spec.data.length;
    case 'entry':
      return entryItemToBytes(change.item.entry).length;
    case 'view':
      return networkViewToBytes(change.item.view).length;
    case 'task':
      return taskBytes.encode(change.item.task).length;
  }
}
