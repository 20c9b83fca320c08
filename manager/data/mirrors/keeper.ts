// The arbiter of all mirrors. It asks their nodes each second, with the orders that the records give, and commits what follows
// from the answers. Other nodes with DRBD are asked too, because they may have a disk that the records lack.
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import type { Timer } from '../../../shared/clock.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Startable } from '../../../shared/lifecycle.ts';
import { hasFeature, managerUpgradeProblem } from '../../../shared/model/features.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Node } from '../../../shared/model/node.ts';
import type { MirrorSteps } from '../../../shared/protocol/mirrors.ts';
import type { Random } from '../../../shared/random.ts';
import type { StoreChange, WriteTransaction } from '../../store/api.ts';
import { DueLoop, type DueLoopDependencies } from '../../store/loops/due_loop.ts';
import type { VolumePlaces } from '../../store/volume_places.ts';
import { drbdProblem } from './fitness.ts';
import { foundRecord } from './learn.ts';
import { nextRecord } from './next_record.ts';
import { ordersFor } from './orders.ts';
import { doubtMirrors, putMirror } from '../homes/mirror_records.ts';

const ASK_EVERY_MS = 1_000;
/** For a node that could get a disk. Its free room is then known when a person asks for one. */
const ASK_IDLE_MS = 4_000;
const ANSWER_MS = 10_000;

export interface MirrorKeeperDependencies extends DueLoopDependencies {
  readonly random: Random;
  readonly volumes: VolumePlaces;
  readonly steps: (nodeId: Id) => MirrorSteps;
  readonly takeDoubt?: (() => boolean) | undefined;
}

export class MirrorKeeper implements Startable {
  private readonly dependencies: MirrorKeeperDependencies;
  private readonly records: DueLoop;
  private readonly ending = new AbortController();
  /** The nodes with a call under way. True if their orders have changed since it began. */
  private readonly asking = new Map<Id, boolean>();
  private readonly timers = new Map<Id, Timer>();
  private isDoubted = false;

  constructor(dependencies: MirrorKeeperDependencies) {
    this.dependencies = dependencies;
    this.records = new DueLoop(dependencies, {
      all: () => {
        this.askAll();
        return Array.from(dependencies.store.view.all('mirror'), ({ id }) => id);
      },
      affectedBy: (change) => this.affectedBy(change),
      handle: (id) => this.handle(id),
    });
  }

  start(): Promise<void> {
    const { clock, volumes, takeDoubt, store } = this.dependencies;
    volumes.mirrors.begin(() => clock.monotonic());
    this.isDoubted = takeDoubt?.() === true && store.view.count('mirror') > 0;
    return this.records.start();
  }

  stop(): Promise<void> {
    this.ending.abort();
    for (const timer of this.timers.values()) {
      timer.cancel();
    }
    return this.records.stop();
  }

  private affectedBy(change: StoreChange): readonly Id[] {
    if (change.table === 'mirror') {
      const before = change.action === 'update' ? change.previous : undefined;
      const { id, epoch, sizeBytes, home, mirror, former } = change.object;
      if (before?.epoch !== epoch || before.sizeBytes !== sizeBytes || before.former.length < former.length) {
        for (const end of [home, mirror, ...former]) {
          this.ask(end?.nodeId ?? '');
        }
      }
      return [id];
    }
    if (change.table === 'node') {
      const before = change.action === 'update' ? change.previous : undefined;
      const { id, status, description } = change.object;
      if (change.action === 'remove') {
        this.dependencies.volumes.mirrors.forget(id);
      } else if (before?.status.state !== status.state || before.description !== description) {
        this.ask(id);
      }
    }
    return [];
  }

  private async handle(id: Id): Promise<number | undefined> {
    const { store, log } = this.dependencies;
    if (this.isDoubted) {
      await store.update(doubtMirrors);
      this.isDoubted = false;
      this.askAll();
    }
    const before = store.view.get('mirror', id);
    await store.update((tx) => this.step(tx, id));
    const after = store.view.get('mirror', id);
    if (after !== undefined && after.state !== before?.state) {
      const { names, state, home, mirror } = after;
      log.info(
        { volumes: names.join(), state, home: home.hostname, mirror: mirror?.hostname },
        'a mirror has changed',
      );
    }
    return after && store.now() + ASK_EVERY_MS;
  }

  private step(tx: WriteTransaction, id: Id): void {
    const { volumes: places, random } = this.dependencies;
    const stored = tx.get('mirror', id);
    if (stored === undefined) {
      const isKnown = managerUpgradeProblem(tx.managers(), 'mirrors', '') === undefined;
      const found = isKnown ? foundRecord({ tx, places }, id) : undefined;
      if (found !== undefined) {
        tx.create('mirror', found);
      }
      return;
    }
    const next = nextRecord({ tx, places, random }, stored);
    if (next === undefined) {
      tx.remove('mirror', id);
    } else {
      putMirror(tx, next);
    }
  }

  private askAll(): void {
    for (const { id } of this.dependencies.store.view.all('node')) {
      this.ask(id);
    }
  }

  private ask(nodeId: Id): void {
    const node = this.dependencies.store.view.get('node', nodeId);
    if (this.ending.signal.aborted || this.isDoubted || node === undefined || !this.isWorthAsking(node)) {
      return;
    }
    const isUnderWay = this.asking.has(nodeId);
    this.asking.set(nodeId, isUnderWay);
    if (!isUnderWay) {
      this.timers.get(nodeId)?.cancel();
      void this.call(nodeId);
    }
  }

  /** Disks are of no use on a node without DRBD. It is asked as soon as it has got that. */
  private isWorthAsking(node: Node): boolean {
    const hasDisks = () => this.dependencies.volumes.mirrors.disksOn(node.id).length > 0;
    return (
      node.status.state === 'ready' &&
      hasFeature(node, 'mirrors') &&
      (drbdProblem(node) === undefined || hasDisks())
    );
  }

  private async call(nodeId: Id): Promise<void> {
    const { clock, log, store, volumes: places, steps } = this.dependencies;
    const orders = ordersFor({ view: store.view, places }, nodeId);
    try {
      const answer = await withTimeLimit(
        { clock, limitMs: ANSWER_MS, signal: this.ending.signal },
        (signal) => steps(nodeId).sync(orders, signal),
      );
      this.ending.signal.throwIfAborted();
      places.mirrors.take(nodeId, orders, answer);
      for (const { id } of [...orders, ...answer.disks]) {
        this.records.ask(id);
      }
    } catch (error) {
      log.debug({ node: nodeId, error: errorMessage(error) }, 'a node has not reported its mirrors');
    }
    const isOutdated = this.asking.get(nodeId) === true;
    this.asking.delete(nodeId);
    if (!this.ending.signal.aborted) {
      const restMs = orders.length + places.mirrors.disksOn(nodeId).length > 0 ? ASK_EVERY_MS : ASK_IDLE_MS;
      this.timers.set(
        nodeId,
        clock.after(isOutdated ? 0 : restMs, () => this.ask(nodeId)),
      );
    }
  }
}
