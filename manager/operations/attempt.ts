// One try of one leader at an operation. Every write checks that the operation still belongs to this attempt, so an
// operation has one result.
import { SkeinError } from '../../shared/errors.ts';
import type { Operation, PartProgress } from '../../shared/model/operation.ts';
import type { ReadView, Store, WriteTransaction } from '../store/api.ts';
import type { OperationProgress } from './progress.ts';
import { getOperation, putOperation } from './records.ts';

export interface AttemptDependencies {
  readonly store: Store;
  readonly progress: OperationProgress;
}

export class Attempt<O extends Operation> {
  /** Aborted when the operation is cancelled or has ended, and when this manager stops leading. */
  readonly signal: AbortSignal;
  private readonly dependencies: AttemptDependencies;
  private written: O;

  constructor(dependencies: AttemptDependencies, operation: O, signal: AbortSignal) {
    this.dependencies = dependencies;
    this.written = operation;
    this.signal = signal;
  }

  /** As this attempt last wrote it. */
  get operation(): O {
    return this.written;
  }

  /** The stored operation; undefined if it has ended, is being cancelled, or belongs to another attempt. */
  stored(view: ReadView): O | undefined {
    const stored = getOperation(view, this.written.id);
    const isOwn =
      stored?.state === 'running' && stored.round === this.written.round && stored.cancelledBy === '';
    // An operation keeps its kind.
    return isOwn ? (stored as O) : undefined;
  }

  /** Commits the operation's next form together with what `change` writes. A form in the state `done` or `failed` ends it. */
  async write(change: (operation: O, tx: WriteTransaction) => O): Promise<void> {
    this.written = await this.dependencies.store.update((tx) => {
      this.signal.throwIfAborted();
      const stored = this.stored(tx);
      if (stored === undefined) {
        throw new SkeinError('unavailable', 'operation-lost', 'it has ended, or another leader drives it');
      }
      const next = change(stored, tx);
      putOperation(tx, next);
      return next;
    });
  }

  show(parts: readonly PartProgress[]): void {
    if (!this.signal.aborted) {
      this.dependencies.progress.set(this.written.id, parts);
    }
  }
}
