// Rebalances the services that ask for it, once the nodes have been steady for a while. A new leader looks at each of them once.
// A rebalance that fails is not repeated before the next change of a node.
import { inSlices, ownTurn } from '../../shared/async/slices.ts';
import type { Clock } from '../../shared/clock.ts';
import type { Id } from '../../shared/model/meta.ts';
import { movesProblem, REBALANCE_LABEL, runningRebalance } from '../../shared/model/move.ts';
import type { Service } from '../../shared/model/service.ts';
import type { Move } from '../../shared/model/service_progress.ts';
import { absence } from '../../shared/task_volumes.ts';
import type { Store, StoreChange, WriteTransaction } from '../store/api.ts';
import type { DueWork } from '../store/loops/due_loop.ts';
import type { Advisor } from './advisor.ts';
import { MAX_MOVES } from './rebalance.ts';

/** No node may have joined or returned for this long, ms, so that a node that comes and goes gets no replicas. */
export const STEADY_MS = 30_000;

export interface AutoRebalanceDependencies {
  readonly store: Store;
  readonly clock: Clock;
  readonly advisor: Advisor;
}

export class AutoRebalance implements DueWork {
  private readonly dependencies: AutoRebalanceDependencies;
  /** The services that ask for it. Thousands of nodes may return together, so none of them reads all services. */
  private auto = new Set<Id>();
  private steadyAt = 0;

  constructor(dependencies: AutoRebalanceDependencies) {
    this.dependencies = dependencies;
  }

  all(): Iterable<Id> {
    this.auto = new Set([...this.dependencies.store.view.all('service')].filter(isAuto).map(({ id }) => id));
    return this.waitAnew();
  }

  affectedBy(change: StoreChange): Iterable<Id> {
    if (change.table === 'service') {
      this.auto[change.action !== 'remove' && isAuto(change.object) ? 'add' : 'delete'](change.object.id);
    }
    if (change.table === 'node' && change.action !== 'remove') {
      const wasAway = change.action !== 'update' || absence(change.previous) !== undefined;
      return wasAway && absence(change.object) === undefined ? this.waitAnew() : [];
    }
    if (change.table !== 'service' || change.action !== 'update' || !isAuto(change.object)) {
      return [];
    }
    const { previous, object } = change;
    const wasFull = runningRebalance(previous)?.moves.length === MAX_MOVES;
    const hasMore = wasFull && object.rebalance?.endedAt !== undefined && object.rebalance.error === '';
    return hasMore || !isAuto(previous) ? [object.id] : [];
  }

  async handle(id: Id): Promise<number | undefined> {
    const { store, clock, advisor } = this.dependencies;
    if (store.now() >= this.steadyAt) {
      // A plan reads all nodes, and all services are due together.
      await ownTurn(clock);
    }
    if (store.now() < this.steadyAt) {
      return this.steadyAt;
    }
    const planned = store.view.get('service', id);
    if (planned === undefined || !isAuto(planned)) {
      return undefined;
    }
    const moves = await inSlices(clock, advisor.rebalance(planned, store));
    return store.update((tx) => begin(tx, planned, moves));
  }

  /** Starts the wait for steady nodes, and returns the services that wait. */
  private waitAnew(): Iterable<Id> {
    this.steadyAt = this.auto.size === 0 ? 0 : this.dependencies.store.now() + STEADY_MS;
    return this.auto;
  }
}

/** @returns when to try again */
function begin(tx: WriteTransaction, planned: Service, moves: readonly Move[] | string): number | undefined {
  const service = tx.get('service', planned.id);
  if (service === undefined || !isAuto(service)) {
    return undefined;
  }
  const isHeld =
    service.specVersion !== planned.specVersion ||
    runningRebalance(service) !== undefined ||
    movesProblem(tx.managers(), 'a rebalance') !== undefined;
  if (typeof moves === 'string' || isHeld) {
    return tx.now + STEADY_MS;
  }
  if (moves.length > 0) {
    tx.update('service', { ...service, rebalance: { moves, error: '' } });
  }
  return undefined;
}

function isAuto({ spec }: Service): boolean {
  return spec.labels[REBALANCE_LABEL] === 'auto';
}
