// Measures the machine and its containers once a period, turns counters into rates, and keeps the history. Knows nothing
// of tasks or of the cluster.
import type { Clock, Timer } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Logger } from '../../shared/log.ts';
import { FIGURES_PERIOD_MS, type MachineFigures, type Use } from '../../shared/model/figures.ts';
import { History, type NodeSample } from './history.ts';
import type { MachineCounters } from './machine_counters.ts';
import type { UseCounters } from './use_counters.ts';

/** A reader gets a sample of up to this age, because a rate over a shorter span is mostly noise. */
const FRESH_MS = 3_000;
/** After a reader the next sample waits this much longer. A reader that returns each period then sets the pace. */
const READER_SLACK_MS = 1_000;
/** Containers that are read at once. Other file operations of the daemon wait behind them. */
const CONTAINERS_AT_ONCE = 32;
const NANO = 1e9;

export interface RunningContainer {
  readonly id: string;
  /** Epoch ms. */
  readonly startedAt: number;
}

export interface SamplerDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly running: () => readonly RunningContainer[];
  readonly readUse: (containerId: string) => Promise<UseCounters | undefined>;
  readonly readMachine: () => Promise<MachineCounters>;
}

/** Where the next rate of a container starts. */
interface Baseline {
  readonly startedAt: number;
  readonly readAt: number;
  readonly cpuNs: number;
}

export class Sampler implements Startable {
  readonly history = new History();
  private readonly dependencies: SamplerDependencies;
  private baselines = new Map<string, Baseline>();
  private machine = { busySeconds: 0, idleSeconds: 0 };
  private last: Promise<NodeSample> | undefined;
  /** Infinite while a sample is under way, so that there is only one at a time. */
  private freshUntil = 0;
  private timer: Timer | undefined;
  private isRunning = false;

  constructor(dependencies: SamplerDependencies) {
    this.dependencies = dependencies;
  }

  async start(): Promise<void> {
    this.isRunning = true;
    this.machine = await this.dependencies.readMachine().catch(() => this.machine);
    this.schedule(FRESH_MS);
  }

  async stop(): Promise<void> {
    this.isRunning = false;
    this.timer?.cancel();
  }

  /** Measures now, unless that was done a moment ago. */
  latest(): Promise<NodeSample> {
    return this.last !== undefined && this.dependencies.clock.monotonic() < this.freshUntil
      ? this.last
      : this.sample(FIGURES_PERIOD_MS + READER_SLACK_MS);
  }

  private schedule(delayMs: number): void {
    const { clock, log } = this.dependencies;
    this.timer = clock.after(delayMs, () => {
      this.sample(FIGURES_PERIOD_MS).catch((error: unknown) =>
        log.warn({ error: errorMessage(error) }, 'cannot measure this node'),
      );
    });
  }

  private sample(nextInMs: number): Promise<NodeSample> {
    this.timer?.cancel();
    this.freshUntil = Number.POSITIVE_INFINITY;
    this.last = this.measure().finally(() => {
      this.freshUntil = this.dependencies.clock.monotonic() + FRESH_MS;
      if (this.isRunning) {
        this.schedule(nextInMs);
      }
    });
    return this.last;
  }

  private async measure(): Promise<NodeSample> {
    const sample = { machine: await this.measureMachine(), containers: await this.measureContainers() };
    this.history.add(sample);
    return sample;
  }

  private async measureMachine(): Promise<MachineFigures> {
    const { busySeconds, idleSeconds, processors, ...levels } = await this.dependencies.readMachine();
    const busy = Math.max(0, busySeconds - this.machine.busySeconds);
    const idle = Math.max(0, idleSeconds - this.machine.idleSeconds);
    this.machine = { busySeconds, idleSeconds };
    const totalNanoCpus = processors * NANO;
    const nanoCpus = busy === 0 ? 0 : Math.round((totalNanoCpus * busy) / (busy + idle));
    return { at: this.dependencies.clock.now(), nanoCpus, totalNanoCpus, ...levels };
  }

  private async measureContainers(): Promise<ReadonlyMap<string, Use>> {
    const { clock, running, readUse } = this.dependencies;
    const before = this.baselines;
    this.baselines = new Map();
    const uses = new Map<string, Use>();
    const measure = async ({ id, startedAt }: RunningContainer): Promise<void> => {
      const counters = await readUse(id);
      if (counters === undefined) {
        return;
      }
      const { cpuNs, memoryBytes } = counters;
      const readAt = clock.monotonic();
      const baseline = before.get(id);
      // The first rate of a container is its average since its start.
      const [usedNs, spanMs] =
        baseline?.startedAt === startedAt
          ? [cpuNs - baseline.cpuNs, readAt - baseline.readAt]
          : [cpuNs, clock.now() - startedAt];
      uses.set(id, { nanoCpus: Math.round(Math.max(0, usedNs) / Math.max(1, spanMs / 1000)), memoryBytes });
      this.baselines.set(id, { startedAt, readAt, cpuNs });
    };
    const containers = running();
    for (let first = 0; first < containers.length; first += CONTAINERS_AT_ONCE) {
      await Promise.all(containers.slice(first, first + CONTAINERS_AT_ONCE).map(measure));
    }
    return uses;
  }
}
