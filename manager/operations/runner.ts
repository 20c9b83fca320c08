// The leader's loop for operations. It gives each its turn, starts attempts, and decides what follows an error or a
// cancellation. All that it needs is in the store, so the next leader goes on.
import { errorMessage, SkeinError } from '../../shared/errors.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Id } from '../../shared/model/meta.ts';
import { hasEnded, type Operation } from '../../shared/model/operation.ts';
import type { ReadView, WriteTransaction } from '../store/api.ts';
import { DueLoop, type DueLoopDependencies } from '../store/loops/due_loop.ts';
import { Attempt, type AttemptDependencies } from './attempt.ts';
import type { Driver, Drivers } from './driver.ts';
import { openOperations, operationsIn, predecessorOf } from './records.ts';

/** Attempts after which an error is final. */
const MAX_ROUNDS = 10;
/** Times the round, so that the attempts outlast the restart of a daemon. */
const RETRY_MS = 1_000;
/** People can read the result for so long. */
const KEPT_MS = 14 * 86_400_000;
const MAX_ERROR_LENGTH = 4_000;

export interface RunnerDependencies extends AttemptDependencies, DueLoopDependencies {
  /** An operation of another kind waits. */
  readonly drivers: Drivers;
}

export class OperationRunner implements Startable {
  private readonly dependencies: RunnerDependencies;
  private readonly loop: DueLoop;
  private readonly attempts = new Map<Id, AbortController>();
  private isStopped = false;

  constructor(dependencies: RunnerDependencies) {
    const { store } = dependencies;
    this.dependencies = dependencies;
    this.loop = new DueLoop(dependencies, {
      all: () => operationsIn(store.view).map(({ id }) => id),
      affectedBy: (change) => {
        if (change.table !== 'operation') {
          return [];
        }
        const next = hasEnded(change.object) || change.action === 'remove' ? openOperations(store.view) : [];
        return [change.object, ...next].map(({ id }) => id);
      },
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
    this.dependencies.progress.clear();
    return this.loop.stop();
  }

  private async handle(id: Id): Promise<number | undefined> {
    const { store, progress } = this.dependencies;
    const operation = store.view.get('operation', id);
    if (operation === undefined) {
      this.attempts.get(id)?.abort();
      progress.forget(id);
    } else if (hasEnded(operation)) {
      this.attempts.get(id)?.abort();
      if (store.now() < operation.meta.updatedAt + KEPT_MS) {
        return operation.meta.updatedAt + KEPT_MS;
      }
      await store.update((tx) => tx.get('operation', id) && tx.remove('operation', id));
    } else if (operation.cancelledBy !== '') {
      this.attempts.get(id)?.abort();
      await store.update((tx) => this.giveUp(tx, id, 'cancelled', `${operation.cancelledBy} cancelled it`));
    } else if (!this.isStopped && !this.attempts.has(id) && this.mayRun(store.view, operation)) {
      void this.drive(id);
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
          tx.update('operation', { ...next, error });
        } else if (stored !== undefined) {
          this.giveUp(tx, id, 'failed', error);
        }
      });
      await clock.sleep(RETRY_MS * operation.round, signal);
    }
  }

  private takeTurn(tx: WriteTransaction, id: Id): Operation | undefined {
    const stored = tx.get('operation', id);
    if (stored === undefined || hasEnded(stored) || stored.cancelledBy !== '' || !this.mayRun(tx, stored)) {
      return undefined;
    }
    const taken: Operation = { ...stored, state: 'running', round: stored.round + 1 };
    tx.update('operation', taken);
    return taken;
  }

  private retried(tx: WriteTransaction, operation: Operation): Operation | undefined {
    if (operation.round >= MAX_ROUNDS) {
      return undefined;
    }
    const driver = this.driverOf(operation);
    return driver?.retry === undefined ? operation : driver.retry(operation, tx);
  }

  private giveUp(tx: WriteTransaction, id: Id, state: 'failed' | 'cancelled', error: string): void {
    const stored = tx.get('operation', id);
    if (stored !== undefined && !hasEnded(stored)) {
      const ended = { ...stored, state, error };
      tx.update('operation', this.driverOf(stored)?.giveUp?.(ended, tx) ?? ended);
    }
  }

  private driverOf({ kind }: Operation): Driver<Operation> | undefined {
    return this.dependencies.drivers[kind];
  }
}
