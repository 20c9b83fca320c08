// What the user has chosen in `skein top`, and the lists that follow from it. Pure.
import { naturalOrder } from '../../shared/formats/units.ts';
import type { NodeRow, Row, Rows, ServiceRow } from './rows.ts';

export const ORDERS = ['name', 'cpu', 'memory'] as const;
export type Order = (typeof ORDERS)[number];

/** The words of a command line, without `skein`. */
export type Words = readonly string[];

/** A prompt keeps its object, so that a list that changes meanwhile cannot turn an action to another. */
export type Prompt =
  | { readonly kind: 'filter' }
  | { readonly kind: 'scale'; readonly service: string; readonly now: number; readonly typed: string }
  | { readonly kind: 'confirm'; readonly question: string; readonly words: Words };

export interface View {
  readonly order: Order;
  readonly filter: string;
  readonly faultsOnly: boolean;
  /** By id, so that the cursor follows its row. */
  readonly selected?: string | undefined;
  /** The node or service whose tasks are listed, and the filter to return to. */
  readonly opened?: { readonly row: NodeRow | ServiceRow; readonly filter: string } | undefined;
  readonly prompt?: Prompt | undefined;
  /** Shown until the next key. */
  readonly notice?: string | undefined;
}

export interface List {
  readonly kind: Row['Kind'];
  readonly rows: readonly Row[];
}

export function listsOf({ Nodes, Services, Tasks }: Rows, view: View): readonly List[] {
  const owner = view.opened?.row.ID;
  if (owner === undefined) {
    return [
      { kind: 'node', rows: arranged(Nodes, view) },
      { kind: 'service', rows: arranged(Services, view) },
    ];
  }
  const own = Tasks.filter(({ ServiceID, NodeID }) => ServiceID === owner || NodeID === owner);
  return [{ kind: 'task', rows: arranged(own, view) }];
}

/** Filtered and sorted. Nodes are sorted by the share that their bars show. */
export function arranged(rows: readonly Row[], { order, filter, faultsOnly }: View): readonly Row[] {
  const wanted = filter.toLowerCase();
  const weight = (row: Row): number =>
    order === 'cpu'
      ? (row.NanoCPUs ?? -1) / ((row.Kind === 'node' && row.TotalNanoCPUs) || 1)
      : (row.MemoryBytes ?? -1) / ((row.Kind === 'node' && row.TotalMemoryBytes) || 1);
  return rows
    .filter((row) => !faultsOnly || row.Fault !== '')
    .filter((row) => `${row.Name} ${row.Kind === 'task' ? row.Node : ''}`.toLowerCase().includes(wanted))
    .sort((a, b) => (order === 'name' ? 0 : weight(b) - weight(a)) || naturalOrder(a.Name, b.Name));
}

export function selectedRow(lists: readonly List[], { selected }: View): Row | undefined {
  const rows = lists.flatMap((list) => list.rows);
  return rows.find(({ ID }) => ID === selected) ?? rows[0];
}
