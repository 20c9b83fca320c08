// Lets work beside the containers, such as a backup, give way to a move or a restore. A backup pauses writers and changes the times of
// files, and a move takes either for a fault.
import { ChildAbort } from '../../shared/async/child_abort.ts';
import { SkeinError } from '../../shared/errors.ts';

type Fate = 'moved' | 'restored';

interface Running {
  readonly names: readonly string[];
  readonly abort: ChildAbort;
  readonly ended: Promise<unknown>;
}

export class SideWork {
  private readonly running = new Set<Running>();
  /** By their holders. */
  private readonly claims = new Map<string, { readonly names: readonly string[]; readonly fate: Fate }>();

  /** @throws SkeinError `volume-moving`, at once or when a move or a restore begins */
  async run<T>(
    names: readonly string[],
    signal: AbortSignal,
    work: (signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const claim = [...this.claims.values()].find((one) => overlap(one.names, names));
    if (claim !== undefined) {
      throw busy(claim.fate);
    }
    const abort = new ChildAbort(signal);
    const ended = work(abort.signal);
    const running = { names, abort, ended };
    this.running.add(running);
    try {
      return await ended;
    } finally {
      this.running.delete(running);
      abort.release();
    }
  }

  /** Resolves when all side work on these volumes has ended. None begins until `release`. */
  async claim(names: readonly string[], holder: string, fate: Fate = 'moved'): Promise<void> {
    this.claims.set(holder, { names, fate });
    const inTheWay = [...this.running].filter((one) => overlap(one.names, names));
    for (const { abort } of inTheWay) {
      abort.abort(busy(fate));
    }
    await Promise.allSettled(inTheWay.map(({ ended }) => ended));
  }

  release(holder: string): void {
    this.claims.delete(holder);
  }
}

function overlap(some: readonly string[], others: readonly string[]): boolean {
  return some.some((name) => others.includes(name));
}

function busy(fate: Fate): SkeinError {
  return new SkeinError('conflict', 'volume-moving', `it is being ${fate}`);
}
