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
/** Further places that one warning names. */
const LINES_MAX = 8;

export const ESCAPE_HINT = 'Write $$ for a dollar sign';
const CAUSES = 'Look for aliases, variables or includes that repeat each other';

interface Warned {
  readonly first: Place;
  readonly lines: Set<string>;
  count: number;
}

export class Tally {
  private values = 0;
  private characters = 0;
  /** By the message. */
  private readonly warned = new Map<string, Warned>();
  private isCut = false;
  private readonly unset = new Set<string>();
  private firstUnset: Place | undefined;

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

  /** The same message stands once, at its first place. */
  warn(place: Place, message: string): void {
    const known = this.warned.get(message);
    if (known !== undefined) {
      known.lines.add(lineOf(place));
      known.count += 1;
    } else if (this.warned.size < WARNINGS_MAX) {
      this.warned.set(message, { first: place, lines: new Set([lineOf(place)]), count: 1 });
    } else {
      this.isCut = true;
    }
  }

  /** All variables that are not set share one warning. */
  noteUnset(place: Place, name: string): void {
    this.firstUnset ??= place;
    this.unset.add(name);
  }

  get warnings(): readonly string[] {
    return [
      ...(this.firstUnset === undefined ? [] : [atPlace(this.firstUnset, unsetText([...this.unset]))]),
      ...[...this.warned].map(([message, warned]) => atPlace(warned.first, message + repeatsText(warned))),
      ...(this.isCut ? [`only the first ${WARNINGS_MAX} warnings are shown`] : []),
    ];
  }
}

/** The lines alone would hide a second case on one line. */
function repeatsText({ lines, count }: Warned): string {
  const others = [...lines].slice(1);
  const parts = [
    ...(count > lines.size ? [`${count} times`] : []),
    ...(others.length > 0 ? [`also at ${listed(others, LINES_MAX)}`] : []),
  ];
  return parts.length === 0 ? '' : ` (${parts.join(', ')})`;
}

function lineOf({ file, line }: Place): string {
  return `${file}:${line}`;
}

/** It names them all, because a forgotten password may be among many optional settings. */
function unsetText(names: readonly string[]): string {
  return names.length === 1
    ? `the variable ${names[0]} is not set, so it is empty. ${ESCAPE_HINT}`
    : `${names.length} variables are not set, here and further on, so they are empty: ${listed(names, WARNINGS_MAX)}. ${ESCAPE_HINT}`;
}

function listed(items: readonly string[], most: number): string {
  const rest = items.length > most ? ` and ${items.length - most} more` : '';
  return items.slice(0, most).join(', ') + rest;
}

export function checkDepth(place: Place, depth: number): void {
  if (depth > DEPTH_MAX) {
    throw new ComposeError(place, `is nested beyond the limit of ${DEPTH_MAX} levels`);
  }
}
