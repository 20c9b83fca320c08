// The life of one plain container: started, stopped, waited for, removed. Its operations go one after the other, and its end
// may come at any time. launch.ts does the work of a run, and restart_decision.ts has the rules of starting again.
import { ChildAbort } from '../../shared/async/child_abort.ts';
import type { Clock, Timer } from '../../shared/clock.ts';
import { errorMessage, readableMessage } from '../../shared/errors.ts';
import type { ContainerExit } from '../runtime/api.ts';
import { ContainerConsole } from '../runtime/conmon/console.ts';
import { signalNumber } from '../runtime/spec/signals.ts';
import type { ContainerRecord, ContainerStatus, ContainerView, WaitCondition, WaitResult } from './api.ts';
import { Consoles } from './consoles.ts';
import { askToEnd, endRun, exitOf, mustEnd, type Seen, type StopWish } from './ending.ts';
import { beingRemoved, cannotStartPaused, notRunning, stillRunning } from './errors.ts';
import { HealthWatch } from './health_watch.ts';
import { type LaunchDependencies, freeRun, giveBack, prepareRun } from './launch.ts';
import type { OperationContext } from './operation.ts';
import { restartDelay, startsWithDaemon } from './restart_decision.ts';
import { exitCodeOf } from '../runtime/conmon/start_error.ts';
import { emitEnd } from '../runtime/end_event.ts';
import { viewOf } from './view.ts';
import { Waiters } from './waiters.ts';
import { WorkQueue } from '../../shared/async/work_queue.ts';
import { WrittenRecord, type WrittenRecordDependencies } from './written_record.ts';

const SIGKILL = 9;

export interface PlainContainerDependencies
  extends LaunchDependencies,
    Omit<WrittenRecordDependencies, 'onError'> {
  readonly clock: Clock;
  readonly onRemoved: (id: string) => void;
  readonly dropping: (id: string, work: () => Promise<void>) => Promise<void>;
}

export class ContainerLife {
  protected readonly dependencies: PlainContainerDependencies;
  /** Directory for what it writes to its root. */
  readonly writable: string;
  protected readonly written: WrittenRecord;
  private status: ContainerStatus;
  protected readonly work: WorkQueue;
  private readonly waiters = new Waiters();
  private readonly consoles: Consoles;
  private launching: ChildAbort | undefined;
  private readonly health: HealthWatch;
  protected readonly watching = new AbortController();
  private restartTimer: Timer | undefined;
  private lastDelayMs = 0;
  /** For the operations that have files of their own. */
  protected readonly context: OperationContext;

  constructor(
    dependencies: PlainContainerDependencies,
    options: { readonly record: ContainerRecord; readonly writable: string },
  ) {
    this.dependencies = dependencies;
    this.writable = options.writable;
    this.status = options.record.startedAt === 0 ? 'created' : 'exited';
    const failed = (what: string) => (error: unknown) =>
      this.dependencies.log.warn({ container: this.id, error: errorMessage(error) }, what);
    const { save, discard } = dependencies;
    const onError = failed('the record of a container could not be written');
    this.written = new WrittenRecord({ save, discard, onError }, options.record);
    this.work = new WorkQueue(failed('work on a container failed'));
    this.health = new HealthWatch(dependencies);
    this.consoles = new Consoles(
      () => new ContainerConsole(this.dependencies.runtime.bundleDirectory(this.id)),
    );
    this.context = {
      runtime: dependencies.runtime,
      consoles: this.consoles,
      record: () => this.record,
      status: () => this.status,
      inTurn: (work) => this.work.run(work),
      change: (change) => this.written.change(change),
    };
  }

  get id(): string {
    return this.record.id;
  }

  get record(): ContainerRecord {
    return this.written.current;
  }

  view(): ContainerView {
    return viewOf(this.context);
  }

  /** At the daemon's start: takes up what lives, notes an end that came meanwhile, and starts again what is to be. */
  async takeUp(): Promise<void> {
    const info = this.dependencies.runtime.get(this.id);
    if (info?.phase === 'running') {
      this.status = 'running';
      this.health.start(this.record);
      return;
    }
    if (info?.phase === 'created' || this.record.startedAt > this.record.finishedAt) {
      this.status = 'running';
      await this.work.run(() => this.ended(exitOf(this.dependencies, this.id), 'daemon'));
    } else if (info !== undefined && !info.cleaned) {
      await this.dependencies.runtime.clean(this.id);
    }
    if (this.record.startedAt > 0 && startsWithDaemon(this.record.config.restart, this.record)) {
      this.scheduleRestart(0);
    }
  }

  /** The daemon ends; the container goes on. */
  async stopWatching(): Promise<void> {
    this.restartTimer?.cancel();
    this.watching.abort(new Error('the daemon stops'));
    this.health.stop();
    this.consoles.closeAll();
    await this.work.settled();
    await this.written.settled();
  }

  /** @returns false when it runs already */
  start(): Promise<boolean> {
    return this.work.run(() => this.startNow());
  }

  /** Other operations go on during a client's grace period, also a second stop. @returns false when it did not run */
  async stop(wish: StopWish = {}, seen: Seen = 'now'): Promise<boolean> {
    const asked = await this.work.run(async () => {
      if (seen !== 'now' || this.status !== 'running') {
        return this.stopNow(wish, seen);
      }
      this.written.happened({ stoppedByUser: true });
      this.health.stop();
      const { ends } = await askToEnd(this.dependencies, this.record, wish, this.watching.signal);
      return { ends, startedAt: this.record.startedAt };
    });
    if (typeof asked === 'boolean') {
      return asked;
    }
    const hasEnded = await asked.ends;
    await this.work.run(async () => {
      if (this.record.startedAt === asked.startedAt) {
        await (hasEnded ? undefined : this.killNow());
        await this.awaitEnd();
      }
      this.emit('stop');
    });
    return true;
  }

  restart(wish: StopWish = {}): Promise<void> {
    return this.work.run(async () => {
      await this.stopNow(wish, 'restart');
      await this.startNow();
      this.emit('restart');
    });
  }

  /** Does not wait for a stop that is under way: the signal goes at once. SIGKILL is waited for. */
  async kill(signal: string): Promise<void> {
    const number = signalNumber(signal);
    if (this.status === 'restarting' && number === SIGKILL) {
      await this.stop({ stopSignal: signal });
      return;
    }
    if (this.status !== 'running') {
      throw notRunning(this.id);
    }
    const stopSignal = this.dependencies.runtime.get(this.id)?.stopSignal ?? '';
    if (number === SIGKILL || number === signalNumber(stopSignal || 'TERM')) {
      this.written.happened({ stoppedByUser: true });
    }
    await this.dependencies.runtime.kill(this.id, signal);
    if (number === SIGKILL) {
      this.consoles.closeStalled();
      await this.work.run(() => this.awaitEnd());
    }
  }

  /** @param options.volumes its anonymous volumes go too */
  async remove(options: { readonly force: boolean; readonly volumes: boolean }): Promise<void> {
    const killed = this.status === 'running' ? this.record.startedAt : 0;
    if (options.force) {
      this.launching?.abort(beingRemoved(this.id));
      await this.killNow();
    } else if (this.status === 'running' || this.status === 'restarting') {
      throw stillRunning(this.record.name, this.view().status);
    }
    await this.work.run(async () => {
      if (this.status === 'running') {
        if (!options.force) {
          throw stillRunning(this.record.name, this.view().status);
        }
        // It may have been starting a moment ago, too far to be called back.
        if (this.record.startedAt !== killed) {
          await this.killNow();
        }
        await this.awaitEnd();
      }
      await this.removeNow(options.volumes);
    });
  }

  wait(condition: WaitCondition, signal: AbortSignal): Promise<WaitResult> {
    const ended = this.status !== 'running' && this.status !== 'restarting';
    if (condition === 'not-running' && ended) {
      return Promise.resolve(this.result());
    }
    return this.waiters.wait(condition, signal);
  }

  /** The runtime has seen an end; when its turn comes, that may be an earlier run's. */
  noteExit(): void {
    this.work.later(async () => {
      const exit = this.dependencies.runtime.get(this.id)?.exit;
      if (exit !== undefined) {
        await this.ended(exit, 'now');
      }
    });
  }

  /** Its address on a network of the cluster may be another's by now: the run ends, and its restart policy decides. */
  loseNetwork(reason: string): void {
    this.work.later(async () => {
      if (this.status === 'running') {
        await this.endRun({});
        await this.ended({ ...exitOf(this.dependencies, this.id), error: reason }, 'now');
      }
    });
  }

  private async startNow(): Promise<boolean> {
    if (this.status === 'removing') {
      throw beingRemoved(this.id);
    }
    if (this.status === 'running') {
      if (this.view().status === 'paused') {
        throw cannotStartPaused();
      }
      return false;
    }
    this.restartTimer?.cancel();
    this.lastDelayMs = 0;
    if (this.record.stoppedByUser || this.record.restartCount > 0 || this.record.error !== '') {
      await this.written.change({ stoppedByUser: false, restartCount: 0, error: '' });
    }
    await this.launch();
    return true;
  }

  private async launch(): Promise<void> {
    const launching = new ChildAbort(this.watching.signal);
    this.launching = launching;
    try {
      const fresh = { exitCode: 0, oomKilled: false, error: '' };
      await prepareRun(this.dependencies, this.record, {
        writable: this.writable,
        signal: launching.signal,
        record: (run) => this.written.change({ ...fresh, run, startedAt: this.dependencies.clock.now() }),
      });
      this.consoles.connect();
      await this.dependencies.runtime.startContainer(this.id);
      this.status = 'running';
      this.emit('start');
      this.consoles.connect();
      this.health.start(this.record);
    } catch (error) {
      await this.launchFailed(error);
      throw error;
    } finally {
      launching.release();
    }
  }

  private async launchFailed(cause: unknown): Promise<void> {
    await freeRun(this.dependencies, this.record, { wasStopped: false });
    if (this.watching.signal.aborted) {
      return;
    }
    this.status = this.record.finishedAt === 0 ? 'created' : 'exited';
    this.consoles.giveUp();
    this.written.happened({
      exitCode: exitCodeOf(cause),
      startedAt: this.record.finishedAt,
      error: readableMessage(cause),
    });
    this.waiters.settle('ended', this.result());
    if (this.record.config.autoRemove) {
      await this.removeNow(true);
    }
  }

  private async stopNow(wish: StopWish, seen: Seen): Promise<boolean> {
    const told = seen === 'machine' ? {} : { stoppedByUser: true };
    if (this.status === 'restarting') {
      this.restartTimer?.cancel();
      this.status = 'exited';
      this.written.happened(told);
      this.waiters.settle('ended', this.result());
      this.emit('stop');
      return true;
    }
    if (this.status !== 'running') {
      return false;
    }
    this.written.happened(told);
    await this.endRun(wish);
    await this.awaitEnd(seen);
    this.emit('stop');
    return true;
  }

  private endRun(wish: StopWish): Promise<void> {
    this.health.stop();
    const onKill = (): void => this.consoles.closeStalled();
    return endRun(this.dependencies, this.record, { ...wish, onKill, signal: this.watching.signal });
  }

  private async killNow(): Promise<void> {
    if (this.status === 'running') {
      this.written.happened({ stoppedByUser: true });
      await this.dependencies.runtime.kill(this.id, 'KILL');
      this.consoles.closeStalled();
    }
  }

  /** After SIGKILL; in the queue. */
  private async awaitEnd(seen: Seen = 'now'): Promise<void> {
    if (this.status !== 'running') {
      return;
    }
    await mustEnd(this.dependencies, this.id, this.watching.signal);
    await this.ended(exitOf(this.dependencies, this.id), seen);
  }

  protected async ended(exit: ContainerExit, seen: Seen): Promise<void> {
    if (this.status !== 'running') {
      return;
    }
    this.health.stop();
    const { stoppedByUser, startedAt, config } = this.record;
    await freeRun(this.dependencies, this.record, { wasStopped: stoppedByUser || seen === 'machine' });
    const goes = config.autoRemove && seen !== 'restart';
    this.written[goes ? 'note' : 'happened']({
      finishedAt: Math.max(exit.at, startedAt + 1),
      exitCode: exit.code,
      oomKilled: exit.oomKilled,
      error: exit.error,
    });
    const run = { ...this.record, ranMs: exit.at - startedAt, lastDelayMs: this.lastDelayMs };
    const delay = seen === 'now' ? restartDelay(config.restart, run) : undefined;
    this.status = delay === undefined ? 'exited' : 'restarting';
    emitEnd(this.dependencies.runtime, this.id, { ...exit, startedAt });
    this.waiters.settle('ended', this.result());
    if (delay !== undefined) {
      this.scheduleRestart(delay);
    } else if (goes) {
      await this.removeNow(true);
    }
  }

  private scheduleRestart(delayMs: number): void {
    if (this.watching.signal.aborted) {
      return;
    }
    this.status = 'restarting';
    this.lastDelayMs = delayMs;
    this.restartTimer = this.dependencies.clock.after(delayMs, () => this.work.later(() => this.again()));
  }

  private async again(): Promise<void> {
    if (this.status !== 'restarting' || this.watching.signal.aborted) {
      return;
    }
    this.written.happened({ restartCount: this.record.restartCount + 1 });
    try {
      await this.launch();
    } catch (error) {
      const run = { ...this.record, ranMs: 0, lastDelayMs: this.lastDelayMs };
      const delay = restartDelay(this.record.config.restart, run);
      if (delay === undefined) {
        throw error;
      }
      this.scheduleRestart(delay);
    }
  }

  private async removeNow(volumes: boolean): Promise<void> {
    if (this.status === 'removing' || this.status === 'dead') {
      return;
    }
    this.restartTimer?.cancel();
    this.status = 'removing';
    const { id } = this;
    try {
      await this.dependencies.runtime.remove(id);
      const discard = () => giveBack(this.dependencies, this.record, volumes, this.written.discard());
      await (volumes && this.record.mounts?.length !== 0
        ? this.dependencies.dropping(id, discard)
        : discard());
    } catch (error) {
      this.status = 'exited';
      this.written.happened({});
      throw error;
    }
    this.status = 'dead';
    this.consoles.giveUp();
    // Readers get it when the container is out of the list.
    this.emit('destroy');
    this.dependencies.onRemoved(id);
    this.waiters.settle('removed', this.result());
  }

  private emit(action: string): void {
    this.dependencies.runtime.emit(this.id, action);
  }

  private result(): WaitResult {
    const { exitCode, error } = this.record;
    return { exitCode, error };
  }
}
