// Takes one move from its stored phase to its end, or to the first error. Every write checks that the move still belongs to
// this attempt. The source is the only home until the last write.
import { poll } from '../../shared/async/poll.ts';
import type { Clock } from '../../shared/clock.ts';
import { SkeinError } from '../../shared/errors.ts';
import type { Id } from '../../shared/model/meta.ts';
import { type DataMove, holdsTasks, isOver } from '../../shared/model/volumes/data_move.ts';
import type { MoveSteps } from '../../shared/protocol/move_steps.ts';
import { boundPaths, cargoOf, moveProblem, stopProblem } from './plan/move_plan.ts';
import type { MoveRecord } from '../operations/move_records.ts';
import { changeHome } from '../homes/change_home.ts';
import { stopUsers } from '../homes/release.ts';
import { noteLineage } from '../homes/spares.ts';
import { usersOn } from '../homes/records.ts';
import type { ReadView, Store, WriteTransaction } from '../store/api.ts';
import type { VolumePlaces } from '../store/volume_places.ts';

/** Enough for a reboot. The services are not held meanwhile. */
const NODE_WAIT_MS = 300_000;
/** For a job that began during the copy, and for the grace periods of the group. */
const STOP_WAIT_MS = 1_800_000;
const LOOK_MS = 50;
/** After a longer pass, another one runs beside the writers, so that less is left for the stop. */
const SHORT_PASS_MS = 30_000;
const MAX_LIVE_PASSES = 3;

export interface AttemptDependencies {
  readonly store: Store;
  readonly clock: Clock;
  readonly volumes: VolumePlaces;
  readonly steps: (id: Id, move: DataMove, signal: AbortSignal) => MoveSteps;
}

export class Attempt {
  private readonly dependencies: AttemptDependencies;
  private readonly id: Id;
  private readonly signal: AbortSignal;
  private move: DataMove;

  constructor(dependencies: AttemptDependencies, { id, move }: MoveRecord, signal: AbortSignal) {
    this.dependencies = dependencies;
    this.id = id;
    this.move = move;
    this.signal = signal;
  }

  async run(): Promise<void> {
    await this.awaitNodes();
    if (this.move.phase !== 'switching') {
      await this.copy();
    }
    const setAside = await this.steps().install();
    await this.steps().confirm(this.move.since);
    await this.write({ phase: 'done', setAside }, (tx) => {
      for (const name of this.move.names) {
        changeHome({ tx, places: this.dependencies.volumes }, name, this.move.from.nodeId, this.move.to);
        noteLineage(tx, name, this.move.from, this.move.to);
      }
    });
  }

  /** The stored move; undefined if it has ended or another attempt has taken it. */
  record(view: ReadView): MoveRecord | undefined {
    const stored = view.get('volume', this.id);
    return stored?.move?.round === this.move.round && !isOver(stored.move)
      ? { ...stored, move: stored.move }
      : undefined;
  }

  private async copy(): Promise<void> {
    const { names, from, round } = this.move;
    await this.write({ round: round + 1, error: '' });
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
    await this.write({ phase: 'switching', since: await this.pass(true, 0) });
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
    const { names, since: before } = this.move;
    const mark = await this.steps().mark(isFinal);
    if (before === 0) {
      await this.write({ since: mark });
    }
    const began = clock.monotonic();
    let bytes = 0;
    const count = (more: number) => {
      bytes += more;
      volumes.progress.set(this.id, { bytes, totalBytes, elapsedMs: Math.round(clock.monotonic() - began) });
    };
    let isWhole = true;
    for (const name of names) {
      for (const since of before === 0 ? [0] : [before, 0]) {
        isWhole = (await this.steps().copy({ name, since, isFinal }, count)) && isWhole;
      }
    }
    await this.steps().flush(isFinal);
    volumes.progress.delete(this.id);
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
    await poll({ clock, everyMs: LOOK_MS, limitMs, signal: this.signal }, () => {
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

  private async write(change: Partial<DataMove>, also?: (tx: WriteTransaction) => void): Promise<void> {
    this.move = await this.dependencies.store.update((tx) => {
      this.signal.throwIfAborted();
      const record = this.record(tx);
      if (record === undefined) {
        throw interrupted('the move has ended, or another leader drives it');
      }
      refuse(moveProblem(tx, record.move));
      also?.(tx);
      const move = { ...record.move, ...change };
      tx.update('volume', { ...record, move });
      return move;
    });
  }

  private steps(): MoveSteps {
    this.signal.throwIfAborted();
    return this.dependencies.steps(this.id, this.move, this.signal);
  }
}

function refuse(problem: string | undefined): void {
  if (problem !== undefined) {
    throw new SkeinError('conflict', 'move-refused', problem);
  }
}

function interrupted(reason: string): SkeinError {
  return new SkeinError('unavailable', 'move-interrupted', reason);
}
