// Drives backups and restores. restic runs in skeind, so an attempt hands the work to the daemon of this host, and stays
// open for the daemon's writes. The daemon stops when that call ends.
import { poll } from '../../../shared/async/poll.ts';
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import type { Clock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { namesText } from '../../../shared/formats/amount_text.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Operation, OperationOf, PartProgress } from '../../../shared/model/operation.ts';
import { type AttemptId, WORK_MS } from '../../../shared/protocol/backup.ts';
import type { Attempt } from '../../operations/attempt.ts';
import type { Driver } from '../../operations/driver.ts';
import type { Store, WriteTransaction } from '../../store/api.ts';
import { backupFailed } from './errors.ts';
import { recordOutcome, skipDueBackup } from './records.ts';
import { isForgetting } from './turns.ts';

/** Each takes several nodes and a share of the line to the repository. */
const RESTORES_AT_ONCE = 4;
const FORGETTING = { everyMs: 250, limitMs: WORK_MS };

export interface BackupDriversDependencies {
  readonly store: Store;
  readonly clock: Clock;
  /** Has this host's daemon do the work. @returns why it has failed for good, or nothing. After a rejection, another attempt follows */
  readonly work: (attempt: AttemptId, signal: AbortSignal) => Promise<string>;
}

export class BackupDrivers {
  readonly backup: Driver<OperationOf<'backup'>> = {
    atOnce: 1,
    run: (attempt) => this.backUp(attempt),
    giveUp: giveUpBackup,
  };
  readonly restore: Driver<OperationOf<'restore'>> = {
    atOnce: RESTORES_AT_ONCE,
    run: (attempt) => this.bringBack(attempt),
    giveUp: giveUpRestore,
  };
  private readonly dependencies: BackupDriversDependencies;
  private readonly attempts = new Map<Id, Attempt<Operation>>();

  constructor(dependencies: BackupDriversDependencies) {
    this.dependencies = dependencies;
  }

  /** @throws SkeinError `operation-lost` */
  attemptOf({ id, round }: AttemptId): Attempt<Operation> {
    const attempt = this.attempts.get(id);
    if (attempt?.operation.round !== round || attempt.signal.aborted) {
      throw new SkeinError('unavailable', 'operation-lost', 'it has ended, or another leader drives it');
    }
    return attempt;
  }

  private async backUp(attempt: Attempt<OperationOf<'backup'>>): Promise<void> {
    if (attempt.operation.backup.startedAt === 0) {
      await attempt.write((one, tx) => ({
        ...one,
        backup: { ...one.backup, startedAt: tx.timeOfDay },
      }));
    }
    await this.handOver(attempt);
  }

  private async bringBack(attempt: Attempt<OperationOf<'restore'>>): Promise<void> {
    const { store, clock } = this.dependencies;
    await poll({ ...FORGETTING, clock, signal: attempt.signal }, () => {
      if (!isForgetting(store.view)) {
        return true;
      }
      showWork(attempt, 'busy', 'waiting until old backups are removed');
      return undefined;
    });
    await this.handOver(attempt);
  }

  private async handOver(attempt: Attempt<Operation>): Promise<void> {
    const { clock, work } = this.dependencies;
    const { id, round } = attempt.operation;
    this.attempts.set(id, attempt);
    try {
      const failure = await withTimeLimit({ clock, limitMs: WORK_MS, signal: attempt.signal }, (signal) =>
        work({ id, round }, signal),
      );
      showWork(attempt, failure === '' ? 'done' : 'failed', attempt.operation.subject);
      if (failure !== '') {
        throw backupFailed(failure);
      }
    } finally {
      if (this.attempts.get(id) === attempt) {
        this.attempts.delete(id);
      }
    }
  }
}

export function showWork(attempt: Attempt<Operation>, state: PartProgress['state'], text: string): void {
  attempt.show([{ name: attempt.operation.kind, state, text }]);
}

/** A scheduled backup must not stay due, or it would begin again at once. A cancelled one is no failure. */
function giveUpBackup(operation: OperationOf<'backup'>, tx: WriteTransaction): OperationOf<'backup'> {
  const { phase, isScheduled, startedAt } = operation.backup;
  if (phase === 'saving' && operation.state === 'failed') {
    recordOutcome(tx, { startedAt: startedAt || tx.timeOfDay, error: operation.error, pruneError: '' });
  } else if (phase === 'saving' && isScheduled) {
    skipDueBackup(tx);
  }
  return { ...operation, backup: { ...operation.backup, saved: [] } };
}

function giveUpRestore(operation: OperationOf<'restore'>): OperationOf<'restore'> {
  const { restored, as } = operation.restore;
  if (operation.state !== 'cancelled') {
    return operation;
  }
  const state =
    restored.length === 0
      ? 'No home has changed'
      : `It has restored ${as || namesText(restored)}, and no other home has changed`;
  const late =
    'If a node had all files already, they stay there, and `skein volume ls --cluster` shows the copy that it had';
  return { ...operation, error: `${operation.error}. ${state}. ${late}` };
}
