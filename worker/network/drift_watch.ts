// Compares the kernel with the desired state of all parts: at the start, on request, and every 30 s. This corrects
// drift; normal changes do not wait for it. Each part does its own comparison and repair.
import { BackOff } from '../../shared/async/back_off.ts';
import type { Clock, Timer } from '../../shared/clock.ts';
import type { Logger } from '../../shared/log.ts';
import type { Id } from '../../shared/model/meta.ts';
import { type ComparedPart, type Finding, HOST_PART, compareParts } from './check_report.ts';

/** Limits how long a change by somebody else lasts. */
const CHECK_INTERVAL_MS = 30_000;
/** First wait after the kernel refused something. It doubles up to the interval. */
const RETRY_FIRST_MS = 1_000;

export interface DriftWatchDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly parts: () => Iterable<readonly [networkId: Id, part: ComparedPart]>;
}

export class DriftWatch {
  /** For the metrics: all differences that were repaired. */
  readonly counts = { repairs: 0 };
  /** What the last comparison could not repair. */
  problems: readonly string[] = [];
  private readonly dependencies: DriftWatchDependencies;
  private timer: Timer | undefined;
  private readonly backOff = new BackOff({ firstMs: RETRY_FIRST_MS, lastMs: CHECK_INTERVAL_MS });
  private isStopped = false;
  private ofHost: readonly string[] = [];
  /** Differences of the first comparison are work that a daemon has not done yet. Nobody needs to look for a cause. */
  private isFirst = true;

  constructor(dependencies: DriftWatchDependencies) {
    this.dependencies = dependencies;
  }

  /** Settles after the first comparison. */
  async start(): Promise<void> {
    const isWell = (await this.compare()).every(({ problems }) => problems.length === 0);
    if (isWell) {
      this.backOff.reset();
    }
    if (!this.isStopped) {
      const delayMs = isWell ? CHECK_INTERVAL_MS : this.backOff.next();
      this.timer = this.dependencies.clock.after(delayMs, () => void this.start());
    }
  }

  stop(): void {
    this.isStopped = true;
    this.timer?.cancel();
  }

  async compare(): Promise<readonly Finding[]> {
    const { log, parts } = this.dependencies;
    const findings = await compareParts(log, parts());
    for (const { networkId, differences } of findings.filter((finding) => finding.differences.length > 0)) {
      if (this.isFirst) {
        log.info({ networkId, differences }, 'the network was set up');
      } else {
        this.noteRepairs(networkId, differences);
      }
    }
    this.isFirst = false;
    this.problems = findings.flatMap(({ problems }) => problems);
    this.ofHost = findings.flatMap(({ networkId, problems }) => (networkId === HOST_PART ? problems : []));
    return findings;
  }

  noteRepairs(networkId: Id, differences: readonly string[]): void {
    if (differences.length > 0) {
      this.counts.repairs += differences.length;
      this.dependencies.log.warn({ networkId, differences }, 'the network differed from its plan: mended');
    }
  }

  /** Why the last comparison could not set up the host's own side; empty if it could. */
  get hindrance(): string {
    return this.ofHost.join('; ');
  }
}
