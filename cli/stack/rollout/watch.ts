// Follows the services of a deploy until each is ready or has failed, and explains the failures.
import { stripVTControlCharacters } from 'node:util';
import { type Client, readBytes } from '../../client/client.ts';
import { PollPace } from '../../client/poll_pace.ts';
import type { Service, Task } from '../../client/types.ts';
import type { Context } from '../../context.ts';
import { CliError } from '../../errors.ts';
import { truncateText } from '../../../shared/formats/units.ts';
import { printable } from '../../format/cells.ts';
import { demultiplex } from '../../service/frames.ts';
import { dependenciesOf, groupBy } from '../model.ts';
import type { Step } from '../plan/step.ts';
import { hasFailed, newestFirst, type Standing, standingOf } from '../plan/standing.ts';
import { currentTasks, stackServices } from '../read_cluster.ts';
import { Board } from '../../operation/board.ts';
import { type Lease, LeaseLost, rest } from './lease.ts';

const PACE = { leastMs: 100, mostMs: 3_000, restPerPoll: 4 };
/** An election or a restart of the daemon is over by then. */
const OUTAGE_MS = 30_000;
const LOG = { services: 10, lines: 15, lineLength: 500, bytes: 16 * 1024 * 1024, waitMs: 5_000 };

export interface WatchOptions {
  readonly stack: string;
  /** In the plan's order. */
  readonly steps: readonly Step[];
  readonly lease: Lease | undefined;
  readonly timeoutMs: number;
}

export interface Faults {
  /** Empty if all is ready. */
  readonly lines: readonly string[];
  /** The time limit came while a service was still on its way. */
  readonly isLate: boolean;
  /** Each changed service has returned to its last spec. */
  readonly isUndone: boolean;
}

export class Watch {
  private readonly context: Context;
  private readonly options: WatchOptions;
  private readonly begunAt: number;
  /** When each task was first seen in each state. */
  private readonly since = new Map<string, number>();
  /** The managers keep only the last few tasks of a replica. */
  private readonly failures = new Map<string, Task>();
  private isFirstLook = true;

  constructor(context: Context, options: WatchOptions) {
    this.context = context;
    this.options = options;
    this.begunAt = context.now();
  }

  async run(): Promise<Faults> {
    const { context } = this;
    const [board, pace] = [new Board(context.stdout, context.env['TERM']), new PollPace(PACE)];
    for (let answeredAt = context.now(); ; await rest(context, pace.restMs)) {
      const askedAt = context.now();
      const standings = await this.look().catch((error: unknown) => {
        const mayPass =
          error instanceof CliError && !(error instanceof LeaseLost) && askedAt - answeredAt < OUTAGE_MS;
        return mayPass ? rest(context, PACE.mostMs / 3) : Promise.reject(error);
      });
      if (standings) {
        answeredAt = context.now();
        pace.note(answeredAt - askedAt);
        board.show([...standings].map(([Name, { state, text }]) => ({ Name, State: state, Text: text })));
        const isBusy = [...standings.values()].some(({ state }) => state === 'busy');
        if (!isBusy || answeredAt - this.begunAt >= this.options.timeoutMs) {
          const changed = this.options.steps.filter(({ action }) => action !== 'keep');
          const isUndone =
            changed.length > 0 && changed.every(({ spec }) => standings.get(spec.Name)?.hasReturned);
          return { lines: await explain(context, standings), isLate: isBusy, isUndone };
        }
      }
    }
  }

  private async look(): Promise<ReadonlyMap<string, Standing>> {
    const { stack, steps, lease } = this.options;
    await lease?.confirm();
    // Tasks first: after a rollback between the two calls, the old tasks would pass for the new ones.
    const tasks = groupBy(await currentTasks(this.context.api, stack), ({ ServiceID }) => ServiceID);
    const services = new Map(
      (await stackServices(this.context.api, stack)).map((one) => [one.Spec.Name, one]),
    );
    const now = this.context.now();
    for (const service of services.values()) {
      this.remember(service, tasks.get(service.ID) ?? [], now);
    }
    this.isFirstLook = false;
    const failures = groupBy(this.failures.values(), ({ ServiceID }) => ServiceID);
    const standings = new Map<string, Standing>();
    for (const { action, spec, stored } of steps) {
      const service = services.get(spec.Name);
      // The node's clock may differ from ours, so it counts only for a service that the deploy leaves alone.
      const reportedAt = ({ Status }: Task) =>
        (action === 'keep' && Date.parse(Status.Timestamp ?? '')) || now;
      const own =
        service &&
        standingOf({
          service,
          stored,
          tasks: tasks.get(service.ID) ?? [],
          failures: failures.get(service.ID) ?? [],
          ageMs: (task) => now - Math.min(this.since.get(stateKey(task)) ?? now, reportedAt(task)),
          elapsedMs: now - this.begunAt,
        });
      const broken = dependenciesOf(spec, standings).find(({ name }) =>
        ['failed', 'blocked'].includes(standings.get(name)?.state ?? ''),
      );
      standings.set(
        spec.Name,
        broken && own?.state !== 'done'
          ? { state: 'blocked', text: `waits for ${broken.name}` }
          : (own ?? { state: 'failed', text: 'somebody has removed it' }),
      );
    }
    return standings;
  }

  private remember({ Spec, JobStatus }: Service, tasks: readonly Task[], now: number): void {
    const mustRun =
      JobStatus === undefined && (Spec.TaskTemplate.RestartPolicy?.Condition ?? 'any') === 'any';
    for (const task of tasks.filter((one) => !this.since.has(stateKey(one)))) {
      this.since.set(stateKey(task), now);
      if (!this.isFirstLook && (hasFailed(task) || (mustRun && task.Status.State === 'complete'))) {
        this.failures.set(task.ID, task);
      }
    }
  }
}

function stateKey({ ID, Status }: Task): string {
  return `${ID} ${Status.State}`;
}

async function explain(
  context: Context,
  standings: ReadonlyMap<string, Standing>,
): Promise<readonly string[]> {
  const lines: string[] = [];
  const faulty = [...standings].filter(([, { state }]) => state === 'failed' || state === 'busy');
  for (const [index, [name, { state, text }]] of faulty.entries()) {
    lines.push(`${name} ${state === 'busy' ? 'is not ready in time (see --timeout)' : 'failed'}: ${text}`);
    if (index < LOG.services) {
      const limit = new AbortController();
      void context.sleep(LOG.waitMs, limit.signal).then(() => limit.abort());
      lines.push(
        ...(await lastWords(context.api, name, text, limit.signal).catch(() => [
          '  Its log cannot be read now.',
        ])),
      );
      limit.abort();
    }
  }
  return lines.map(printable);
}

async function lastWords(
  api: Client,
  name: string,
  said: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { ID, UpdateStatus } = await api.get<Service>(`/services/${name}`);
  const filters = { service: [ID], '_up-to-date': [String(!UpdateStatus?.State?.startsWith('rollback'))] };
  const tried = newestFirst(await api.get<readonly Task[]>('/tasks', { filters }));
  const task = tried.find(hasFailed) ?? tried.find(({ Status }) => Status.ContainerStatus?.ContainerID);
  const { Err = '', ContainerStatus } = task?.Status ?? {};
  const reason = said.includes(Err) ? [] : [`  ${Err}`];
  if (task === undefined || !ContainerStatus?.ContainerID) {
    return reason;
  }
  const query = { stdout: true, stderr: true, tail: LOG.lines };
  const body = await api.stream('GET', `/tasks/${task.ID}/logs`, {
    query,
    signal,
  });
  const log = await readBytes(task.Spec.ContainerSpec.TTY ? body : unframed(body), LOG.bytes);
  const lines = stripVTControlCharacters(log.toString()).split(/\r?\n/).filter(Boolean);
  return [...reason, ...lines.map((line) => `  | ${truncateText(line, LOG.lineLength)}`)];
}

async function* unframed(body: AsyncIterable<unknown>): AsyncGenerator<Buffer> {
  for await (const { data } of demultiplex(body)) {
    yield data;
  }
}
