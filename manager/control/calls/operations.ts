// The calls that list, follow and cancel operations. `manager/operations` drives them.
import type { Id } from '../../../shared/model/meta.ts';
import { hasEnded, type Operation, phaseOf } from '../../../shared/model/operation.ts';
import type {
  CancelOperationRequest,
  GetOperationRequest,
  OperationView,
} from '../../../shared/protocol/operations.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import type { OperationProgress } from '../../operations/progress.ts';
import { operationsIn, predecessorOf } from '../../operations/records.ts';
import type { ReadView } from '../../store/api.ts';
import type { CallRunner } from '../call_runner.ts';
import { precondition } from '../errors.ts';
import { resolve } from '../reference.ts';

/** A follower gets an answer after so long, also if nothing has changed. */
const FOLLOW_MS = 3_000;

export class OperationCalls {
  private readonly calls: CallRunner;
  private readonly progress: OperationProgress;

  constructor(calls: CallRunner, progress: OperationProgress) {
    this.calls = calls;
    this.progress = progress;
  }

  /** Newest first, without notes and parts. */
  list(context: CallContext): Promise<readonly OperationView[]> {
    return this.calls.read(context, (view) =>
      operationsIn(view)
        .toReversed()
        .map((operation) => ({ ...this.viewOf(view, operation), notes: [], parts: [] })),
    );
  }

  async get({ ref, after }: GetOperationRequest, context: CallContext): Promise<OperationView> {
    const { store, clock } = this.calls;
    const look = () => this.viewOf(store.view, resolve(store.view, 'operation', ref));
    const { id } = await this.calls.read(context, look);
    this.progress.noteFollower(id, clock.monotonic());
    const present = look();
    if (present.revision === after && !hasEnded(present)) {
      await this.untilChanged(id);
    }
    return look();
  }

  cancel({ ref, author }: CancelOperationRequest, context: CallContext): Promise<void> {
    return this.calls.write(context, (tx) => {
      const operation = resolve(tx, 'operation', ref);
      if (hasEnded(operation)) {
        throw precondition(`operation ${ref} has ended already: its state is ${operation.state}`);
      }
      tx.update('operation', { ...operation, cancelledBy: author || 'somebody' });
    });
  }

  private untilChanged(id: Id): Promise<void> {
    const { store, clock } = this.calls;
    return new Promise((resolve) => {
      const end = () => {
        timer.cancel();
        stopProgress();
        stopStore();
        resolve();
      };
      const timer = clock.after(FOLLOW_MS, end);
      const stopProgress = this.progress.watch((changed) => changed === id && end());
      const stopStore = store.watch((event) => {
        if (event.kind === 'restored' || event.commit.changes.some(({ object }) => object.id === id)) {
          end();
        }
      });
    });
  }

  private viewOf(view: ReadView, operation: Operation): OperationView {
    const { parts, count } = this.progress.get(operation.id);
    const waitsFor = predecessorOf(view, operation) ?? '';
    return {
      id: operation.id,
      meta: operation.meta,
      kind: operation.kind,
      subject: operation.subject,
      claims: operation.claims,
      author: operation.author,
      state: operation.state,
      round: operation.round,
      cancelledBy: operation.cancelledBy,
      error: operation.error,
      notes: operation.notes,
      phase: phaseOf(operation),
      waitsFor,
      parts,
      revision: `${operation.meta.version}.${count}.${waitsFor}`,
    };
  }
}
