// Hands an agent's task reports to the writer, and acknowledges them after their commit.
import type { AgentMessage } from '../../../shared/protocol/dispatcher.ts';
import { badMessage, sessionFlooded } from '../errors.ts';
import type { Session } from '../sessions/session.ts';
import type { StatusWriter } from './status_writer.ts';

/** Task reports in one message (Swarm's batch). */
const MAX_UPDATES_PER_MESSAGE = 1_024;

export function receiveStatus(
  statuses: StatusWriter,
  session: Session,
  { sequence, updates }: AgentMessage & { readonly kind: 'status' },
): void {
  if (updates.length > MAX_UPDATES_PER_MESSAGE) {
    throw badMessage(`more than ${MAX_UPDATES_PER_MESSAGE} reports in one message`);
  }
  const isTaken = statuses.add(session.nodeId, updates, (error) => {
    if (error === undefined) {
      session.queue.push({ kind: 'status-ack', sequence });
    } else {
      session.queue.fail(error);
    }
  });
  if (!isTaken) {
    throw sessionFlooded('too many reports wait to be written');
  }
}
