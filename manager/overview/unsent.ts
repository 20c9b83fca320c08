// The objects that one reader of the overview has yet to get. It holds ids, so a task that changes ten times is sent once.
import type { Id } from '../../shared/model/meta.ts';
import type { Commit, ReadView, TableName } from '../store/api.ts';

const SHOWN = ['node', 'network', 'service', 'task'] as const;
export type ShownTable = (typeof SHOWN)[number];

export class Unsent {
  private readonly tables = new Map<Id, ShownTable>();

  /** Begins with everything. */
  constructor(view: ReadView) {
    for (const table of SHOWN) {
      for (const { id } of view.all(table)) {
        this.tables.set(id, table);
      }
    }
  }

  get size(): number {
    return this.tables.size;
  }

  add(view: ReadView, { changes }: Commit): void {
    for (const change of changes) {
      if (isShown(change.table)) {
        this.tables.set(change.object.id, change.table);
      }
      // A service counts its tasks, and a task says whether it has its service's spec.
      if (change.table === 'task' && change.object.serviceId !== '') {
        this.tables.set(change.object.serviceId, 'service');
      }
      if (
        change.table === 'service' &&
        change.action === 'update' &&
        change.previous.specVersion !== change.object.specVersion
      ) {
        for (const { id } of view.tasksByService(change.object.id)) {
          this.tables.set(id, 'task');
        }
      }
    }
  }

  /** Removes those that have waited longest, and returns them by table. */
  take(most: number): Readonly<Record<ShownTable, readonly Id[]>> {
    const taken: Record<ShownTable, Id[]> = { node: [], network: [], service: [], task: [] };
    const rest = this.tables.size - most;
    for (const [id, table] of this.tables) {
      if (this.tables.size <= rest) {
        break;
      }
      this.tables.delete(id);
      taken[table].push(id);
    }
    return taken;
  }
}

function isShown(table: TableName): table is ShownTable {
  return SHOWN.some((shown) => shown === table);
}
