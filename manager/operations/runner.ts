// The leader's loop for operations. It gives each its turn, starts attempts, and decides what follows an error or a
// cancellation. All that it needs is in the store, so the next leader goes on.
import { errorMessage, SkeinError } from '../../shared/errors.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Id } from '../../shared/model/meta.ts';
import { hasEnded, isSettled, type Operation } from '../../shared/model/operation.ts';
import type { ReadView, StoreChange, WriteTransaction } from '../store/api.ts';
import { DueLoop, type DueLoopDependencies } from '../store/loops/due_loop.ts';
import { Attempt, type AttemptDependencies } from './attempt.ts';
import type { Driver, Drivers } from './driver.ts';
import {
  changedOperation,
  getOperation,
  openOperations,
  operationsIn,
  predecessorOf,
  putOperation,
  removeOperation,
  unsettledOperations,
} from './records.ts';
import { Tidier } from './tidier.ts';

/** So many failed attempts end an operation. */
const MAX_FAILURES = 10;
/** With those that an election has ended. The work itself may be what ends each leader. */
const MAX_ROUNDS = 100;
/** Times the failures, so that the attempts outlast the restart of a daemon. */
const RETRY_MS = 1_000;
/** People can read the result for so long. */
const KEPT_MS = 14 * 86_400_000;
/** A follower has read the last progress by then. */
const PROGRESS_KEPT_MS = 120_000;
const MAX_ERROR_LENGTH = 4_000;

export interface RunnerDependencies extends AttemptDependencies, DueLoopDependencies {
  /** An operation of another kind waits. */
  readonly drivers: Drivers;
}

export class OperationRunner implements Startable {
  private readonly dependencies: RunnerDependencies;
  private readonly loop: DueLoop;
  private readonly attempts = new Map<Id, AbortController>();
  private readonly tidier: Tidier;
  private isStopped = false;

  constructor(dependencies: RunnerDependencies) {
    const { store } = dependencies;
    this.dependencies = dependencies;
    this.tidier = new Tidier(dependencies);
    this.loop = new DueLoop(dependencies, {
      all: () => operationsIn(store.view).map(({ id }) => id),
      affectedBy: (change) => this.affectedBy(change).map(({ id }) => id),
      handle: (id) => this.handle(id),
    });
  }

  start(): Promise<void> {
    return this.loop.start();
  }

  stop(): Promise<void> {
    this.isStopped = true;
    for (const attempt of this.attempts.values()) {
      attempt.abort();
    }
    this.tidier.stop();
    this.dependencies.progress.clear();
    return this.loop.stop();
  }

  private affectedBy(change: StoreChange): readonly Operation[] {
    const { view } = this.dependencies.store;
    if (change.table === 'node') {
      return unsettledOperations(view).filter(({ untidy }) => untidy.includes(change.object.id));
    }
    const changed = changedOperation(change);
    if (changed === undefined) {
      return [];
    }
    return hasEnded(changed) || change.action === 'remove' ? [changed, ...openOperations(view)] : [changed];
  }

  private async handle(id: Id): Promise<number | undefined> {
    const { store, progress } = this.dependencies;
    const operation = getOperation(store.view, id);
    if (operation === undefined) {
      this.attempts.get(id)?.abort();
      progress.forget(id);
    } else if (hasEnded(operation)) {
      this.attempts.get(id)?.abort();
      return this.handleEnded(operation);
    } else if (operation.cancelledBy !== '') {
      this.attempts.get(id)?.abort();
      await store.update((tx) => this.giveUp(tx, id, 'cancelled', `${operation.cancelledBy} cancelled it`));
    } else if (!this.isStopped && !this.attempts.has(id) && this.mayRun(store.view, operation)) {
      void this.drive(id);
    }
    return undefined;
  }

  /** @returns when to look at it again */
  private async handleEnded(operation: Operation): Promise<number | undefined> {
    const { store, progress } = this.dependencies;
    const { id, meta } = operation;
    const driver = this.driverOf(operation);
    if (driver !== undefined && !this.isStopped) {
      this.tidier.begin(operation, driver);
    }
    if (store.now() < meta.updatedAt + PROGRESS_KEPT_MS) {
      return meta.updatedAt + PROGRESS_KEPT_MS;
    }
    progress.forget(id);
    if (store.now() < meta.updatedAt + KEPT_MS) {
      return meta.updatedAt + KEPT_MS;
    }
    if (isSettled(operation)) {
      await store.update((tx) => getOperation(tx, id) && removeOperation(tx, id));
    }
    return undefined;
  }

  private mayRun(view: ReadView, operation: Operation): boolean {
    const driver = this.driverOf(operation);
    if (driver === undefined || operation.state === 'running') {
      return driver !== undefined;
    }
    const running = openOperations(view).filter(
      ({ kind, state }) => kind === operation.kind && state === 'running',
    );
    return running.length < driver.atOnce && predecessorOf(view, operation) === undefined;
  }

  /** Runs beside the loop, because an operation may take hours. */
  private async drive(id: Id): Promise<void> {
    const { clock, log } = this.dependencies;
    const ending = new AbortController();
    this.attempts.set(id, ending);
    try {
      await this.attempt(id, ending.signal);
    } catch (error) {
      if (!ending.signal.aborted) {
        log.warn({ operation: id, error: errorMessage(error) }, 'cannot record the state of an operation');
        await clock.sleep(RETRY_MS, ending.signal).catch(() => undefined);
      }
    }
    ending.abort();
    this.attempts.delete(id);
    this.loop.ask(id);
  }

  private async attempt(id: Id, signal: AbortSignal): Promise<void> {
    const { store, clock, log } = this.dependencies;
    const operation = await store.update((tx) => this.takeTurn(tx, id));
    if (operation === undefined) {
      return;
    }
    const attempt = new Attempt(this.dependencies, operation, signal);
    try {
      await this.driverOf(operation)?.run(attempt);
      if (!hasEnded(attempt.operation)) {
        await attempt.write((stored) => ({ ...stored, state: 'done', error: '' }));
      }
    } catch (cause) {
      signal.throwIfAborted();
      const error = errorMessage(cause).slice(0, MAX_ERROR_LENGTH);
      const mayPass = !(cause instanceof SkeinError) || cause.retryable;
      log.warn({ operation: id, kind: operation.kind, error }, 'an attempt at an operation failed');
      await store.update((tx) => {
        const stored = attempt.stored(tx);
        const next = mayPass && stored !== undefined ? this.retried(tx, stored) : undefined;
        if (next !== undefined) {
          putOperation(tx, { ...next, error, failures: operation.failures + 1 });
        } else if (stored !== undefined) {
          this.giveUp(tx, id, 'failed', error);
        }
      });
      await clock.sleep(RETRY_MS * (operation.failures + 1), signal);
    }
  }

  private takeTurn(tx: WriteTransaction, id: Id): Operation | undefined {
    const stored = getOperation(tx, id);
    if (stored === undefined || hasEnded(stored) || stored.cancelledBy !== '' || !this.mayRun(tx, stored)) {
      return undefined;
    }
    if (stored.round >= MAX_ROUNDS) {
      this.giveUp(tx, id, 'failed', `it has not ended in ${MAX_ROUNDS} attempts`);
      return undefined;
    }
    putOperation(tx, { ...stored, state: 'running', round: stored.round + 1 });
    // A move in a row keeps its round while it switches.
    return getOperation(tx, id);
  }

  private retried(tx: WriteTransaction, operation: Operation): Operation | undefined {
    if (operation.failures + 1 >= MAX_FAILURES) {
      return undefined;
    }
    const driver = this.driverOf(operation);
    return driver?.retry === undefined ? operation : driver.retry(operation, tx);
  }

  private giveUp(tx: WriteTransaction, id: Id, state: 'failed' | 'cancelled', error: string): void {
    const stored = getOperation(tx, id);
    if (stored !== undefined && !hasEnded(stored)) {
      const ended = { ...stored, state, error };
      putOperation(tx, this.driverOf(stored)?.giveUp?.(ended, tx) ?? ended);
    }
  }

  private driverOf({ kind }: Operation): Driver<Operation> | undefined {
    return this.dependencies.drivers[kind];
  }
}
