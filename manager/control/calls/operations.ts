// The calls that list, follow and cancel operations. `manager/operations` drives them.
import type { Id } from '../../../shared/model/meta.ts';
import { hasEnded, type Operation, phaseOf } from '../../../shared/model/operation.ts';
import type {
  CancelOperationRequest,
  GetOperationRequest,
  OperationView,
} from '../../../shared/protocol/operations.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import { cancelMove } from '../../data/move_plan/move_steps.ts';
import { isMove } from '../../operations/move_records.ts';
import type { OperationProgress } from '../../operations/progress.ts';
import { getOperation, operationsIn, predecessorOf, putOperation } from '../../operations/records.ts';
import type { ReadView } from '../../store/api.ts';
import type { CallRunner } from '../call_runner.ts';
import { ambiguous, invalid, notFound, precondition } from '../errors.ts';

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
        .sort((a, b) => b.meta.createdAt - a.meta.createdAt)
        .map((operation) => ({ ...this.viewOf(view, operation), notes: [], parts: [] })),
    );
  }

  async get({ ref, after }: GetOperationRequest, context: CallContext): Promise<OperationView> {
    const { store, clock } = this.calls;
    const look = () => this.viewOf(store.view, operationOf(store.view, ref));
    await this.calls.read(context, look);
    // Nothing may be awaited between this look and the watch.
    const present = look();
    if (hasEnded(present)) {
      return present;
    }
    this.progress.noteFollower(present.id, clock.monotonic());
    if (present.revision === after) {
      await this.untilChanged(present.id);
    }
    return look();
  }

  cancel({ ref, author }: CancelOperationRequest, context: CallContext): Promise<void> {
    return this.calls.write(context, (tx) => {
      const operation = operationOf(tx, ref);
      const cancelledBy = author || 'somebody';
      // A call that is repeated after an election finds its own work.
      if (operation.cancelledBy !== '') {
        return;
      }
      if (hasEnded(operation)) {
        throw precondition(`operation ${ref} has ended already: its state is ${operation.state}`);
      }
      const asked: Operation = { ...operation, cancelledBy };
      if (isMove(asked)) {
        cancelMove(tx, asked, cancelledBy);
      } else {
        putOperation(tx, asked);
      }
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
      phase: hasEnded(operation) ? '' : phaseOf(operation),
      waitsFor,
      parts,
      revision: `${operation.meta.version}.${count}.${waitsFor}`,
    };
  }
}

/** By its id, or the beginning of that. */
function operationOf(view: ReadView, ref: string): Operation {
  if (ref === '') {
    throw invalid('the id of an operation must be given');
  }
  const exact = getOperation(view, ref);
  const [found, ...others] = exact ? [exact] : operationsIn(view).filter(({ id }) => id.startsWith(ref));
  if (found === undefined) {
    throw notFound('operation', ref);
  }
  if (others.length > 0) {
    throw ambiguous('operation', ref, others.length + 1);
  }
  return found;
}
