// Counts which pairs of steps have run at the same time, also across runs.
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { canMeet, type Step } from './steps/step.ts';

export type Pair = readonly [Step, Step];

function nameOf(pair: Pair): string {
  return pair
    .map(({ name }) => name)
    .sort()
    .join(' + ');
}

export class Pairs {
  private readonly possible: readonly Pair[];
  private readonly file: string;

  /** @param file has one line for each meeting */
  constructor(steps: readonly Step[], file: string) {
    this.possible = steps.flatMap((a, index) =>
      steps
        .slice(index + 1)
        .filter((b) => canMeet(a, b))
        .map((b): Pair => [a, b]),
    );
    this.file = file;
  }

  /** The pairs of these steps that have met least often. With one more step: only its pairs. */
  rarest(steps: readonly Step[], step?: Step): readonly Pair[] {
    const counts = this.counts();
    const countOf = (pair: Pair) => counts.get(nameOf(pair)) ?? 0;
    const pairs = this.possible.filter(
      (pair) => pair.every((one) => steps.includes(one)) && (step === undefined || pair.includes(step)),
    );
    const least = Math.min(...pairs.map(countOf));
    return pairs.filter((pair) => countOf(pair) === least);
  }

  noteMet(pair: Pair): void {
    appendFileSync(this.file, `${nameOf(pair)}\n`);
  }

  toString(): string {
    const counts = this.counts();
    const met = this.possible.filter((pair) => counts.has(nameOf(pair)));
    return `${met.length} of ${this.possible.length} pairs have met`;
  }

  private counts(): Map<string, number> {
    const counts = new Map<string, number>();
    for (const line of existsSync(this.file) ? readFileSync(this.file, 'utf8').split('\n') : []) {
      counts.set(line, (counts.get(line) ?? 0) + 1);
    }
    return counts;
  }
}
