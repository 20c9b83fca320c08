// A sorted set of ids, for iteration in order, search by prefix, and indexes. It is split into sorted chunks, so
// the cost of a write depends on the chunk, not on the whole set.
import type { Id } from '../../shared/model/meta.ts';

/** Ids in a chunk before it is split in two. An insertion moves half of them, and V8's collector tracks each move. */
const MAX_CHUNK_IDS = 128;

export class SortedIds {
  /** Sorted chunks in order, none of them empty. */
  private readonly chunks: Id[][] = [];
  private length = 0;

  get size(): number {
    return this.length;
  }

  /** Returns false when the id was there already. */
  add(id: Id): boolean {
    const at = this.chunkFor(id);
    const chunk = this.chunks[at];
    if (chunk === undefined) {
      this.chunks.push([id]);
      this.length += 1;
      return true;
    }
    const position = lowerBound(chunk, id);
    if (chunk[position] === id) {
      return false;
    }
    chunk.splice(position, 0, id);
    this.length += 1;
    if (chunk.length > MAX_CHUNK_IDS) {
      this.chunks.splice(at + 1, 0, chunk.splice(chunk.length >> 1));
    }
    return true;
  }

  /** Returns false when the id was not there. */
  remove(id: Id): boolean {
    const at = this.chunkFor(id);
    const chunk = this.chunks[at];
    if (chunk === undefined) {
      return false;
    }
    const position = lowerBound(chunk, id);
    if (chunk[position] !== id) {
      return false;
    }
    chunk.splice(position, 1);
    this.length -= 1;
    if (chunk.length === 0) {
      this.chunks.splice(at, 1);
    }
    return true;
  }

  /** A copy of the present ids that are greater than `after`. */
  copy(after = ''): readonly (readonly Id[])[] {
    return this.chunks
      .slice(this.chunkFor(after))
      .map((chunk, at) => (at === 0 ? chunk.filter((id) => id > after) : chunk.slice()));
  }

  /** Visits the ids in order. Faster than the iterator. */
  forEach(visit: (id: Id) => void): void {
    for (const chunk of this.chunks) {
      for (const id of chunk) {
        visit(id);
      }
    }
  }

  *[Symbol.iterator](): Generator<Id, void, undefined> {
    for (const chunk of this.chunks) {
      yield* chunk;
    }
  }

  /** The ids that begin with the prefix, in order. */
  *withPrefix(prefix: string): Generator<Id, void, undefined> {
    for (let at = this.chunkFor(prefix); at < this.chunks.length; at += 1) {
      const chunk = this.chunks[at] ?? [];
      for (let position = lowerBound(chunk, prefix); position < chunk.length; position += 1) {
        const id = chunk[position] ?? '';
        if (!id.startsWith(prefix)) {
          return;
        }
        yield id;
      }
    }
  }

  /** The index of the last chunk whose first id is not after `id`; 0 when there is none. */
  private chunkFor(id: Id): number {
    let low = 0;
    let high = this.chunks.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      const first = this.chunks[middle]?.[0] ?? '';
      if (first <= id) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return Math.max(0, low - 1);
  }
}

/** The first position whose id is not before `id`. */
function lowerBound(ids: readonly Id[], id: Id): number {
  let low = 0;
  let high = ids.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((ids[middle] ?? '') < id) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}
