// Reads the numbers that services scale on from the metrics endpoints of their tasks, and turns counters into rates.
// It talks only over the connection that it is given, and follows no redirect.
import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { eachOf } from '../../shared/async/each_of.ts';
import { withTimeLimit } from '../../shared/async/time_limit.ts';
import { parseQuery } from '../../shared/autoscale/metric_query.ts';
import type { Clock } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { MetricProbe, ProbeResult } from '../../shared/model/figures.ts';
import type { Id } from '../../shared/model/meta.ts';
import { metricValue } from './metric_text.ts';

/** Shorter than the leader waits for a report. */
const PROBE_LIMIT_MS = 2_000;
const PROBES_AT_ONCE = 32;
/** Some 20,000 series. */
const ANSWER_MAX_BYTES = 2 * 1024 * 1024;

export interface MetricProberDependencies {
  readonly clock: Clock;
  /** Connects to a port inside the task's container. */
  readonly connect: (taskId: Id, port: number) => Promise<Socket>;
}

/** The counters of a task at its last answer, by query. A counter that was absent is 0. */
interface Baseline {
  readonly at: number;
  readonly values: ReadonlyMap<string, number>;
}

export class MetricProber {
  private readonly dependencies: MetricProberDependencies;
  private baselines = new Map<Id, Baseline | undefined>();

  constructor(dependencies: MetricProberDependencies) {
    this.dependencies = dependencies;
  }

  /** A rate is missing in the first result of a task. */
  async probe(probes: readonly MetricProbe[], signal: AbortSignal): Promise<ReadonlyMap<Id, ProbeResult>> {
    const { clock } = this.dependencies;
    this.baselines = new Map(probes.map(({ taskId }) => [taskId, this.baselines.get(taskId)]));
    const results = new Map<Id, ProbeResult>();
    await eachOf(probes, PROBES_AT_ONCE, signal, async (probe) => {
      try {
        const text = await withTimeLimit({ clock, limitMs: PROBE_LIMIT_MS, signal }, (limit) =>
          this.fetch(probe, limit),
        );
        results.set(probe.taskId, this.evaluate(probe, text));
      } catch (error) {
        results.set(probe.taskId, { readings: [], problem: errorMessage(error) });
      }
    });
    return results;
  }

  private evaluate({ taskId, path, queries }: MetricProbe, text: string): ProbeResult {
    const at = this.dependencies.clock.monotonic();
    const before = this.baselines.get(taskId);
    const values = new Map<string, number>();
    let problem = '';
    const readings = queries.flatMap((query) => {
      const parsed = parseQuery(query);
      const value = parsed && metricValue(text, parsed);
      values.set(query, value ?? 0);
      if (value === undefined) {
        problem = `${path} has no such metric`;
        return [];
      }
      if (parsed?.kind !== 'rate') {
        return [{ query, value }];
      }
      const earlier = before?.values.get(query);
      // A counter that fell was reset.
      return before === undefined || earlier === undefined || value < earlier || at <= before.at
        ? []
        : [{ query, value: ((value - earlier) * 1000) / (at - before.at) }];
    });
    this.baselines.set(taskId, { at, values });
    return { readings, problem };
  }

  private async fetch({ taskId, port, path }: MetricProbe, signal: AbortSignal): Promise<string> {
    const socket = await this.dependencies.connect(taskId, port);
    try {
      const request = get({
        port,
        path,
        signal,
        headers: { accept: 'text/plain' },
        createConnection: () => socket,
      });
      // Later errors reach the reader of the answer.
      request.on('error', () => undefined);
      const [answer] = await once(request, 'response', { signal });
      return await textOf(answer, path);
    } catch (error) {
      throw signal.aborted
        ? new Error(`port ${port} did not answer within ${PROBE_LIMIT_MS / 1000} s`)
        : error;
    } finally {
      socket.destroy();
    }
  }
}

async function textOf(answer: IncomingMessage, path: string): Promise<string> {
  if (answer.statusCode !== 200) {
    throw new Error(`${path} answers with status ${answer.statusCode}`);
  }
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of answer) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > ANSWER_MAX_BYTES) {
      throw new Error(`${path} has more than ${ANSWER_MAX_BYTES} bytes`);
    }
  }
  return Buffer.concat(chunks).toString();
}
