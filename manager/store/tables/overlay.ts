// Uncommitted writes on top of a state or of another overlay. A transaction sees its own writes and those below it.
// Dropping an overlay undoes its writes.
import type { Id } from '../../../shared/model/meta.ts';
import { slotOf, type Task } from '../../../shared/model/task.ts';
import type { TableName, Tables } from '../api.ts';
import { withVersion } from './freeze.ts';
import type { IdIndexName } from './index_names.ts';
import { keysOf } from './indexes.ts';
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

/** The last write to one object. */
interface Write<T extends TableName> {
  readonly table: T;
  readonly id: Id;
  object: Tables[T] | undefined;
  /** The object gets this version when it is first read. That takes a copy, and most objects are never read. */
  version: number | undefined;
}

type Writes = { [T in TableName]?: Map<Id, Write<T>> };

/** The written ids of one table by key. It covers the first `size` writes of the overlay. */
interface Index {
  readonly byKey: Map<string | number, Id[]>;
  readonly size: number;
}

export class Overlay implements Source {
  private parent: Source;
  /**
   * Has only the tables with writes. Most transactions write to one table, and creating eight maps would be most of
   * their cost.
   */
  private readonly writes: Writes = {};
  /** The changed objects, in the order of the first write. */
  private readonly order: Write<TableName>[] = [];
  /** By table and name. A lookup adds the new writes. A second write to an object drops all, because its keys may change. */
  private indexes: Map<string, Index> | undefined;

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
    const write = this.written(table)?.get(id);
    return write === undefined ? this.parent.get(table, id) : objectOf(write);
  }

  /** @param version readers see it in place of the object's own */
  put<T extends TableName>(table: T, id: Id, object: Tables[T] | undefined, version?: number): void {
    let writes = this.written(table);
    if (writes === undefined) {
      writes = new Map();
      (this.writes[table] as typeof writes) = writes;
    }
    const known = writes.get(id);
    if (known === undefined) {
      const write = { table, id, object, version };
      writes.set(id, write);
      this.order.push(write);
    } else {
      known.object = object;
      known.version = version;
      this.indexes = undefined;
    }
  }

  /**
   * The net effect of all writes, in the order of the first write. Leaves out objects that were created and
   * removed.
   */
  touched(): readonly Touched[] {
    return this.order
      .map((write) => this.touch(write))
      .filter((touched) => touched.before !== undefined || touched.after !== undefined);
  }

  all<T extends TableName>(table: T): Iterable<Tables[T]> {
    const writes = this.written(table);
    const parent = this.parent.all(table);
    return writes === undefined ? parent : { [Symbol.iterator]: () => merged(parent, writes) };
  }

  count(table: TableName): number {
    let count = this.parent.count(table);
    for (const [id, { object }] of this.writes[table] ?? []) {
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

  lookup<T extends TableName>(
    table: T,
    index: IdIndexName,
    key: string,
    holds?: (object: Tables[T]) => boolean,
  ): readonly Tables[T][] {
    const found = this.select(
      table,
      this.parent.lookup(table, index, key, holds),
      () => this.indexOf(table, index, (object) => keysOf(table, index, object)).get(key) ?? [],
    );
    return holds === undefined ? found : found.filter(holds);
  }

  inSlot(serviceId: Id, slot: number | Id): readonly Task[] {
    return this.select('task', this.parent.inSlot(serviceId, slot), (writes) => {
      const bySlot = this.indexOf('task', 'slot', (task) => (task.serviceId === '' ? [] : [slotOf(task)]));
      return bySlot.get(slot)?.filter((id) => writes.get(id)?.object?.serviceId === serviceId) ?? [];
    });
  }

  private indexOf<T extends TableName>(
    table: T,
    index: string,
    keys: (object: Tables[T]) => readonly (string | number)[],
  ): ReadonlyMap<string | number, readonly Id[]> {
    this.indexes ??= new Map();
    const name = `${table} ${index}`;
    const { byKey, size }: Index = this.indexes.get(name) ?? { byKey: new Map(), size: 0 };
    for (const { id, table: written } of this.order.slice(size)) {
      const object = written === table ? this.written(table)?.get(id)?.object : undefined;
      for (const key of object === undefined ? [] : keys(object)) {
        const ids = byKey.getOrInsert(key, []);
        if (ids.at(-1) !== id) {
          ids.push(id);
        }
      }
    }
    this.indexes.set(name, { byKey, size: this.order.length });
    return byKey;
  }

  /** Applies the writes of this overlay to a result of the parent. */
  private select<T extends TableName>(
    table: T,
    found: readonly Tables[T][],
    matching: (writes: ReadonlyMap<Id, Write<T>>) => readonly Id[],
  ): readonly Tables[T][] {
    const writes = this.written(table);
    if (writes === undefined) {
      return found;
    }
    const result = found.filter((object) => !writes.has(object.id));
    const kept = result.length;
    for (const id of matching(writes)) {
      const object = this.get(table, id);
      if (object !== undefined) {
        result.push(object);
      }
    }
    return result.length === kept ? result : result.sort(byId);
  }

  private written<T extends TableName>(table: T): Map<Id, Write<T>> | undefined {
    return this.writes[table];
  }

  private touch(write: Write<TableName>): Touched {
    const { table, id } = write;
    const before = this.parent.get(table, id);
    // The four fields match, but the compiler cannot see that.
    return { table, id, before, after: objectOf(write) } as Touched;
  }
}

function objectOf<T extends TableName>(write: Write<T>): Tables[T] | undefined {
  if (write.object !== undefined && write.version !== undefined) {
    write.object = withVersion(write.object, write.version);
    write.version = undefined;
  }
  return write.object;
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
function* merged<T extends TableName>(
  parent: Iterable<Tables[T]>,
  writes: ReadonlyMap<Id, Write<T>>,
): Generator<Tables[T], void, undefined> {
  const hidden = new Set(writes.keys());
  const own = Array.from(writes.values(), objectOf)
    .filter((object) => object !== undefined)
    .sort(byId);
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
