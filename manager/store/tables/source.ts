// The data behind a read view: the committed state, or an overlay. Results are in the order of ids.
import type { Id } from '../../../shared/model/meta.ts';
import type { TableName, Tables } from '../api.ts';
import type { IdIndexName } from './index_names.ts';
import type { TaskCounts } from './task_counts.ts';

export interface Source {
  get<T extends TableName>(table: T, id: Id): Tables[T] | undefined;
  all<T extends TableName>(table: T): Iterable<Tables[T]>;
  count(table: TableName): number;
  taskCounts(serviceId: Id): TaskCounts;
  prefix<T extends TableName>(table: T, prefix: string): readonly Tables[T][];
  lookup<T extends TableName>(
    table: T,
    index: IdIndexName,
    key: string,
    holds?: (object: Tables[T]) => boolean,
  ): readonly Tables[T][];
  inSlot(serviceId: Id, slot: number | Id): readonly Tables['task'][];
}
