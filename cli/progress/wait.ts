// Waits until a service has converged and stayed so for its monitor time, as the docker command does after
// create, update, scale and rollback.
import { PollPace } from '../client/poll_pace.ts';
import type { Service, SwarmNode, Task } from '../client/types.ts';
import type { Context } from '../context.ts';
import { CliError } from '../errors.ts';
import { printable } from '../format/cells.ts';
import { localTime } from '../../shared/formats/units.ts';
import { isStopped } from '../stack/model.ts';
import { type Display, makeDisplay } from './display.ts';
import { picture } from './picture.ts';

/** The shortest rest is docker's period. */
const PACE = { leastMs: 200, mostMs: 5_000, restPerPoll: 2 };
/** How long all must have run, where the update policy does not say: docker's default monitor. */
const DEFAULT_MONITOR_MS = 5_000;

type ServiceBefore = Pick<Service, 'ID' | 'UpdateStatus' | 'JobStatus'>;

export interface WaitOptions {
  readonly quiet: boolean;
  /** The user asked for the roll-back: its completion is success. */
  readonly rollbackAsked?: boolean;
}

/**
 * @param before the service before the change, to tell this update from an earlier one
 * @returns the exit code
 * @throws CliError when the update was paused or rolled back
 */
export async function waitForService(
  context: Context,
  before: ServiceBefore,
  options: WaitOptions,
): Promise<number> {
  return new Wait(context, before, makeDisplay(context.stdout, options.quiet)).run(options);
}

class Wait {
  private readonly context: Context;
  private readonly before: ServiceBefore;
  private readonly display: Display;
  private convergedAt: number | undefined;
  /** The run of a job that this wait follows. */
  private iteration: number | undefined;
  private rollingBack = false;
  private rolledBackMessage = '';
  private saidWait = '';

  constructor(context: Context, before: ServiceBefore, display: Display) {
    this.context = context;
    this.before = before;
    this.display = display;
  }

  async run({ quiet, rollbackAsked = false }: WaitOptions): Promise<number> {
    const { context, before } = this;
    const signal = context.interrupt.signal();
    const pace = new PollPace(PACE);
    // Without a time limit, as in docker: a service may wait for resources for days. Ctrl-C ends the wait.
    for (;;) {
      const start = context.now();
      if (await this.look()) {
        return this.rolledBackMessage === '' || rollbackAsked ? 0 : this.failRollback();
      }
      pace.note(context.now() - start);
      await context.sleep(pace.restMs, signal);
      if (signal.aborted) {
        if (!quiet) {
          this.display.say(
            `Operation continuing in background.\nUse \`skein service ps ${before.ID}\` to check progress.`,
          );
        }
        return 0;
      }
    }
  }

  /** One look at the service and its tasks. @returns whether the wait is over */
  private async look(): Promise<boolean> {
    const { api } = this.context;
    const service = await api.get<Service>(`/services/${this.before.ID}`);
    if (isStopped(service.Spec)) {
      this.display.say('the service is stopped');
      return true;
    }
    if (service.UpdateStatus?.AwaitsPromotion === true) {
      this.display.say(service.UpdateStatus.Message ?? '');
      return true;
    }
    this.checkUpdate(service);
    const [tasks, nodes] = await Promise.all([
      api.get<readonly Task[]>('/tasks', {
        filters: { service: [service.ID], '_up-to-date': ['true'] },
      }),
      service.Spec.Mode?.Replicated === undefined ? api.get<readonly SwarmNode[]>('/nodes') : [],
    ]);
    this.sayWait(tasks);
    const now = this.context.now();
    const seen = picture(service, tasks, nodes, this.rollingBack);
    if (service.JobStatus !== undefined) {
      return this.judgeJob(service, seen);
    }
    const busy = ['updating', 'rollback_started'].includes(service.UpdateStatus?.State ?? '');
    return this.judge(seen, busy, now, monitorMs(service));
  }

  /** On a terminal, the line of a task is cut before it says what to type. */
  private sayWait(tasks: readonly Task[]): void {
    const wait = tasks.find(({ WaitsForData }) => WaitsForData)?.Status.Err;
    if (wait !== undefined && wait !== this.saidWait && this.context.stdout.isTTY) {
      this.saidWait = wait;
      this.display.say(printable(`A task ${wait}`));
    }
  }

  private judgeJob(
    { JobStatus: job, ScheduleStatus: schedule }: Service,
    seen: ReturnType<typeof picture>,
  ): boolean {
    const last = this.before.JobStatus?.Runs?.[0]?.Iteration ?? 0;
    const runs = job?.Runs;
    this.iteration ??= runs?.findLast((one) => one.Iteration > last && one.Cause === 'request')?.Iteration;
    // An update that changes nothing lets the run of a stack's job go on.
    this.iteration ??= schedule === undefined ? runs?.[0]?.Iteration : undefined;
    const run = runs?.find((one) => one.Iteration === this.iteration);
    if (runs !== undefined && run === undefined) {
      this.display.say(`next run: ${schedule === undefined ? 'none' : localTime(schedule.NextAt)}`);
      return true;
    }
    this.display.show(seen, undefined);
    if (run?.State === 'failed' || run?.State === 'replaced') {
      throw new CliError(`job ${run.State}: ${run.Err ?? 'a later run has begun'}`);
    }
    // A Docker daemon reports no runs.
    const isComplete = run === undefined ? seen.converged : run.State === 'complete';
    if (isComplete) {
      this.display.say('job complete');
    }
    return isComplete;
  }

  /** @param busy the managers watch the last tasks of an update themselves, and may still pause it or roll it back */
  private judge(seen: ReturnType<typeof picture>, busy: boolean, now: number, monitor: number): boolean {
    if (!seen.converged) {
      const failed = this.convergedAt !== undefined;
      this.convergedAt = undefined;
      this.display.show(seen, failed ? 'Detected task failure' : undefined);
      return false;
    }
    this.convergedAt ??= now;
    const left = this.convergedAt + monitor - now;
    if (left <= 0 && !busy) {
      this.display.show(seen, 'Service converged');
      return true;
    }
    const seconds = Math.max(1, Math.ceil(left / 1000));
    this.display.show(seen, `Waiting ${seconds} seconds to verify that tasks are stable...`);
    return false;
  }

  private checkUpdate(service: Service): void {
    const { State: state, StartedAt: startedAt, Message: message = '' } = service.UpdateStatus ?? {};
    const { UpdateStatus: earlier } = this.before;
    if (state === earlier?.State && startedAt === earlier?.StartedAt) {
      return;
    }
    switch (state) {
      case 'paused':
        throw new CliError(`service update paused: ${message}`);
      case 'rollback_paused':
        throw new CliError(`service rollback paused: ${message}`);
      case 'rollback_started':
        if (!this.rollingBack) {
          this.convergedAt = undefined;
          if (message !== '') {
            this.display.say(`rollback: ${message}`);
          }
        }
        this.rollingBack = true;
        break;
      case 'rollback_completed':
        this.rolledBackMessage = message || 'update rolled back';
        break;
      default:
    }
  }

  private failRollback(): number {
    throw new CliError(`service rolled back: ${this.rolledBackMessage}`);
  }
}

function monitorMs(service: Service): number {
  const nanoseconds = service.Spec.UpdateConfig?.Monitor ?? 0;
  return nanoseconds === 0 ? DEFAULT_MONITOR_MS : nanoseconds / 1e6;
}
