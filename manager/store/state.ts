// The committed tables: objects by id, sorted ids, and indexes. Only applied raft entries change them.
import { assert } from '../../shared/errors.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { TaskState } from '../../shared/model/task.ts';
import type { Range, TableName, Tables } from './api.ts';
import { INDEXES, INDEX_NAMES, type IndexName, keepsKeys, keysOf } from './indexes.ts';
import { SortedIds } from './sorted_ids.ts';
import type { Source } from './source.ts';
import { SplitMap } from './split_map.ts';
import { counted, NO_TASKS, type TaskCounts } from './task_counts.ts';

/** The objects of a table at one moment, while the table keeps changing. */
class FrozenTable<T extends TableName> {
  /** The former versions of objects that were changed or removed since. */
  readonly before = new Map<Id, Tables[T]>();
  private readonly ids: readonly (readonly Id[])[];
  private readonly objects: SplitMap<Tables[T]>;

  constructor(ids: readonly (readonly Id[])[], objects: SplitMap<Tables[T]>) {
    this.ids = ids;
    this.objects = objects;
  }

  *[Symbol.iterator](): Generator<Tables[T], void, undefined> {
    for (const chunk of this.ids) {
      for (const id of chunk) {
        const object = this.before.get(id) ?? this.objects.get(id);
        assert(object !== undefined, 'an object of a frozen table is kept');
        yield object;
      }
    }
  }
}

class Table<T extends TableName> {
  readonly ids = new SortedIds();
  /** Weak references, because a frozen table that nobody reads needs no former versions. */
  private frozen: WeakRef<FrozenTable<T>>[] = [];
  readonly objects = new SplitMap<Tables[T]>();
  private readonly indexes = new Map<IndexName, Index>();
  private readonly name: T;

  constructor(name: T) {
    this.name = name;
    for (const index of INDEX_NAMES) {
      if (INDEXES[name][index] !== undefined) {
        this.indexes.set(index, new SplitMap());
      }
    }
  }

  /** The present objects, in order. This copies only the ids, so it is fast. */
  freeze(): Iterable<Tables[T]> {
    const frozen = new FrozenTable<T>(this.ids.copy(), this.objects);
    this.frozen.push(new WeakRef(frozen));
    return frozen;
  }

  *scan({ after = '', within }: Range): Generator<Tables[T], void, undefined> {
    const held = within === undefined ? this.ids : this.indexes.get(within.index)?.get(within.key);
    const ids = typeof held === 'string' ? [held > after ? [held] : []] : (held?.copy(after) ?? []);
    const frozen = new FrozenTable<T>(ids, this.objects);
    const reference = new WeakRef(frozen);
    this.frozen.push(reference);
    try {
      yield* frozen;
    } finally {
      this.frozen = this.frozen.filter((other) => other !== reference);
    }
  }

  private keepForFrozen(id: Id, previous: Tables[T]): void {
    this.frozen = this.frozen.filter((reference) => {
      const frozen = reference.deref();
      if (frozen !== undefined && !frozen.before.has(id)) {
        frozen.before.set(id, previous);
      }
      return frozen !== undefined;
    });
  }

  /** Sets an object, or removes it when `object` is undefined. Returns the former one. */
  put(id: Id, object: Tables[T] | undefined): Tables[T] | undefined {
    const previous = this.objects.get(id);
    if (previous !== undefined && this.frozen.length > 0) {
      this.keepForFrozen(id, previous);
    }
    if (object === undefined) {
      this.objects.delete(id);
      this.ids.remove(id);
    } else {
      this.objects.set(id, object);
      if (previous === undefined) {
        this.ids.add(id);
      }
    }
    for (const [index, entries] of this.indexes) {
      if (previous !== undefined && object !== undefined && keepsKeys(index, previous, object)) {
        continue;
      }
      const before = previous === undefined ? [] : keysOf(this.name, index, previous);
      const after = object === undefined ? [] : keysOf(this.name, index, object);
      reindex(entries, id, before, after);
    }
    return previous;
  }

  *byIds(ids: Iterable<Id>): Generator<Tables[T], void, undefined> {
    for (const id of ids) {
      yield this.present(id);
    }
  }

  lookup(index: IndexName, key: string): readonly Tables[T][] {
    const held = this.indexes.get(index)?.get(key);
    if (held === undefined) {
      return [];
    }
    return typeof held === 'string' ? [this.present(held)] : this.listed(held);
  }

  private listed(ids: SortedIds): Tables[T][] {
    const found: Tables[T][] = [];
    ids.forEach((id) => {
      found.push(this.present(id));
    });
    return found;
  }

  /** The object of an indexed id. The message of the assertion is built only when it fails. */
  private present(id: Id): Tables[T] {
    const object = this.objects.get(id);
    if (object === undefined) {
      assert(false, `an index of ${this.name} names ${id}, which is not there`);
    }
    return object;
  }
}

/**
 * The id or ids for each key. Most keys (names, slots) have one id, and 100,000 sets of one id would take much
 * memory.
 */
type Index = SplitMap<Id | SortedIds>;

const FEW_KEYS = 16;

function reindex(entries: Index, id: Id, before: readonly string[], after: readonly string[]): void {
  if (before.length === 1 && after.length === 1 && before[0] === after[0]) {
    return;
  }
  // Nearly all objects have one key or none, but a service may have thousands of ports.
  const isLong = before.length > FEW_KEYS && after.length > FEW_KEYS;
  const kept = isLong ? new Set(after) : undefined;
  const known = isLong ? new Set(before) : undefined;
  for (const key of before) {
    if (!(kept?.has(key) ?? after.includes(key))) {
      removeKey(entries, key, id);
    }
  }
  for (const key of after) {
    if (!(known?.has(key) ?? before.includes(key))) {
      addKey(entries, key, id);
    }
  }
}

function addKey(entries: Index, key: string, id: Id): void {
  const held = entries.get(key);
  if (held === undefined) {
    entries.set(key, id);
  } else if (typeof held !== 'string') {
    held.add(id);
  } else if (held !== id) {
    const ids = new SortedIds();
    ids.add(held);
    ids.add(id);
    entries.set(key, ids);
  }
}

function removeKey(entries: Index, key: string, id: Id): void {
  const held = entries.get(key);
  if (held === id) {
    entries.delete(key);
  } else if (held !== undefined && typeof held !== 'string') {
    held.remove(id);
    if (held.size === 0) {
      entries.delete(key);
    }
  }
}

type AllTables = { readonly [T in TableName]: Table<T> };

function emptyTables(): AllTables {
  return {
    cluster: new Table('cluster'),
    node: new Table('node'),
    service: new Table('service'),
    task: new Table('task'),
    network: new Table('network'),
    secret: new Table('secret'),
    config: new Table('config'),
    volume: new Table('volume'),
  };
}

export class State implements Source {
  private tables: AllTables = emptyTables();
  private countsByService = new Map<Id, TaskCounts>();
  private wantedByState = new Map<TaskState, number>();
  private newest = 0;

  /** The time of the newest write, epoch ms, including removed objects; 0 at first. */
  get latestTime(): number {
    return this.newest;
  }

  get wantedTasks(): ReadonlyMap<TaskState, number> {
    return this.wantedByState;
  }

  get<T extends TableName>(table: T, id: Id): Tables[T] | undefined {
    return this.tables[table].objects.get(id);
  }

  all<T extends TableName>(table: T): Iterable<Tables[T]> {
    const rows: Table<T> = this.tables[table];
    return { [Symbol.iterator]: () => rows.byIds(rows.ids) };
  }

  count(table: TableName): number {
    return this.tables[table].ids.size;
  }

  taskCounts(serviceId: Id): TaskCounts {
    return this.countsByService.get(serviceId) ?? NO_TASKS;
  }

  scan<T extends TableName>(table: T, range: Range): Iterable<Tables[T]> {
    const rows: Table<T> = this.tables[table];
    return rows.scan(range);
  }

  prefix<T extends TableName>(table: T, prefix: string): readonly Tables[T][] {
    const rows: Table<T> = this.tables[table];
    return [...rows.byIds(rows.ids.withPrefix(prefix))];
  }

  lookup<T extends TableName>(table: T, index: IndexName, key: string): readonly Tables[T][] {
    const rows: Table<T> = this.tables[table];
    return rows.lookup(index, key);
  }

  /** The present objects of a table, for one later iteration. Later changes do not appear in it. */
  freeze<T extends TableName>(table: T): Iterable<Tables[T]> {
    const rows: Table<T> = this.tables[table];
    return rows.freeze();
  }

  /** Sets an object, or removes it when `object` is undefined. Returns the former one. */
  put<T extends TableName>(table: T, id: Id, object: Tables[T] | undefined): Tables[T] | undefined {
    const rows: Table<T> = this.tables[table];
    if (object !== undefined && object.meta.updatedAt > this.newest) {
      this.newest = object.meta.updatedAt;
    }
    const previous = rows.put(id, object);
    this.countTask(object, 1);
    this.countTask(previous, -1);
    return previous;
  }

  private countTask(object: Tables[TableName] | undefined, step: 1 | -1): void {
    if (object === undefined || !('work' in object)) {
      return;
    }
    if (object.desiredState === 'running') {
      const { state } = object.status;
      this.wantedByState.set(state, (this.wantedByState.get(state) ?? 0) + step);
    }
    if (object.serviceId === '') {
      return;
    }
    const counts = counted(this.taskCounts(object.serviceId), object, step);
    if (counts.all === 0) {
      this.countsByService.delete(object.serviceId);
    } else {
      this.countsByService.set(object.serviceId, counts);
    }
  }

  /** Takes the tables of another state, which must not be used any more. */
  adopt(other: State): void {
    this.tables = other.tables;
    this.countsByService = other.countsByService;
    this.wantedByState = other.wantedByState;
    this.newest = Math.max(this.newest, other.newest);
  }
}
