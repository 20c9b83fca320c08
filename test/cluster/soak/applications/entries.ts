// What the clients write. The kind and the bytes of an entry follow from its number, so a client needs no memory.
import { createHash } from 'node:crypto';
import type { Application } from './application.ts';

/** One way to store an entry, such as a comment or an upload. */
export type Kind = Pick<Application, 'write' | 'missing'>;

export function nameOf(entry: number): string {
  return `Entry-${entry}`;
}

/** One line of letters and digits, which no application rewrites. */
function lineOf(entry: number, length: number): string {
  return createHash('shake256', { outputLength: length / 2 })
    .update(nameOf(entry))
    .digest('hex');
}

export function textOf(entry: number): string {
  return lineOf(entry, 200);
}

/** It fills several packets and several blocks of a disk, but is little for a backup. */
export function fileOf(entry: number): string {
  return lineOf(entry, 20_000);
}

/** The kinds take turns by the entry's number. */
export function inTurns(kinds: readonly [Kind, ...Kind[]]): Kind {
  const kindOf = (entry: number) => kinds[entry % kinds.length] ?? kinds[0];
  return {
    write: (site, entry) => kindOf(entry).write(site, entry),
    async missing(site, entries) {
      const missing: number[] = [];
      for (const kind of kinds) {
        const own = entries.filter((entry) => kindOf(entry) === kind);
        if (own.length > 0) {
          missing.push(...(await kind.missing(site, own)));
        }
      }
      return missing.sort((a, b) => a - b);
    },
  };
}
