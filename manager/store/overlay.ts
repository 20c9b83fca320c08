// Uncommitted writes on top of a state or of another overlay. A transaction sees its own writes and those below it.
// Dropping an overlay undoes its writes.
import type { Id } from '../../shared/model/meta.ts';
import type { TableName, Tables } from './api.ts';
import { type IndexName, keysOf } from './indexes.ts';
import type { Source } from './source.ts';
import { counted, NO_TASKS, type TaskCounts } from './task_counts.ts';

/** One changed object: before the writes of this overlay and after them. Undefined means that it does not exist. */
export type Touched = {
  [T in TableName]: {
    readonly table: T;
    readonly id: Id;
    readonly before: Tables[T] | undefined;
    readonly after: Tables[T] | undefined;
  };
}[TableName];

type Writes = { [T in TableName]?: Map<Id, Tables[T] | undefined> };

export class Overlay implements Source {
  private parent: Source;
  /**
   * Has only the tables with writes. Most transactions write to one table, and creating eight maps would be most of
   * their cost.
   */
  private readonly writes: Writes = {};
  /** The changed objects, in the order of the first write. */
  private readonly order: { readonly table: TableName; readonly id: Id }[] = [];
  /** The written ids by table and index, then by key. Built by the first lookup after a write. */
  private indexes: Map<string, Map<string, Id[]>> | undefined;

  constructor(parent: Source) {
    this.parent = parent;
  }

  /** Replaces the parent with a state that has the parent's writes. */
  settleOn(state: Source): void {
    this.parent = state;
  }

  /** The number of objects changed so far. */
  get size(): number {
    return this.order.length;
  }

  get<T extends TableName>(table: T, id: Id): Tables[T] | undefined {
    const writes = this.written(table);
    return writes?.has(id) === true ? writes.get(id) : this.parent.get(table, id);
  }

  put<T extends TableName>(table: T, id: Id, object: Tables[T] | undefined): void {
    let writes = this.written(table);
    if (writes === undefined) {
      writes = new Map();
      (this.writes[table] as typeof writes) = writes;
    }
    if (!writes.has(id)) {
      this.order.push({ table, id });
    }
    writes.set(id, object);
    this.indexes = undefined;
  }

  /**
   * The net effect of all writes, in the order of the first write. Leaves out objects that were created and
   * removed.
   */
  touched(): readonly Touched[] {
    return this.order
      .map(({ table, id }) => this.touch(table, id))
      .filter((touched) => touched.before !== undefined || touched.after !== undefined);
  }

  all<T extends TableName>(table: T): Iterable<Tables[T]> {
    const writes = this.written(table);
    const parent = this.parent.all(table);
    return writes === undefined ? parent : { [Symbol.iterator]: () => merged(parent, writes) };
  }

  count(table: TableName): number {
    let count = this.parent.count(table);
    for (const [id, object] of this.writes[table] ?? []) {
      const before = this.parent.get(table, id);
      count += (object === undefined ? 0 : 1) - (before === undefined ? 0 : 1);
    }
    return count;
  }

  taskCounts(serviceId: Id): TaskCounts {
    return this.lookup('task', 'service', serviceId).reduce((sum, task) => counted(sum, task, 1), NO_TASKS);
  }

  prefix<T extends TableName>(table: T, prefix: string): readonly Tables[T][] {
    return this.select(table, this.parent.prefix(table, prefix), (writes) =>
      [...writes.keys()].filter((id) => id.startsWith(prefix)),
    );
  }

  lookup<T extends TableName>(table: T, index: IndexName, key: string): readonly Tables[T][] {
    return this.select(
      table,
      this.parent.lookup(table, index, key),
      () => this.indexOf(table, index).get(key) ?? [],
    );
  }

  private indexOf<T extends TableName>(table: T, index: IndexName): ReadonlyMap<string, readonly Id[]> {
    this.indexes ??= new Map();
    const known = this.indexes.get(`${table} ${index}`);
    if (known !== undefined) {
      return known;
    }
    const byKey = new Map<string, Id[]>();
    for (const [id, object] of this.written(table) ?? []) {
      for (const key of object === undefined ? [] : keysOf(table, index, object)) {
        const ids = byKey.get(key) ?? [];
        byKey.set(key, ids);
        if (ids.at(-1) !== id) {
          ids.push(id);
        }
      }
    }
    this.indexes.set(`${table} ${index}`, byKey);
    return byKey;
  }

  /** Applies the writes of this overlay to a result of the parent. */
  private select<T extends TableName>(
    table: T,
    found: readonly Tables[T][],
    matching: (writes: ReadonlyMap<Id, unknown>) => readonly Id[],
  ): readonly Tables[T][] {
    const writes = this.written(table);
    if (writes === undefined) {
      return found;
    }
    const result = found.filter((object) => !writes.has(object.id));
    const kept = result.length;
    for (const id of matching(writes)) {
      const object = writes.get(id);
      if (object !== undefined) {
        result.push(object);
      }
    }
    return result.length === kept ? result : result.sort(byId);
  }

  private written<T extends TableName>(table: T): Map<Id, Tables[T] | undefined> | undefined {
    return this.writes[table];
  }

  private touch<T extends TableName>(table: T, id: Id): Touched {
    const before = this.parent.get(table, id);
    // The four fields match, but the compiler cannot see that.
    return { table, id, before, after: this.writes[table]?.get(id) } as Touched;
  }
}

interface HasId {
  readonly id: Id;
}

function byId(left: HasId, right: HasId): number {
  return left.id < right.id ? -1 : left.id > right.id ? 1 : 0;
}

/**
 * Merges the parent's objects and the writes in the order of ids. Writes replace the parent's objects. Later writes
 * do not appear in a running iteration.
 */
function* merged<V extends HasId>(
  parent: Iterable<V>,
  writes: ReadonlyMap<Id, V | undefined>,
): Generator<V, void, undefined> {
  const hidden = new Set(writes.keys());
  const own = [...writes.values()].filter((object) => object !== undefined).sort(byId);
  let next = 0;
  for (const object of parent) {
    for (let mine = own[next]; mine !== undefined && mine.id <= object.id; mine = own[next]) {
      yield mine;
      next += 1;
    }
    if (!hidden.has(object.id)) {
      yield object;
    }
  }
  yield* own.slice(next);
}
