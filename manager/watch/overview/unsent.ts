// The objects that one reader of the overview has yet to get. It holds ids, so a task that changes ten times is sent once.
// Whole tables and services are read only as they are taken.
import type { Id } from '../../../shared/model/meta.ts';
import { tasksOfTurnedNode } from '../../data/advice/waiters.ts';
import type { Commit, Store, TableName } from '../../store/api.ts';
import { scanService } from '../../store/task_scans.ts';
import { servicesOfMirror } from '../../data/advice/mirror_news.ts';

const SHOWN = ['node', 'network', 'service', 'task'] as const;
export type ShownTable = (typeof SHOWN)[number];
type Entry = readonly [Id, ShownTable];

export class Unsent {
  private readonly store: Store;
  private first: Iterator<Entry> | undefined;
  private readonly changed = new Map<Id, ShownTable>();
  /** The tasks of services with a new spec, by service. */
  private readonly outdated = new Map<Id, Iterator<{ readonly id: Id }>>();

  /** Begins with everything. */
  constructor(store: Store) {
    this.store = store;
    this.first = everything(store);
  }

  get isEmpty(): boolean {
    return this.first === undefined && this.changed.size + this.outdated.size === 0;
  }

  /** Objects that have changed since they were taken. */
  get backlog(): number {
    return this.changed.size;
  }

  add({ changes }: Commit): void {
    for (const change of changes) {
      const { id } = change.object;
      if (isShown(change.table)) {
        this.changed.set(id, change.table);
      }
      for (const { serviceId, slot } of tasksOfTurnedNode(this.store.view, change)) {
        this.changed.set(serviceId, 'service');
        for (const task of this.store.view.tasksBySlot(serviceId, slot)) {
          this.changed.set(task.id, 'task');
        }
      }
      for (const writer of (change.table === 'volume' && change.object.copy?.writers) || []) {
        for (const service of this.store.view.byName('service', writer.service)) {
          this.changed.set(service.id, 'service');
        }
      }
      for (const service of change.table === 'mirror'
        ? servicesOfMirror(this.store.view, change.object)
        : []) {
        this.changed.set(service.id, 'service');
      }
      // A service counts its tasks, and a task says whether it has its service's spec.
      if (change.table === 'task' && change.object.serviceId !== '') {
        this.changed.set(change.object.serviceId, 'service');
      }
      if (
        change.table === 'service' &&
        change.action === 'update' &&
        change.previous.specVersion !== change.object.specVersion
      ) {
        this.outdated.set(id, scanService(this.store, id)[Symbol.iterator]());
      }
    }
  }

  /** Removes the next objects, and returns them by table. */
  take(most: number): Readonly<Record<ShownTable, readonly Id[]>> {
    const taken: Record<ShownTable, Id[]> = { node: [], network: [], service: [], task: [] };
    const seen = new Set<Id>();
    for (const [id, table] of this.entries()) {
      this.changed.delete(id);
      if (!seen.has(id)) {
        taken[table].push(id);
      }
      if (seen.add(id).size >= most) {
        break;
      }
    }
    return taken;
  }

  private *entries(): Generator<Entry, void, undefined> {
    for (let next = this.first?.next(); next?.done === false; next = this.first?.next()) {
      yield next.value;
    }
    this.first = undefined;
    yield* this.changed;
    for (const [serviceId, tasks] of this.outdated) {
      for (let next = tasks.next(); next.done !== true; next = tasks.next()) {
        yield [next.value.id, 'task'];
      }
      this.outdated.delete(serviceId);
    }
  }
}

function* everything(store: Store): Generator<Entry, void, undefined> {
  for (const table of SHOWN) {
    for (const { id } of store.scan(table, {})) {
      yield [id, table];
    }
  }
}

function isShown(table: TableName): table is ShownTable {
  return SHOWN.some((shown) => shown === table);
}
