// Row numbers of a table, sorted by a rank and then by id. An entry is one number that holds the rank and the row. So a
// search seldom reads an object, and V8's collector has no pointer to follow. A write moves only one chunk of the entries.
import { assert } from '../../../shared/errors.ts';
import type { Id } from '../../../shared/model/meta.ts';

/** Rows and ranks share the 53 bits that a number holds exactly. No heap has room for so many rows. */
const ROWS = 2 ** 25;
export const RANKS = 2 ** 28;
/** A rank holds this many characters of 7 bits. */
const RANK_CHARACTERS = 4;
const LAST_CODE = 0x7f;
/** Entries in a chunk before it is split in two. */
const MAX_CHUNK_ENTRIES = 256;
/** Picking the objects of more chunks takes longer than copying all rows. */
const FEW_CHUNKS = 8;

/** Packs the first characters of a text into a number. A text that sorts later never has a lower rank. */
export function rankOfText(text: string): number {
  let rank = 0;
  let code = 0;
  for (let at = 0; at < RANK_CHARACTERS; at += 1) {
    // All high characters share the last code, so the characters after them must not decide.
    if (code !== LAST_CODE) {
      code = at < text.length ? Math.min(text.charCodeAt(at), LAST_CODE) : 0;
    }
    rank = rank * (LAST_CODE + 1) + code;
  }
  return rank;
}

export class SortedRows<V extends { readonly id: Id }> {
  /** Sorted chunks in order, none of them empty. */
  private readonly chunks: number[][] = [];
  private readonly rows: readonly (V | undefined)[];

  /** @param rows must have the object of a row for as long as this set has the row */
  constructor(rows: readonly (V | undefined)[]) {
    this.rows = rows;
  }

  get isEmpty(): boolean {
    return this.chunks.length === 0;
  }

  /** Does nothing when the row is there already. */
  add(rank: number, row: number): void {
    const entry = rank * ROWS + row;
    const { id } = objectOf(entry, this.rows);
    const at = this.chunkFor(rank, id);
    const chunk = this.chunks[at];
    if (chunk === undefined) {
      this.chunks.push([entry]);
      return;
    }
    const position = this.positionIn(chunk, rank, id);
    if (chunk[position] !== entry) {
      chunk.splice(position, 0, entry);
    }
    if (chunk.length > MAX_CHUNK_ENTRIES) {
      const half = chunk.length >> 1;
      this.chunks.splice(at + 1, 0, chunk.splice(half));
    }
  }

  /** Does nothing when the row is not there. */
  remove(rank: number, row: number): void {
    const entry = rank * ROWS + row;
    const { id } = objectOf(entry, this.rows);
    const at = this.chunkFor(rank, id);
    const chunk = this.chunks[at] ?? [];
    const position = this.positionIn(chunk, rank, id);
    if (chunk[position] === entry) {
      chunk.splice(position, 1);
      if (chunk.length === 0) {
        this.chunks.splice(at, 1);
      }
    }
  }

  /** The present objects from this rank and id on, in chunks. Later changes do not appear in them. */
  copy(rank: number, id: Id): Iterable<readonly V[]> {
    const chunks = this.chunks
      .slice(this.chunkFor(rank, id))
      .map((chunk, at) => chunk.slice(at === 0 ? this.positionIn(chunk, rank, id) : 0));
    if (chunks.length <= FEW_CHUNKS) {
      return [...objectsIn(chunks, this.rows)];
    }
    const rows = this.rows.slice();
    return { [Symbol.iterator]: () => objectsIn(chunks, rows) };
  }

  /** The objects whose ranks are in this range, with both ends. */
  between(least = 0, most = RANKS): V[] {
    const found: V[] = [];
    const end = (most + 1) * ROWS;
    for (let at = this.chunkFor(least, ''); at < this.chunks.length; at += 1) {
      const chunk = this.chunks[at] ?? [];
      for (let position = this.positionIn(chunk, least, ''); position < chunk.length; position += 1) {
        const entry = chunk[position] ?? end;
        if (entry >= end) {
          return found;
        }
        found.push(objectOf(entry, this.rows));
      }
    }
    return found;
  }

  *[Symbol.iterator](): Generator<V, void, undefined> {
    for (const chunk of this.chunks) {
      for (const entry of chunk) {
        yield objectOf(entry, this.rows);
      }
    }
  }

  /** The first chunk that does not end before the place, or else the last one. */
  private chunkFor(rank: number, id: Id): number {
    let low = 0;
    let high = this.chunks.length - 1;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.isBefore(this.chunks[middle]?.at(-1) ?? 0, rank, id)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** The first position whose entry is not before the place. */
  private positionIn(chunk: readonly number[], rank: number, id: Id): number {
    let low = 0;
    let high = chunk.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.isBefore(chunk[middle] ?? 0, rank, id)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private isBefore(entry: number, rank: number, id: Id): boolean {
    const row = entry - rank * ROWS;
    return row < 0 || (row < ROWS && id !== '' && objectOf(entry, this.rows).id < id);
  }
}

function objectOf<V>(entry: number, rows: readonly (V | undefined)[]): V {
  const object = rows[entry & (ROWS - 1)];
  assert(object !== undefined, 'a sorted row has an object');
  return object;
}

function* objectsIn<V>(
  chunks: readonly (readonly number[])[],
  rows: readonly (V | undefined)[],
): Generator<readonly V[], void, undefined> {
  for (const chunk of chunks) {
    yield chunk.map((entry) => objectOf(entry, rows));
  }
}
