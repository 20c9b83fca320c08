// The committed tables, and the counts of their tasks. Only applied raft entries change them.
import type { Id } from '../../../shared/model/meta.ts';
import { slotOf, type Task, type TaskState } from '../../../shared/model/task.ts';
import type { Range, TableName, Tables } from '../api.ts';
import type { IdIndexName } from './index_names.ts';
import type { Source } from './source.ts';
import { Table } from './table.ts';
import { counted, NO_TASKS, type TaskCounts } from './task_counts.ts';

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
    certificate: new Table('certificate'),
    issuers: new Table('issuers'),
    access: new Table('access'),
    alerting: new Table('alerting'),
    mirror: new Table('mirror'),
    operation: new Table('operation'),
    stack: new Table('stack'),
    release: new Table('release'),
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
    return this.tables[table].get(id);
  }

  all<T extends TableName>(table: T): Iterable<Tables[T]> {
    const rows: Table<T> = this.tables[table];
    return rows.all();
  }

  count(table: TableName): number {
    return this.tables[table].size;
  }

  taskCounts(serviceId: Id): TaskCounts {
    return this.countsByService.get(serviceId) ?? NO_TASKS;
  }

  *scan<T extends TableName>(table: T, range: Range): Iterable<Tables[T]> {
    const rows: Table<T> = this.tables[table];
    yield* rows.capture(range);
  }

  prefix<T extends TableName>(table: T, prefix: string): readonly Tables[T][] {
    const rows: Table<T> = this.tables[table];
    return rows.withPrefix(prefix);
  }

  lookup<T extends TableName>(
    table: T,
    index: IdIndexName,
    key: string,
    holds?: (object: Tables[T]) => boolean,
  ): readonly Tables[T][] {
    const rows: Table<T> = this.tables[table];
    const found = rows.lookup(index, key);
    return holds === undefined ? found : found.filter(holds);
  }

  inSlot(serviceId: Id, slot: number | Id): readonly Task[] {
    return this.tables.task.nearSlot(serviceId, slot).filter((task) => slotOf(task) === slot);
  }

  /** The present objects of a table, for one later iteration. Later changes do not appear in it. */
  capture<T extends TableName>(table: T): Iterable<Tables[T]> {
    const rows: Table<T> = this.tables[table];
    return rows.capture({});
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
