// Runs many seeds on several threads. After a violation the search continues. Any other error ends its thread, and
// the same seed runs again to get the stack.
import type { Rule } from '../world.ts';

/** The part of one thread: the seeds from `from` to before `end`. */
export interface Share {
  readonly from: number;
  readonly end: number;
  /** True when the first seed has ended a thread. Its errors then need stacks. */
  readonly again: boolean;
}

/** The report of a thread about one seed. */
export interface SeedResult {
  readonly seed: number;
  /** Counts, and the time from the last fault to rest. */
  readonly stats: { readonly restMs: number };
  readonly violation: { readonly rule: Rule; readonly message: string } | undefined;
}

export interface Failure {
  readonly seed: number;
  /** Undefined for an error that is not a violation. */
  readonly rule: Rule | undefined;
}

/** The part of `node:worker_threads` that is used. */
export interface Thread {
  on(event: 'message', listener: (result: SeedResult) => void): unknown;
  on(event: 'error', listener: (error: unknown) => void): unknown;
  on(event: 'exit', listener: (code: number) => void): unknown;
  terminate(): Promise<number>;
}

export interface SearchDependencies {
  readonly startThread: (share: Share) => Thread;
  readonly print: (text: string) => void;
}

/** After this many failures the search ends, because more would show nothing new. */
const MOST_FAILURES = 20;
const PROGRESS_SEEDS = 500;

export class Search {
  readonly failures: Failure[] = [];
  seeds = 0;
  slowestRestMs = 0;
  /** Sums over all histories. */
  readonly totals = new Map<string, number>();
  private readonly dependencies: SearchDependencies;

  constructor(dependencies: SearchDependencies) {
    this.dependencies = dependencies;
  }

  async run(from: number, count: number, threads: number): Promise<void> {
    // Each thread gets a range, because even seeds take longer.
    const startOf = (thread: number) => from + Math.floor((count * thread) / threads);
    const shares = Array.from({ length: threads }, (_, at) => this.runShare(startOf(at), startOf(at + 1)));
    await Promise.all(shares);
  }

  private get isOver(): boolean {
    return this.failures.length >= MOST_FAILURES;
  }

  private async runShare(from: number, end: number): Promise<void> {
    let next = from;
    let again = false;
    while (next < end && !this.isOver) {
      const death = await this.runThread({ from: next, end, again }, (result) => {
        next = result.seed + 1;
        again = false;
        this.note(result);
      });
      if (next < end && !this.isOver) {
        if (again) {
          this.fail({ seed: next, rule: undefined }, death);
          next += 1;
        }
        again = !again;
      }
    }
  }

  /** Resolves with the reason for its end. */
  private runThread(share: Share, note: (result: SeedResult) => void): Promise<string> {
    const thread = this.dependencies.startThread(share);
    return new Promise((resolve) => {
      let reason: string | undefined;
      thread.on('message', (result) => {
        note(result);
        if (this.isOver) {
          void thread.terminate();
        }
      });
      thread.on('error', (error) => {
        reason = error instanceof Error ? (error.stack ?? error.message) : String(error);
      });
      thread.on('exit', (code) => resolve(reason ?? `the thread ended with code ${code}`));
    });
  }

  private note({ seed, stats, violation }: SeedResult): void {
    this.seeds += 1;
    for (const [key, value] of Object.entries(stats)) {
      this.totals.set(key, (this.totals.get(key) ?? 0) + value);
    }
    this.slowestRestMs = Math.max(this.slowestRestMs, stats.restMs);
    if (violation !== undefined) {
      this.fail({ seed, rule: violation.rule }, violation.message);
    }
    if (this.seeds % PROGRESS_SEEDS === 0) {
      this.dependencies.print(`${this.seeds} seeds`);
    }
  }

  private fail(failure: Failure, what: string): void {
    this.failures.push(failure);
    this.dependencies.print(
      `seed ${failure.seed}: ${failure.rule === undefined ? 'NOT A VIOLATION: ' : ''}${what}`,
    );
  }
}
