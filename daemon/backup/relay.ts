// Follows a backup or a restore for a client that knows no operations, and gives it their notes and progress as lines.
import type { Clock } from '../../shared/clock.ts';
import { errorMessage, SkeinError } from '../../shared/errors.ts';
import { shortId } from '../../shared/formats/units.ts';
import type { Id } from '../../shared/model/meta.ts';
import { hasEnded } from '../../shared/model/operation.ts';
import type { OperationView } from '../../shared/protocol/operations.ts';
import { backupFailed } from '../../worker/backup/errors.ts';
import type { Followed } from '../api/remote/follow_node.ts';
import { contextOf } from './journal.ts';
import type { BackupNode } from './run.ts';

/** An election or a restart of the manager is over by then. */
const OUTAGE_MS = 60_000;
const RETRY_MS = 500;

interface Dependencies {
  readonly clock: Clock;
  readonly node: Pick<BackupNode, 'control'>;
}

/** @throws SkeinError `backup-failed` unless the operation ends well */
export async function relay(dependencies: Dependencies, id: Id, { signal, tell }: Followed): Promise<void> {
  let last: OperationView | undefined;
  while (last === undefined || !hasEnded(last)) {
    const operation = await nextLook(dependencies, id, last?.revision ?? '', signal);
    for (const Note of operation.notes.slice(last?.notes.length ?? 0)) {
      tell({ Note });
    }
    if (progressOf(operation) !== '' && progressOf(operation) !== (last && progressOf(last))) {
      tell({ Progress: progressOf(operation) });
    }
    last = operation;
  }
  if (last.state !== 'done') {
    throw backupFailed(last.error);
  }
}

function progressOf({ waitsFor, parts }: OperationView): string {
  return waitsFor === ''
    ? (parts.find(({ state }) => state === 'busy')?.text ?? '')
    : `waiting for operation ${shortId(waitsFor)}`;
}

async function nextLook(
  { clock, node }: Dependencies,
  id: Id,
  after: string,
  signal: AbortSignal,
): Promise<OperationView> {
  const limitAt = clock.monotonic() + OUTAGE_MS;
  for (;;) {
    try {
      return await node.control().getOperation({ ref: id, after }, contextOf(signal));
    } catch (error) {
      signal.throwIfAborted();
      if (!(error instanceof SkeinError && error.retryable) || clock.monotonic() >= limitAt) {
        throw backupFailed(
          `${errorMessage(error)}. The cluster goes on: see \`skein operation follow ${shortId(id)}\``,
        );
      }
      await clock.sleep(RETRY_MS, signal);
    }
  }
}
