// Measures the machine and its containers once a period, turns counters into rates, and keeps the history. Knows nothing
// of tasks or of the cluster.
import type { Clock, Timer } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Logger } from '../../shared/log.ts';
import { FIGURES_PERIOD_MS, type MachineFigures, type Use } from '../../shared/model/figures.ts';
import { History, type NodeSample } from './history.ts';
import type { MachineCounters } from './machine_counters.ts';
import type { UseFiles } from './use_files.ts';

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
  /** Undefined for a container that does not run. */
  readonly open: (containerId: string) => Promise<UseFiles | undefined>;
  readonly readMachine: () => Promise<MachineCounters>;
}

/** Where the next rate of a container starts. */
interface Baseline {
  readonly files: UseFiles;
  readonly startedAt: number;
  readonly readAt: number;
  readonly cpuNs: number;
}

export class Sampler implements Startable {
  readonly history = new History();
  private readonly dependencies: SamplerDependencies;
  private readonly baselines = new Map<string, Baseline>();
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
    await this.last?.catch(() => undefined);
    this.retain([]);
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
    const containers = this.dependencies.running();
    this.retain(containers);
    const uses = new Map<string, Use>();
    for (let first = 0; first < containers.length; first += CONTAINERS_AT_ONCE) {
      await Promise.all(
        containers.slice(first, first + CONTAINERS_AT_ONCE).map((one) => this.measureInto(uses, one)),
      );
    }
    return uses;
  }

  private async measureInto(uses: Map<string, Use>, { id, startedAt }: RunningContainer): Promise<void> {
    const { clock, open } = this.dependencies;
    const before = this.baselines.get(id);
    const files = before?.files ?? (await open(id));
    const counters = await files?.read();
    if (files === undefined || counters === undefined) {
      files?.close();
      this.baselines.delete(id);
      return;
    }
    const { cpuNs, memoryBytes } = counters;
    const readAt = clock.monotonic();
    // The first rate of a container is its average since its start.
    const spanMs = before === undefined ? clock.now() - startedAt : readAt - before.readAt;
    const usedNs = Math.max(0, cpuNs - (before?.cpuNs ?? 0));
    uses.set(id, { nanoCpus: Math.round(usedNs / Math.max(1, spanMs / 1000)), memoryBytes });
    this.baselines.set(id, { files, startedAt, readAt, cpuNs });
  }

  /** Closes the files of all other containers, and of earlier runs of these. */
  private retain(containers: readonly RunningContainer[]): void {
    const starts = new Map(containers.map(({ id, startedAt }) => [id, startedAt]));
    for (const [id, { files, startedAt }] of this.baselines) {
      if (starts.get(id) !== startedAt) {
        files.close();
        this.baselines.delete(id);
      }
    }
  }
}
