// What one load has used of its limits, and its warnings. Aliases, variables, port ranges, `extends` and `include` all make
// much of little text, so each counts what it makes.
import { atPlace, ComposeError, type Place } from './errors.ts';

/** A large application has 5,000 values. */
const VALUES_MAX = 1_000_000;
/** Room for dozens of configs of the largest size. */
const TEXT_MAX_BYTES = 64 * 1024 * 1024;
/** Of YAML, defaults of variables, `extends` and `include`. It keeps the call stack small. */
const DEPTH_MAX = 100;
/** Nobody reads more. */
const WARNINGS_MAX = 200;

const CAUSES = 'Look for aliases, variables or includes that repeat each other';

export class Tally {
  private values = 0;
  private characters = 0;
  private readonly warned = new Map<string, string>();

  count(place: Place, values: number, characters = 0): void {
    this.values += values;
    this.characters += characters;
    if (this.values > VALUES_MAX) {
      const limit = VALUES_MAX.toLocaleString('en-US');
      throw new ComposeError(place, `the project expands beyond the limit of ${limit} values. ${CAUSES}`);
    }
    if (this.characters > TEXT_MAX_BYTES) {
      const limit = TEXT_MAX_BYTES / 2 ** 20;
      throw new ComposeError(place, `the project expands beyond the limit of ${limit} MiB. ${CAUSES}`);
    }
  }

  /** Warns once for a line, however many aliases repeat it. */
  warn(place: Place, message: string): void {
    const subject = `${place.file}:${place.line}:${message}`;
    if (this.warned.size >= WARNINGS_MAX) {
      this.warned.set('', `only the first ${WARNINGS_MAX} warnings are shown`);
    } else if (!this.warned.has(subject)) {
      this.warned.set(subject, atPlace(place, message));
    }
  }

  get warnings(): readonly string[] {
    return [...this.warned.values()];
  }
}

export function checkDepth(place: Place, depth: number): void {
  if (depth > DEPTH_MAX) {
    throw new ComposeError(place, `is nested beyond the limit of ${DEPTH_MAX} levels`);
  }
}
