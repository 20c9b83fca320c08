// The leader's loop for moves of volumes. It starts attempts, decides what follows an error, and tells the nodes when a move
// is over. All that it needs is in the store, so the next leader goes on.
import { poll } from '../../shared/async/poll.ts';
import { errorMessage, SkeinError } from '../../shared/errors.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Id } from '../../shared/model/meta.ts';
import { isDraining } from '../../shared/model/move.ts';
import { type DataMove, holdsTasks, isOver } from '../../shared/model/volumes/data_move.ts';
import { activeMoves, type MoveRecord, moveRecords } from '../operations/move_records.ts';
import { failMove } from './plan/move_steps.ts';
import { copyOn, putCopy } from '../homes/records.ts';
import type { ReadView } from '../store/api.ts';
import { DueLoop, type DueLoopDependencies } from '../store/loops/due_loop.ts';
import { Attempt, type AttemptDependencies } from './attempt.ts';

/** All bytes pass the leader. More moves at once would only make each stop longer. */
const AT_ONCE = 2;
const MAX_ROUNDS = 10;
/** Times the round, so that the attempts outlast the restart of a daemon. */
const RETRY_MS = 1_000;
/** People can read the result for so long. */
const KEPT_MS = 3_600_000;
const MAX_ERROR_LENGTH = 600;
/** A node reports a new volume within a second. */
const REPORT_WAIT = { everyMs: 200, limitMs: 30_000 };

export type MoverDependencies = AttemptDependencies & DueLoopDependencies;

export class Mover implements Startable {
  private readonly dependencies: MoverDependencies;
  private readonly loop: DueLoop;
  private readonly attempts = new Map<Id, AbortController>();
  private readonly tidying = new Map<Id, AbortController>();
  private isStopped = false;

  constructor(dependencies: MoverDependencies) {
    this.dependencies = dependencies;
    this.loop = new DueLoop(dependencies, {
      all: () => moveRecords(dependencies.store.view).map(({ id }) => id),
      affectedBy: (change) => {
        if (change.table === 'node') {
          return moveRecords(dependencies.store.view)
            .filter(({ move }) => move.untidy.includes(change.object.id))
            .map(({ id }) => id);
        }
        return change.table === 'volume' && change.object.move !== undefined ? [change.object.id] : [];
      },
      handle: (id) => this.handle(id),
    });
  }

  start(): Promise<void> {
    return this.loop.start();
  }

  stop(): Promise<void> {
    this.isStopped = true;
    for (const work of [...this.attempts.values(), ...this.tidying.values()]) {
      work.abort();
    }
    return this.loop.stop();
  }

  private async handle(id: Id): Promise<number | undefined> {
    const { store, volumes } = this.dependencies;
    const record = moveRecords(store.view).find((one) => one.id === id);
    if (record !== undefined && !isOver(record.move)) {
      if (holdsTasks(record.move) || this.attempts.size < AT_ONCE) {
        this.begin(this.attempts, id, (signal) => this.attempt(record, signal));
      }
      return undefined;
    }
    this.attempts.get(id)?.abort();
    volumes.progress.delete(id);
    if (record === undefined) {
      return undefined;
    }
    const { untidy } = record.move;
    const reachable = untidy.filter(
      (nodeId) => (store.view.get('node', nodeId)?.status.state ?? 'ready') === 'ready',
    );
    if (reachable.length > 0) {
      this.begin(this.tidying, id, (signal) =>
        Promise.all(reachable.map((nodeId) => this.tidy(record, nodeId, signal))),
      );
    } else if (untidy.length === 0) {
      if (store.now() < record.meta.updatedAt + KEPT_MS) {
        return record.meta.updatedAt + KEPT_MS;
      }
      await store.update((tx) => tx.get('volume', id) && tx.remove('volume', id));
    }
    return undefined;
  }

  /** Runs beside the loop, because a copy may take hours. */
  private begin(
    running: Map<Id, AbortController>,
    id: Id,
    work: (signal: AbortSignal) => Promise<unknown>,
  ): void {
    const { clock, log, store } = this.dependencies;
    if (this.isStopped || running.has(id)) {
      return;
    }
    const ending = new AbortController();
    running.set(id, ending);
    void work(ending.signal)
      .catch((error: unknown) => {
        log.debug({ move: id, error: errorMessage(error) }, 'a step of a move is repeated');
        return clock.sleep(RETRY_MS, ending.signal).catch(() => undefined);
      })
      .then(() => {
        ending.abort();
        running.delete(id);
        for (const next of [id, ...activeMoves(store.view).map((one) => one.id)]) {
          this.loop.ask(next);
        }
      });
  }

  private async attempt(record: MoveRecord, signal: AbortSignal): Promise<void> {
    const { store, clock, log, volumes } = this.dependencies;
    const { names, to, round } = record.move;
    const attempt = new Attempt(this.dependencies, record, signal);
    try {
      await attempt.run();
      log.info({ volumes: names.join(), node: to.hostname }, 'volumes have moved');
    } catch (cause) {
      signal.throwIfAborted();
      const error = errorMessage(cause).slice(0, MAX_ERROR_LENGTH);
      const mayPass = !(cause instanceof SkeinError) || cause.retryable;
      log.warn({ volumes: names.join(), node: to.hostname, error }, 'an attempt to move volumes failed');
      volumes.progress.delete(record.id);
      await store.update((tx) => {
        const now = attempt.record(tx);
        if (now === undefined) {
          return;
        }
        if (mayPass && mayCopyAgain(tx, now.move)) {
          tx.update('volume', { ...now, move: { ...now.move, phase: 'copying', error } });
        } else {
          failMove(tx, now, error);
        }
      });
      await clock.sleep(RETRY_MS * (round + 1), signal);
    }
  }

  private async tidy({ id, move }: MoveRecord, nodeId: Id, signal: AbortSignal): Promise<void> {
    const { store, clock, volumes, steps } = this.dependencies;
    const told =
      store.view.get('node', nodeId) === undefined ? [] : await steps(id, move, signal).end(nodeId);
    const arrived = move.names.filter((name) => nodeId === move.to.nodeId && told.includes(name));
    // Until then, an older report may come that lacks them. See `removedVolumes`.
    await poll(
      { clock, signal, ...REPORT_WAIT },
      () => arrived.every((name) => volumes.get(nodeId, name)) || undefined,
    );
    await store.update((tx) => {
      // No task may take the copy of a failed move for its data.
      for (const name of arrived.filter((one) => copyOn(tx, one, nodeId) === undefined)) {
        putCopy(tx, name, { ...move.to, state: 'left', storage: 'local', writers: [], apart: [] });
      }
      const now = tx.get('volume', id);
      if (now?.move !== undefined) {
        tx.update('volume', {
          ...now,
          move: { ...now.move, untidy: now.move.untidy.filter((one) => one !== nodeId) },
        });
      }
    });
  }
}

/** While switching, the target may have renamed its copy. And a stopped group cannot start on a node that is being drained. */
function mayCopyAgain(view: ReadView, move: DataMove): boolean {
  const isStranded = holdsTasks(move) && isDraining(view.get('node', move.from.nodeId));
  return move.phase !== 'switching' && !isStranded && move.round < MAX_ROUNDS;
}
