// Drives the operation that changes a mirror. The keeper makes and links the disks. This stops the services, has the home
// copy their volumes onto its disk or off it, and follows the copy to the second node.
import { copyShare } from '../../../shared/api/mirror_size.ts';
import { poll } from '../../../shared/async/poll.ts';
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import type { Clock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { binarySize } from '../../../shared/formats/units.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Task } from '../../../shared/model/task.ts';
import type { Mirror, MirrorWork } from '../../../shared/model/volumes/mirror.ts';
import type { Conversion, DiskReport, MirrorSteps } from '../../../shared/protocol/mirrors.ts';
import { dataUses } from '../../../shared/task_data.ts';
import { cargoOf, stopProblem } from '../move_plan/move_plan.ts';
import { expectedOf } from '../homes/marks.ts';
import { hasStarted, usersOn } from '../homes/records.ts';
import { shutDown } from '../homes/release.ts';
import type { Attempt } from '../../operations/attempt.ts';
import type { Driver } from '../../operations/driver.ts';
import type { ReadView, Store, WriteTransaction } from '../../store/api.ts';
import type { VolumePlaces } from '../../store/volume_places.ts';
import { serves } from './decide.ts';
import { ended, inNextEpoch, type MirrorOperation, putMirror, reportOf } from '../homes/mirror_records.ts';

const LOOK_MS = 100;
/** The nodes report no more often. */
const COPY_LOOK_MS = 1_000;
/** For the home to make its disk, and for a copy that does not advance. */
const STALL_MS = 120_000;
/** For a first import, a job, and the grace periods of the group. */
const STOP_WAIT_MS = 1_800_000;
/** A slow disk copies the largest mirror in this time. */
const COPY_MS = 6 * 3_600_000;

export interface MirrorDriverDependencies {
  readonly store: Store;
  readonly clock: Clock;
  readonly volumes: VolumePlaces;
  readonly steps: (nodeId: Id) => MirrorSteps;
}

export class MirrorDriver implements Driver<MirrorOperation> {
  /** Most of the time goes to the copy between the nodes, and a first task must not wait for that of another. */
  readonly atOnce = 64;
  private readonly dependencies: MirrorDriverDependencies;

  constructor(dependencies: MirrorDriverDependencies) {
    this.dependencies = dependencies;
  }

  run(attempt: Attempt<MirrorOperation>): Promise<void> {
    return new MirrorAttempt(this.dependencies, attempt).run();
  }

  /** The services run between two attempts. */
  retry(operation: MirrorOperation): MirrorOperation {
    return { ...operation, mirror: { ...operation.mirror, phase: 'preparing' } };
  }

  /** A report from before a conversion must not count after it. */
  giveUp(operation: MirrorOperation, tx: WriteTransaction): MirrorOperation {
    const record = tx.get('mirror', operation.mirror.mirrorId);
    if (record !== undefined && record.state !== 'unknown') {
      putMirror(tx, inNextEpoch(tx, record));
    }
    return operation;
  }
}

class MirrorAttempt {
  private readonly dependencies: MirrorDriverDependencies;
  private readonly attempt: Attempt<MirrorOperation>;
  private readonly work: MirrorWork;

  constructor(dependencies: MirrorDriverDependencies, attempt: Attempt<MirrorOperation>) {
    this.dependencies = dependencies;
    this.attempt = attempt;
    this.work = attempt.operation.mirror;
  }

  async run(): Promise<void> {
    const { names, isEnd } = this.work;
    this.show('preparing the disk');
    await this.until(STALL_MS, () => this.homeProblem());
    const inside = this.report()?.inside.map(({ name }) => name) ?? [];
    const moving = isEnd ? names : names.filter((name) => !inside.includes(name));
    if (moving.length > 0) {
      await this.convert(moving);
    }
    if (isEnd) {
      await this.attempt.write((operation, tx) => {
        putMirror(tx, inNextEpoch(tx, this.record(tx)));
        return operation;
      });
      await this.until(STALL_MS, () => this.homeProblem() ?? this.requireEmptyDisk());
      await this.attempt.write((operation, tx) => {
        putMirror(tx, ended(tx, this.record(tx), false));
        return { ...operation, state: 'done', error: '' };
      });
      this.show('plain folders again', 'done');
      return;
    }
    await this.write('syncing', (tx) => moving.length > 0 && putMirror(tx, inNextEpoch(tx, this.record(tx))));
    await this.followCopy();
  }

  private async convert(names: readonly string[]): Promise<void> {
    const { store, clock, steps } = this.dependencies;
    const { isEnd } = this.work;
    const { nodeId, hostname } = this.record().home;
    const node = steps(nodeId);
    const call = (step: (conversion: Conversion, signal: AbortSignal) => Promise<void>) =>
      withTimeLimit({ clock, limitMs: COPY_MS, signal: this.attempt.signal }, (signal) =>
        step(this.conversion(store.view, names), signal),
      );
    await call((conversion, signal) => node.measure({ ...conversion, isEnd }, signal));
    const users = (view: ReadView) =>
      names.flatMap((name) => usersOn(view, name, nodeId).filter((task) => isEnd || isInTheWay(task, name)));
    const obstacle = (view: ReadView) => {
      // A stop in the middle of a first import would leave half a database.
      const starting = users(view).find(({ status }) => status.state === 'starting');
      return starting ? `${starting.serviceName} is still starting` : stopProblem(view, names, nodeId);
    };
    if (users(store.view).length > 0) {
      await this.until(STOP_WAIT_MS, () => obstacle(store.view), true);
    }
    await this.write('converting', (tx) => {
      for (const { id } of users(tx)) {
        const task = tx.get('task', id);
        if (task !== undefined) {
          shutDown(tx, task);
        }
      }
      const record = this.record(tx);
      putMirror(tx, { ...record, held: record.held.filter(({ name }) => !names.includes(name)) });
    });
    const stopping = () =>
      users(store.view).map((task) => `${task.serviceName} is stopping on ${hostname}`)[0];
    await this.until(STOP_WAIT_MS, stopping, true);
    this.show(`copying the files on ${hostname}`);
    await call((conversion, signal) =>
      isEnd ? node.takeOut(conversion, signal) : node.putIn(conversion, signal),
    );
  }

  /** It needs no limit of time, because what is left must fall within each `STALL_MS`. */
  private async followCopy(): Promise<void> {
    const { clock } = this.dependencies;
    let least = Number.POSITIVE_INFINITY;
    let advancedAt = clock.monotonic();
    for (;;) {
      const record = this.record();
      const report = this.report();
      const to = record.mirror?.hostname ?? 'a second node';
      if (record.state === 'current' && !record.successor && report?.grownBytes === record.sizeBytes) {
        this.show(`mirrored on ${to}`, 'done');
        return;
      }
      if (record.state === 'copying' && report?.link === 'connected' && report.leftBytes < least) {
        [least, advancedAt] = [report.leftBytes, clock.monotonic()];
        this.show(`copying to ${to}: ${copyShare(record.sizeBytes, least)}%, ${binarySize(least)} left`);
      }
      if (clock.monotonic() - advancedAt > STALL_MS) {
        throw refusal(`the copy to ${to} does not advance. skein keeps trying: see \`skein doctor\``);
      }
      await clock.sleep(COPY_LOOK_MS, this.attempt.signal);
    }
  }

  private conversion(view: ReadView, names: readonly string[]): Conversion {
    const { id, epoch, home } = this.record(view);
    const uses = cargoOf(view, names, home.nodeId).tasks.flatMap(dataUses);
    const labelsOf = (name: string) => uses.find((use) => use.name === name)?.labels ?? {};
    return { id, epoch, volumes: names.map((name) => ({ name, labels: labelsOf(name) })) };
  }

  private homeProblem(): string | undefined {
    const { home, isNew } = this.record();
    const report = this.report();
    if (report?.problem && isNew) {
      throw refusal(`${home.hostname}: ${report.problem}`);
    }
    return serves(report) && report?.isOpen && !isNew
      ? undefined
      : `${home.hostname} does not serve the disk: ${report?.problem || 'see `skein doctor`'}`;
  }

  /** A disk that has failed misses the removal of a folder, and shows it again when it works. The next attempt takes it off. */
  private requireEmptyDisk(): undefined {
    const [name] = this.report()?.folders ?? [];
    if (name !== undefined) {
      const reason = `volume ${name} is still on the disk`;
      throw this.work.names.includes(name)
        ? new SkeinError('unavailable', 'mirror-step-failed', reason)
        : refusal(reason);
    }
  }

  private record(view = this.dependencies.store.view): Mirror {
    const record = view.get('mirror', this.work.mirrorId);
    if (record === undefined || record.state === 'ended') {
      throw refusal('the mirror has ended');
    }
    return record;
  }

  private report(): DiskReport | undefined {
    const record = this.record();
    return reportOf(this.dependencies.volumes.mirrors, record, record.home);
  }

  private async until(limitMs: number, obstacle: () => string | undefined, isShown = false): Promise<void> {
    const { clock } = this.dependencies;
    let last: string | undefined;
    await poll({ clock, everyMs: LOOK_MS, limitMs, signal: this.attempt.signal }, () => {
      const now = obstacle();
      if (isShown && now !== undefined && now !== last) {
        this.show(`waiting: ${now}`);
      }
      last = now;
      return now === undefined || undefined;
    });
    if (last !== undefined) {
      throw refusal(last);
    }
  }

  private write(phase: MirrorWork['phase'], also: (tx: WriteTransaction) => unknown): Promise<void> {
    return this.attempt.write((operation, tx) => {
      also(tx);
      return { ...operation, error: '', mirror: { ...operation.mirror, phase } };
    });
  }

  private show(text: string, state: 'busy' | 'done' = 'busy'): void {
    this.attempt.show([{ name: this.work.names.join(', '), state, text }]);
  }
}

/** A task that waits for this very mirror has mounted nothing. */
function isInTheWay(task: Task, name: string): boolean {
  return hasStarted(task) || task.status.state === 'ready' || !expectedOf(task, name)?.awaitsMirror;
}

function refusal(reason: string): SkeinError {
  return new SkeinError('conflict', 'mirror-refused', reason);
}
