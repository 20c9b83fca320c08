// Keeps HAProxy at the newest plan: runs one piece of work at a time, watches the process, backs off after failures and
// reports the status. It knows none of HAProxy's commands.
import { BackOff } from '../../shared/async/back_off.ts';
import { withTimeLimit } from '../../shared/async/time_limit.ts';
import { untilAborted } from '../../shared/async/until_aborted.ts';
import { WorkQueue } from '../../shared/async/work_queue.ts';
import type { Timer } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { ClosedPort } from '../../shared/model/node.ts';
import { same } from '../../shared/model/same.ts';
import type { DomainProxy, ProxyPlan, ProxyStatus, ServiceCounters } from './api.ts';
import { hasCode, proxyFailed } from './errors.ts';
import { Haproxy, type HaproxyDependencies, type HaproxyOptions } from './haproxy.ts';

/** HAProxy is no child of skeind, so no event tells of its end. */
const WATCH_MS = 1_000;
/** After so many good looks in a row, retired servers are deleted and the back-off starts anew. */
const CALM_LOOKS = 30;
/** Closed ports and updates of packages are looked for at every so many looks. */
const SURVEY_LOOKS = 10;
/** After a change, and while a port is closed, each look is for closed ports, because a deploy waits for them. */
const ALERT_LOOKS = 3;
const RETRY = { firstMs: 100, lastMs: 5_000 };
const IDLE_POLL = { firstMs: 10, lastMs: 250 };
/** HAProxy is replaced after so many unanswered commands in a row. */
const SILENCES_MAX = 3;
/** A reader of metrics does not wait for a reload. */
const COUNTERS_LIMIT_MS = 3_000;
/** A change that takes longer is a fault, because the old rules hold meanwhile. */
const LATE_MS = 15_000;
/** The status goes into the store. */
const PROBLEMS_MAX = 3;

export interface DriverOptions extends HaproxyOptions {
  readonly watchMs?: number;
}

export class HaproxyDriver implements DomainProxy {
  private readonly dependencies: HaproxyDependencies;
  private readonly watchMs: number;
  private readonly haproxy: Haproxy;
  private readonly queue = new WorkQueue();
  private readonly backOff = new BackOff(RETRY);
  private readonly listeners = new Set<(status: ProxyStatus) => void>();
  private current: ProxyStatus = { state: 'off' };
  private plan: ProxyPlan | undefined;
  /** The pass that has not begun. Plans that come meanwhile share it. */
  private nextPass: Promise<void> | undefined;
  private timer: Timer | undefined;
  private hasFailed = false;
  private silences = 0;
  private goodLooks = 0;
  private alertLooks = 0;
  private closed: readonly ClosedPort[] = [];
  private isStopped = false;

  constructor(dependencies: HaproxyDependencies, options: DriverOptions) {
    this.dependencies = dependencies;
    this.watchMs = options.watchMs ?? WATCH_MS;
    this.haproxy = new Haproxy(dependencies, options);
  }

  async start(): Promise<void> {
    await this.queue.run(() => this.pass().catch((error) => this.fail(error)));
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    this.timer?.cancel();
    await this.queue.run(() => this.haproxy.save().catch((error) => this.fail(error)));
    await this.dependencies.accessLog?.close();
  }

  apply(plan: ProxyPlan): Promise<void> {
    this.plan = plan;
    this.nextPass ??= this.queue.run(async () => {
      this.nextPass = undefined;
      // A stream of plans must not defeat the back-off between starts.
      if (this.hasFailed && this.hasRoutes && !(await this.haproxy.isRunning())) {
        return;
      }
      try {
        await this.pass();
      } catch (error) {
        await this.fail(error);
        if (await this.haproxy.isRunning()) {
          throw proxyFailed(`has not confirmed the routes: ${errorMessage(error)}`);
        }
      }
    });
    return this.nextPass;
  }

  async idle(taskId: string, signal: AbortSignal): Promise<void> {
    const pauses = new BackOff(IDLE_POLL);
    // Without an answer there may be requests.
    const hasRequests = () => this.haproxy.hasRequests(taskId).catch(() => true);
    while (await untilAborted(this.queue.run(hasRequests), signal)) {
      await this.dependencies.clock.sleep(pauses.next(), signal);
    }
  }

  status(): ProxyStatus {
    return this.current;
  }

  closedPorts(): readonly ClosedPort[] {
    return this.closed;
  }

  onStatus(listener: (status: ProxyStatus) => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  counters(): Promise<readonly ServiceCounters[]> {
    return withTimeLimit({ clock: this.dependencies.clock, limitMs: COUNTERS_LIMIT_MS }, (signal) => {
      const read = this.queue.run(async () => (signal.aborted ? [] : await this.haproxy.counters()));
      return untilAborted(read, signal);
    });
  }

  private get hasRoutes(): boolean {
    return (this.plan?.routes.length ?? 0) > 0;
  }

  private async pass(): Promise<void> {
    if (this.plan === undefined && (await this.haproxy.resume())) {
      this.report({ state: 'serving' });
      this.lookAfter(this.watchMs);
    } else if (this.plan !== undefined && this.hasRoutes) {
      const problem = (await this.serve(this.plan)).slice(0, PROBLEMS_MAX).join('; ');
      this.report(problem === '' ? { state: 'serving' } : { state: 'failing', problem, servesRest: true });
      this.alertLooks = ALERT_LOOKS;
      this.lookAfter(this.watchMs);
    } else {
      await this.haproxy.end();
      this.dependencies.accessLog?.name([]);
      this.closed = [];
      this.backOff.reset();
      this.report({ state: 'off' });
    }
    this.hasFailed = false;
    this.silences = 0;
  }

  private serve(plan: ProxyPlan): Promise<readonly string[]> {
    const problem = `HAProxy has not taken the newest routes and rules within ${LATE_MS / 1_000} s`;
    const late = this.dependencies.clock.after(LATE_MS, () =>
      this.report({ state: 'failing', problem, servesRest: true }),
    );
    return this.haproxy.serve(plan).finally(() => late.cancel());
  }

  private async look(): Promise<void> {
    if (this.hasFailed || !(await this.haproxy.isConfirmed())) {
      await this.pass();
      return;
    }
    await this.haproxy.save();
    this.goodLooks += 1;
    if (this.goodLooks % CALM_LOOKS === 0) {
      this.backOff.reset();
      await this.haproxy.sweep();
    }
    await this.survey();
    this.lookAfter(this.watchMs);
  }

  private async survey(): Promise<void> {
    const isDue = this.goodLooks % SURVEY_LOOKS === 0;
    if (isDue || this.alertLooks > 0 || this.closed.length > 0) {
      this.alertLooks = Math.max(this.alertLooks - 1, 0);
      const closed = await this.haproxy.closedPorts();
      if (!same(closed, this.closed)) {
        this.closed = closed;
        this.tellListeners();
      }
    }
    if (isDue && (await this.haproxy.hasUpdate())) {
      await this.pass();
    }
  }

  /** Never rejects. */
  private async fail(error: unknown): Promise<void> {
    this.hasFailed = true;
    this.goodLooks = 0;
    this.silences = hasCode(error, 'proxy-silent') ? this.silences + 1 : 0;
    this.report({ state: 'failing', problem: errorMessage(error) });
    if (this.silences >= SILENCES_MAX) {
      this.silences = 0;
      await this.haproxy
        .end()
        .catch((other) => this.report({ state: 'failing', problem: errorMessage(other) }));
    }
    this.lookAfter(this.backOff.next());
  }

  /** A look that is planned already stays, so that a stream of plans cannot put it off. */
  private lookAfter(delayMs: number): void {
    if (!this.isStopped) {
      this.timer ??= this.dependencies.clock.after(delayMs, () => {
        this.queue.later(() => {
          this.timer = undefined;
          return this.look().catch((error) => this.fail(error));
        });
      });
    }
  }

  private report(status: ProxyStatus): void {
    if (JSON.stringify(status) === JSON.stringify(this.current)) {
      return;
    }
    this.current = status;
    if (status.state === 'failing') {
      this.dependencies.log.warn({ problem: status.problem }, 'the proxy does not serve every domain');
    }
    this.tellListeners();
  }

  private tellListeners(): void {
    for (const listener of this.listeners) {
      listener(this.current);
    }
  }
}
