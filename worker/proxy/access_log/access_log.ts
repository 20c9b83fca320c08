// Takes the lines of HAProxy's access log. It counts the duration and the outcome of each request, and hands its text to the node's logs.
import { hasLatency, requestText } from '../../../shared/api/request_line.ts';
import type { Clock } from '../../../shared/clock.ts';
import type { SiteAnswers } from '../../../shared/doctor/facts.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import { Histogram } from '../../../shared/metrics/histogram.ts';
import type { LoggedService, ProxyRoute, RequestKeeper } from '../api.ts';
import { idWord } from '../words.ts';
import { AnswerTally } from './answer_tally.ts';
import { type LineTaker, readLine } from './lines.ts';
import { Receiver } from './receiver.ts';

/** HAProxy measures whole milliseconds. */
const BOUNDS_MS = [1, 2, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000, 30_000];
/** Without a plan, the ids come from HAProxy alone. */
const MAX_SERVICES = 20_000;

export interface AccessLogDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly keeper: RequestKeeper;
}

export class AccessLog {
  private readonly dependencies: AccessLogDependencies;
  /** By the service's id. */
  private readonly durations = new Map<string, Histogram>();
  private tallies: ReadonlyMap<string, AnswerTally> = new Map();
  private services: ReadonlyMap<string, LoggedService> = new Map();
  /** The service of each lent route, by the word that HAProxy has for the route. */
  private lenders: ReadonlyMap<string, string> = new Map();
  private receiver: Receiver | undefined;

  constructor(dependencies: AccessLogDependencies) {
    this.dependencies = dependencies;
  }

  /** Does nothing if it listens. Never rejects, because requests matter more than their log. */
  async listen(path: string, user: number): Promise<void> {
    if (this.receiver !== undefined) {
      return;
    }
    const { clock, log } = this.dependencies;
    this.receiver = new Receiver({ clock, log, take: (lines) => this.take(lines) });
    try {
      await this.receiver.listen(path, user);
    } catch (error) {
      log.warn({ error: errorMessage(error) }, 'cannot receive the access log');
      await this.close();
    }
  }

  async close(): Promise<void> {
    const { receiver } = this;
    this.receiver = undefined;
    await receiver?.close();
  }

  /** Takes all routes of the plan. */
  name(routes: readonly ProxyRoute[]): void {
    const own = routes.filter(({ serviceId }) => lenderOf(serviceId) === undefined);
    const services = new Map<string, LoggedService>(own.map((route) => [route.serviceId, route]));
    const lenders = new Map<string, string>();
    for (const route of routes) {
      const serviceId = lenderOf(route.serviceId);
      if (serviceId !== undefined) {
        lenders.set(idWord(route.serviceId), serviceId);
        services.set(serviceId, { ...route, serviceId });
      }
    }
    this.services = services;
    this.lenders = lenders;
    for (const id of this.durations.keys()) {
      if (!this.services.has(id)) {
        this.durations.delete(id);
      }
    }
    this.tallies = new Map([...services.keys()].map((id) => [id, this.tallies.get(id) ?? new AnswerTally()]));
    this.dependencies.keeper.name(this.services);
  }

  /** A worker that has been replaced sends no more lines. */
  noteReload(openRequests: number): void {
    this.dependencies.keeper.noteLost(openRequests, 'they were open during a reload of HAProxy');
  }

  /** Durations in milliseconds, by the service's name. */
  latencies(): ReadonlyMap<string, Histogram> {
    const named = [...this.services.values()].map(
      ({ serviceId, serviceName }) =>
        [serviceName, this.durations.get(serviceId) ?? new Histogram(BOUNDS_MS)] as const,
    );
    return new Map(named);
  }

  /** Of the services with recent requests, the worst first. */
  answers(): readonly SiteAnswers[] {
    const now = this.dependencies.clock.monotonic();
    return [...this.tallies]
      .map(([id, tally]) => ({ service: this.services.get(id)?.serviceName ?? '', ...tally.read(now) }))
      .filter(({ answers }) => answers > 0)
      .sort((a, b) => b.errors - a.errors);
  }

  private take(lines: readonly string[]): void {
    const { keeper, clock } = this.dependencies;
    const now = clock.monotonic();
    const taker: LineTaker = {
      request: (word, isLogged, time, request) => {
        const serviceId = this.lenders.get(word) ?? word;
        if (hasLatency(request)) {
          this.durationsOf(serviceId)?.add(request.DurationMs);
        }
        this.tallies.get(serviceId)?.add(request, now);
        if (isLogged) {
          keeper.add(serviceId, time, requestText(request));
        }
      },
      dropped: (count) => keeper.noteLost(count, 'skeind was down or too slow'),
    };
    for (const line of lines) {
      readLine(line, taker);
    }
  }

  private durationsOf(serviceId: string): Histogram | undefined {
    if (!this.durations.has(serviceId) && this.durations.size < MAX_SERVICES) {
      this.durations.set(serviceId, new Histogram(BOUNDS_MS));
    }
    return this.durations.get(serviceId);
  }
}

/** While a domain moves, the replicas of its last service answer under the id `SERVICE>TAKER`. */
function lenderOf(id: string): string | undefined {
  return id.includes('>') ? id.slice(0, id.indexOf('>')) : undefined;
}
