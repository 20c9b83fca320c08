// One committed table with its indexes. Each object has a row, and indexes name rows. So a list needs no search by id, and
// an update changes only the indexes whose keys differ.
import type { Id } from '../../../shared/model/meta.ts';
import { slotOf } from '../../../shared/model/task.ts';
import type { Range, TableName, Tables } from '../api.ts';
import { INDEX_NAMES, type IndexName } from './index_names.ts';
import { INDEXES, keepsKeys, keysOf } from './indexes.ts';
import { RANKS, rankOfText, SortedRows } from './sorted_rows.ts';
import { SplitMap } from './split_map.ts';

interface Index<T extends TableName> {
  readonly name: IndexName;
  readonly byKey: SplitMap<SortedRows<Tables[T]>>;
}

export class Table<T extends TableName> {
  private readonly name: T;
  private readonly rows: (Tables[T] | undefined)[] = [];
  private readonly freeRows: number[] = [];
  private readonly rowById = new SplitMap<number>();
  private readonly sorted = new SortedRows<Tables[T]>(this.rows);
  private readonly indexes: readonly Index<T>[];

  constructor(name: T) {
    this.name = name;
    const names = INDEX_NAMES.filter((index) => INDEXES[name][index] !== undefined);
    this.indexes = names.map((index) => ({ name: index, byKey: new SplitMap() }));
  }

  get size(): number {
    return this.rows.length - this.freeRows.length;
  }

  get(id: Id): Tables[T] | undefined {
    const row = this.rowById.get(id);
    return row === undefined ? undefined : this.rows[row];
  }

  all(): Iterable<Tables[T]> {
    return this.sorted;
  }

  withPrefix(prefix: string): readonly Tables[T][] {
    return this.sorted
      .between(rankOfText(prefix), rankOfText(`${prefix}\uffff`))
      .filter(({ id }) => id.startsWith(prefix));
  }

  lookup(index: IndexName, key: string): readonly Tables[T][] {
    return this.held(index, key)?.between() ?? [];
  }

  /** The tasks of this slot, and those of other slots with the same rank. */
  nearSlot(serviceId: Id, slot: number | Id): readonly Tables[T][] {
    const rank = rankOfSlot(slot);
    return this.held('slot', serviceId)?.between(rank, rank) ?? [];
  }

  /** The present objects, in order. This copies only pointers, so it is fast. */
  capture({ after = '', within }: Range): Iterable<Tables[T]> {
    const held = within === undefined ? this.sorted : this.held(within.index, within.key);
    // No id lies between a text and the same text with a zero at its end.
    const chunks = held?.copy(rankOfText(after), `${after}\0`) ?? [];
    return {
      *[Symbol.iterator]() {
        for (const chunk of chunks) {
          yield* chunk;
        }
      },
    };
  }

  /** Sets an object, or removes it when `object` is undefined. Returns the former one. */
  put(id: Id, object: Tables[T] | undefined): Tables[T] | undefined {
    const row = this.rowById.get(id);
    if (row === undefined) {
      if (object !== undefined) {
        this.insert(object);
      }
      return undefined;
    }
    const previous = this.rows[row];
    this.reindex(row, previous, object);
    if (object === undefined) {
      this.sorted.remove(rankOfText(id), row);
      this.rowById.delete(id);
      this.freeRows.push(row);
    }
    this.rows[row] = object;
    return previous;
  }

  private insert(object: Tables[T]): void {
    const row = this.freeRows.pop() ?? this.rows.length;
    this.rows[row] = object;
    this.rowById.set(object.id, row);
    this.sorted.add(rankOfText(object.id), row);
    this.reindex(row, undefined, object);
  }

  private held(index: IndexName, key: string): SortedRows<Tables[T]> | undefined {
    return this.indexes.find(({ name }) => name === index)?.byKey.get(key);
  }

  private reindex(row: number, before: Tables[T] | undefined, after: Tables[T] | undefined): void {
    for (const index of this.indexes) {
      if (before !== undefined && after !== undefined && keepsKeys(this.name, index.name, before, after)) {
        continue;
      }
      if (before !== undefined) {
        this.leave(index, row, before);
      }
      if (after !== undefined) {
        this.enter(index, row, after);
      }
    }
  }

  private enter({ name, byKey }: Index<T>, row: number, object: Tables[T]): void {
    for (const key of keysOf(this.name, name, object)) {
      let held = byKey.get(key);
      if (held === undefined) {
        held = new SortedRows(this.rows);
        byKey.set(key, held);
      }
      held.add(rankIn(name, object), row);
    }
  }

  private leave({ name, byKey }: Index<T>, row: number, object: Tables[T]): void {
    for (const key of keysOf(this.name, name, object)) {
      const held = byKey.get(key);
      held?.remove(rankIn(name, object), row);
      if (held?.isEmpty) {
        byKey.delete(key);
      }
    }
  }
}

function rankIn(index: IndexName, object: Tables[TableName]): number {
  return index === 'slot' && 'work' in object ? rankOfSlot(slotOf(object)) : rankOfText(object.id);
}

function rankOfSlot(slot: number | Id): number {
  return typeof slot === 'number' ? slot & (RANKS - 1) : rankOfText(slot);
}
