// Takes one move from its stored phase to its end, or to the first error. The source is the only home until the last write.
import { phaseText } from '../../../shared/api/move_text.ts';
import { poll } from '../../../shared/async/poll.ts';
import type { Clock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { isContainerId } from '../../../shared/ids.ts';
import type { Logger } from '../../../shared/log.ts';
import type { Id } from '../../../shared/model/meta.ts';
import {
  bytesPerSecond,
  type DataMove,
  holdsTasks,
  type MoveProgress,
  type MoveWork,
} from '../../../shared/model/volumes/data_move.ts';
import type { MoveSteps } from '../../../shared/protocol/move_steps.ts';
import { settleArrival } from '../homes/arrival.ts';
import { usersOn } from '../homes/records.ts';
import { stopUsers } from '../homes/release.ts';
import { noteLineage } from '../homes/spares.ts';
import type { Attempt } from '../../operations/attempt.ts';
import { asDataMove, type Move } from '../../operations/move_rows.ts';
import type { ReadView, Store, WriteTransaction } from '../../store/api.ts';
import type { VolumePlaces } from '../../store/volume_places.ts';
import {
  boundPaths,
  cargoOf,
  mirrorOfMove,
  mirrorProblem,
  moveProblem,
  stopProblem,
} from '../move_plan/move_plan.ts';
import { swap, swapProblem, userProblem } from './swap.ts';

/** Enough for a reboot. The services are not held meanwhile. */
const NODE_WAIT_MS = 300_000;
/** For a job that began during the copy, and for the grace periods of the group. */
const STOP_WAIT_MS = 1_800_000;
/** A node reports within a second that an ended task has released its volumes. */
const RELEASE_WAIT_MS = 15_000;
const LOOK_MS = 50;
/** After a longer pass, another one runs beside the writers, so that less is left for the stop. */
const SHORT_PASS_MS = 30_000;
const MAX_LIVE_PASSES = 3;
/** New figures come after a second at first, and later after this share of the pass so far. A pipe gets a line for each. */
const FIGURES = { leastMs: 1_000, mostMs: 10_000, share: 0.2 };
const NO_PROGRESS: MoveProgress = { bytes: 0, totalBytes: 0, elapsedMs: 0 };

export interface MoveDependencies {
  readonly store: Store;
  readonly clock: Clock;
  readonly log: Logger;
  readonly volumes: VolumePlaces;
  readonly steps: (id: Id, move: DataMove, signal: AbortSignal) => MoveSteps;
}

export class MoveAttempt {
  private readonly dependencies: MoveDependencies;
  private readonly attempt: Attempt<Move>;

  constructor(dependencies: MoveDependencies, attempt: Attempt<Move>) {
    this.dependencies = dependencies;
    this.attempt = attempt;
  }

  private get move(): MoveWork {
    return this.attempt.operation.move;
  }

  async run(): Promise<void> {
    const { names, from, to } = this.move;
    await this.awaitNodes();
    if (mirrorOfMove(this.dependencies.store.view, this.move) !== undefined) {
      return this.swapRoles();
    }
    if (this.move.phase !== 'switching') {
      await this.copy();
    }
    const setAside = await this.steps().install();
    await this.steps().confirm(this.move.since);
    this.attempt.show([{ name: names.join(', '), state: 'done', text: `copied to ${to.hostname}` }]);
    await this.attempt.write((operation, tx) => {
      refuse(moveProblem(tx, operation.move));
      for (const name of names) {
        settleArrival({ tx, places: this.dependencies.volumes }, name, from.nodeId, to);
        noteLineage(tx, name, from, to);
      }
      return { ...operation, state: 'done', error: '', move: { ...operation.move, setAside } };
    });
  }

  private async swapRoles(): Promise<void> {
    const { volumes: places } = this.dependencies;
    const { names, to } = this.move;
    const recordIn = (view: ReadView) =>
      mirrorOfMove(view, this.move) ?? raise(interrupted('its mirror has ended'));
    this.attempt.show([
      { name: names.join(', '), state: 'busy', text: `waiting for the mirror on ${to.hostname}` },
    ]);
    await this.until(NODE_WAIT_MS, (view) => {
      // The mirror may have gone to another node since, and no wait brings it back.
      refuse(mirrorProblem(view, this.move));
      const problem = swapProblem(view, recordIn(view), this.move);
      // A new leader may find the group stopped. It runs again while the mirror is awaited.
      return problem !== undefined && holdsTasks(this.move) ? raise(interrupted(problem)) : problem;
    });
    await this.until(RELEASE_WAIT_MS, (view) => userProblem({ view, places }, recordIn(view), isContainerId));
    await this.stopGroup();
    await this.until(RELEASE_WAIT_MS, (view) => userProblem({ view, places }, recordIn(view)));
    await this.attempt.write((operation, tx) => {
      refuse(moveProblem(tx, operation.move));
      const problem = swapProblem(tx, recordIn(tx), operation.move);
      if (problem !== undefined) {
        throw interrupted(problem);
      }
      swap({ tx, places }, recordIn(tx), operation.move);
      return { ...operation, state: 'done', error: '' };
    });
  }

  private async copy(): Promise<void> {
    const { names, from } = this.move;
    await this.write({});
    const offer = await this.steps().offer();
    await this.steps().accept(offer, boundPaths(cargoOf(this.dependencies.store.view, names, from.nodeId)));
    if (this.move.phase === 'copying') {
      await this.copyBesideWriters(offer.bytes);
    }
    await this.stopGroup();
    await this.write({ phase: 'syncing' });
    for (const name of offer.shipped) {
      await this.steps().copy({ name, since: 0, isFinal: true, isReceipt: true }, () => undefined);
    }
    const since = await this.pass(true, 0);
    await this.write({ phase: 'switching', since, sealedRound: this.attempt.operation.round });
  }

  private async copyBesideWriters(totalBytes: number): Promise<void> {
    const { clock } = this.dependencies;
    for (let count = 0; count < MAX_LIVE_PASSES; count += 1) {
      const began = clock.monotonic();
      await this.write({ since: await this.pass(false, count === 0 ? totalBytes : 0) });
      if (clock.monotonic() - began < SHORT_PASS_MS) {
        return;
      }
    }
  }

  /** @returns the time up to which the target has all changes */
  private async pass(isFinal: boolean, totalBytes: number): Promise<number> {
    const { clock, volumes } = this.dependencies;
    const { id } = this.attempt.operation;
    const { names, since: before } = this.move;
    const mark = await this.steps().mark(isFinal);
    if (before === 0) {
      await this.write({ since: mark });
    }
    const began = clock.monotonic();
    let bytes = 0;
    let showAtMs = FIGURES.leastMs;
    const count = (more: number) => {
      bytes += more;
      const elapsedMs = Math.round(clock.monotonic() - began);
      const progress = { bytes, totalBytes, elapsedMs };
      volumes.progress.set(id, progress);
      if (elapsedMs >= showAtMs) {
        showAtMs = elapsedMs + Math.min(FIGURES.mostMs, Math.max(FIGURES.leastMs, elapsedMs * FIGURES.share));
        this.show(progress);
      }
    };
    let isWhole = true;
    for (const name of names) {
      for (const since of before === 0 ? [0] : [before, 0]) {
        isWhole = (await this.steps().copy({ name, since, isFinal }, count)) && isWhole;
      }
    }
    await this.steps().flush(isFinal);
    volumes.progress.delete(id);
    return isWhole ? mark : this.move.since;
  }

  private async stopGroup(): Promise<void> {
    const { names, from } = this.move;
    await this.until(STOP_WAIT_MS, (view) => stopProblem(view, names, from.nodeId));
    await this.write({ phase: 'stopping' }, (tx) => {
      const problem = stopProblem(tx, names, from.nodeId);
      if (problem !== undefined) {
        throw interrupted(problem);
      }
      stopUsers(tx, names, from.nodeId);
    });
    await this.until(STOP_WAIT_MS, (view) => {
      const [task] = names.flatMap((name) => usersOn(view, name, from.nodeId));
      return task && `${task.serviceName} does not stop on ${from.hostname}`;
    });
  }

  /** A node that was removed is not awaited: the next step fails. */
  private awaitNodes(): Promise<void> {
    return this.until(NODE_WAIT_MS, (view) => {
      const away = [this.move.from, this.move.to].find(
        ({ nodeId }) => (view.get('node', nodeId)?.status.state ?? 'ready') !== 'ready',
      );
      return away && `${away.hostname} is down`;
    });
  }

  /** A stopped group never waits for a node that is down. */
  private async until(limitMs: number, obstacle: (view: ReadView) => string | undefined): Promise<void> {
    const { clock, store } = this.dependencies;
    await poll({ clock, everyMs: LOOK_MS, limitMs, signal: this.attempt.signal }, () => {
      const down = [this.move.from, this.move.to].find(
        ({ nodeId }) => store.view.get('node', nodeId)?.status.state === 'down',
      );
      if (down !== undefined && holdsTasks(this.move)) {
        throw interrupted(`${down.hostname} is down`);
      }
      return obstacle(store.view) === undefined || undefined;
    });
    refuse(obstacle(store.view));
  }

  /** A step forward also ends the report of the last attempt's error. */
  private async write(change: Partial<MoveWork>, also?: (tx: WriteTransaction) => void): Promise<void> {
    await this.attempt.write((operation, tx) => {
      refuse(moveProblem(tx, operation.move));
      also?.(tx);
      return { ...operation, error: '', move: { ...operation.move, ...change } };
    });
    this.show(NO_PROGRESS);
  }

  private show(progress: MoveProgress): void {
    const { names, to, phase } = this.move;
    const text = phaseText({
      To: to.hostname,
      Phase: phase,
      Bytes: progress.bytes,
      TotalBytes: progress.totalBytes,
      BytesPerSecond: bytesPerSecond(progress),
    });
    this.attempt.show([{ name: names.join(', '), state: 'busy', text }]);
  }

  private steps(): MoveSteps {
    const { operation, signal } = this.attempt;
    signal.throwIfAborted();
    return this.dependencies.steps(operation.id, asDataMove(operation), signal);
  }
}

function refuse(problem: string | undefined): void {
  if (problem !== undefined) {
    throw new SkeinError('conflict', 'move-refused', problem);
  }
}

function raise(error: SkeinError): never {
  throw error;
}

function interrupted(reason: string): SkeinError {
  return new SkeinError('unavailable', 'move-interrupted', reason);
}
