// Makes V8 optimise code sooner while a client writes one change after the other. A commit runs hundreds of small functions once
// each, so V8 by itself optimises them only after some ten thousand commits. Until then a commit takes half as long again.
// The pace is not quick all the time, because the compiler would take a processor from containers and from the collector.
import type { Clock, Timer } from '../shared/clock.ts';

/** So many commits of one change each, in a row and within BURST_MS, are a burst. */
const BURST_COMMITS = 64;
const BURST_MS = 1_000;

/** Flags of V8 for both paces. */
export type CompilePaces = Readonly<Record<'usual' | 'quick', string>>;

/**
 * V8 11, of Node.js 20, gives a function a tick for each budget of bytecode that it has run. Both paces have the same small
 * budget, because a function keeps its old one until that is spent. The usual pace needs more ticks instead.
 */
const V8_11: CompilePaces = {
  usual:
    '--interrupt-budget=2000 --ticks-before-optimization=100 --bytecode-size-allowance-per-tick=5 --max-bytecode-size-for-early-opt=0',
  quick:
    '--ticks-before-optimization=3 --bytecode-size-allowance-per-tick=150 --max-bytecode-size-for-early-opt=81',
};

/** Undefined for versions whose flags are not known. */
export function pacesOf(v8Version: string): CompilePaces | undefined {
  return v8Version.startsWith('11.') ? V8_11 : undefined;
}

export interface CompilePaceDependencies {
  readonly clock: Clock;
  readonly setFlags: (flags: string) => void;
}

export class CompilePace {
  private readonly dependencies: CompilePaceDependencies;
  private readonly paces: CompilePaces;
  private commits = 0;
  private countedSince = 0;
  /** Runs while the pace is quick. */
  private timer: Timer | undefined;

  constructor(dependencies: CompilePaceDependencies, paces: CompilePaces) {
    this.dependencies = dependencies;
    this.paces = paces;
  }

  start(): void {
    this.timer = undefined;
    this.dependencies.setFlags(this.paces.usual);
  }

  countCommit(changes: number): void {
    const { clock, setFlags } = this.dependencies;
    const now = clock.monotonic();
    if (now - this.countedSince > BURST_MS || this.commits === BURST_COMMITS) {
      [this.commits, this.countedSince] = [0, now];
    }
    this.commits = changes === 1 ? this.commits + 1 : 0;
    if (this.commits === BURST_COMMITS) {
      if (this.timer === undefined) {
        setFlags(this.paces.quick);
      }
      this.timer?.cancel();
      this.timer = clock.after(2 * BURST_MS, () => this.start());
    }
  }
}
