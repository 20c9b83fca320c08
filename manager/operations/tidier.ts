// Tells the nodes of an operation that it has ended, so that they drop what is unfinished. A node that is away is told when
// it returns.
import { BackOff } from '../../shared/async/back_off.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { Operation } from '../../shared/model/operation.ts';
import type { DueLoopDependencies } from '../store/loops/due_loop.ts';
import type { Driver } from './driver.ts';
import { getOperation, putOperation } from './records.ts';

/** The node keeps its volumes from backups meanwhile, so the pause stays short. */
const RETRY = { firstMs: 1_000, lastMs: 60_000 };

export class Tidier {
  private readonly dependencies: DueLoopDependencies;
  /** By the ids of the operation and the node. */
  private readonly running = new Map<string, AbortController>();

  constructor(dependencies: DueLoopDependencies) {
    this.dependencies = dependencies;
  }

  /** Begins with each untidy node that is within reach, unless that is under way. */
  begin(operation: Operation, driver: Driver<Operation>): void {
    for (const nodeId of operation.untidy) {
      const key = `${operation.id} ${nodeId}`;
      if (!this.running.has(key) && this.isDue(operation.id, nodeId)) {
        const ending = new AbortController();
        this.running.set(key, ending);
        void this.persist(operation, driver, nodeId, ending.signal).finally(() => {
          ending.abort();
          this.running.delete(key);
        });
      }
    }
  }

  stop(): void {
    for (const ending of this.running.values()) {
      ending.abort();
    }
  }

  private async persist(
    operation: Operation,
    driver: Driver<Operation>,
    nodeId: Id,
    signal: AbortSignal,
  ): Promise<void> {
    const { clock, log } = this.dependencies;
    const backOff = new BackOff(RETRY);
    while (!signal.aborted && this.isDue(operation.id, nodeId)) {
      try {
        await this.tidy(operation, driver, nodeId, signal);
      } catch (error) {
        if (!signal.aborted) {
          const facts = { operation: operation.id, node: nodeId, error: errorMessage(error) };
          log.warn(facts, 'a node cannot clean up after an operation yet');
          await clock.sleep(backOff.next(), signal).catch(() => undefined);
        }
      }
    }
  }

  private async tidy(
    operation: Operation,
    driver: Driver<Operation>,
    nodeId: Id,
    signal: AbortSignal,
  ): Promise<void> {
    const { store } = this.dependencies;
    const isRemoved = store.view.get('node', nodeId) === undefined;
    const write = isRemoved ? undefined : await driver.tidy?.(operation, nodeId, signal);
    await store.update((tx) => {
      const stored = getOperation(tx, operation.id);
      if (stored?.untidy.includes(nodeId)) {
        write?.(tx);
        putOperation(tx, { ...stored, untidy: stored.untidy.filter((one) => one !== nodeId) });
      }
    });
  }

  private isDue(id: Id, nodeId: Id): boolean {
    const { view } = this.dependencies.store;
    const isAway = (view.get('node', nodeId)?.status.state ?? 'ready') !== 'ready';
    return !isAway && getOperation(view, id)?.untidy.includes(nodeId) === true;
  }
}
