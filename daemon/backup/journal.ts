// Takes the steps, notes and progress of a backup or a restore to the manager.
import type { ChildAbort } from '../../shared/async/child_abort.ts';
import { WorkQueue } from '../../shared/async/work_queue.ts';
import { SkeinError } from '../../shared/errors.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { AttemptId, BackupService, WorkStep } from '../../shared/protocol/backup.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import type { Followed } from '../api/remote/follow_node.ts';

export interface Journal extends Followed {
  /** Empty for work that is no operation. */
  readonly operation: Id;
  /** Commits the step together with its notes. */
  readonly write: (step: WorkStep, notes?: readonly string[]) => Promise<void>;
}

type Manager = Pick<BackupService, 'advance' | 'show'>;

export function contextOf(signal: AbortSignal): CallContext {
  return { peer: { kind: 'local' }, signal };
}

/** For work that is no operation. Its notes go to the client. */
export function requestJournal(manager: Manager, { signal, tell }: Followed): Journal {
  const write: Journal['write'] = async (step, notes = []) => {
    await manager.advance({ step, notes: [] }, contextOf(signal));
    for (const Note of notes) {
      tell({ Note });
    }
  };
  return { operation: '', signal, tell, write };
}

/** Writes in the order of the calls. A write without a sure outcome ends the attempt, and the next one reads the store. */
export class AttemptJournal implements Journal {
  readonly operation: Id;
  readonly signal: AbortSignal;
  private readonly manager: Manager;
  private readonly attempt: AttemptId;
  private readonly lost: ChildAbort;
  private readonly writes = new WorkQueue((error) => this.lost.abort(error));
  /** A progress that does not arrive is no fault. */
  private readonly shows = new WorkQueue(() => undefined);
  private readonly notes: string[] = [];
  private progress = '';

  constructor(manager: Manager, attempt: AttemptId, lost: ChildAbort) {
    this.manager = manager;
    this.attempt = attempt;
    this.operation = attempt.id;
    this.lost = lost;
    this.signal = lost.signal;
  }

  readonly tell: Journal['tell'] = ({ Note, Progress = '' }) => {
    if (Note === undefined) {
      this.progress = Progress;
      this.shows.later(() => this.showLast());
    } else if (this.notes.push(Note) === 1) {
      this.writes.later(() => this.advance({ kind: 'notes' }, this.notes.splice(0)));
    }
  };

  readonly write: Journal['write'] = (step, notes = []) => this.writes.run(() => this.advance(step, notes));

  /** Resolves when all notes are stored. */
  async close(): Promise<void> {
    await Promise.all([this.writes.settled(), this.shows.settled()]);
    this.lost.release();
    this.signal.throwIfAborted();
  }

  private async advance(step: WorkStep, notes: readonly string[]): Promise<void> {
    this.signal.throwIfAborted();
    try {
      await this.manager.advance({ attempt: this.attempt, step, notes }, contextOf(this.signal));
    } catch (error) {
      if (!(error instanceof SkeinError) || error.retryable) {
        this.lost.abort(error);
      }
      throw error;
    }
  }

  private async showLast(): Promise<void> {
    const text = this.progress;
    this.progress = '';
    if (text !== '') {
      await this.manager.show({ attempt: this.attempt, text }, contextOf(this.signal));
    }
  }
}
