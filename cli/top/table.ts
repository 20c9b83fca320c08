// The tables of `skein top`, in ASCII, so that they survive any terminal. Pure.
import { cellsOf, fitted } from '../format/cells.ts';
import { binarySize } from '../../shared/formats/units.ts';
import type { Row } from './rows.ts';
import type { List } from './view.ts';

/** Cells of a node's line beside its name, its state and the inside of its two bars. */
const NODE_FIXED_CELLS = 43;
const BAR_CELLS = { least: 4, most: 30 };
/** A name takes at most this share of the line. */
const NAME_SHARE = { node: 0.27, service: 0.4, task: 0.3 };

const HEADERS = {
  node: ['NODE', 'STATE', 'TASKS', 'CPU USE/RES', 'MEM USE/RES', 'DISK'],
  service: ['SERVICE', 'REPLICAS', '   CPU', '  MEMORY', 'NOTE'],
  task: ['TASK', 'NODE', 'STATE', '   CPU', '  MEMORY', 'NOTE'],
};

/** The header, then a line for each row. `>` marks the selected row and `!` a fault, so that no colour is needed. */
export function tableLines({ kind, rows }: List, width: number, selected?: Row): readonly string[] {
  const longest = (texts: readonly string[]) =>
    texts.reduce((most, text) => Math.max(most, cellsOf(text)), 0);
  const nameLimit = Math.floor(width * NAME_SHARE[kind]);
  const nameCells = Math.min(nameLimit, longest([kind, ...rows.map(({ Name }) => Name)]));
  const stateCells = longest(['manager', ...rows.map((row) => (row.Kind === 'node' ? row.State : ''))]);
  const barCells = Math.min(
    BAR_CELLS.most,
    Math.floor((width - NODE_FIXED_CELLS - nameCells - stateCells) / 2),
  );
  const table = [HEADERS[kind], ...rows.map((row) => columnsOf(row, barCells))];
  const widths = HEADERS[kind].map((header, column) =>
    Math.min(
      column === 0 || header === 'NODE' ? nameLimit : width,
      longest(table.map((cells) => cells[column] ?? '')),
    ),
  );
  return table.map((cells, index) => {
    const row = rows[index - 1];
    const marks = `${row !== undefined && row === selected ? '>' : ' '}${row?.Fault ? '!' : ' '}`;
    return (
      marks +
      cells.map((cell, column) => (column === 0 ? fittedName : fitted)(cell, widths[column] ?? 0)).join('  ')
    ).trimEnd();
  });
}

/** A long name loses its middle, because the services of one stack differ only in their ends. */
function fittedName(name: string, width: number): string {
  const end = [...name].slice(-Math.floor(width / 2)).join('');
  return cellsOf(name) <= width
    ? fitted(name, width)
    : fitted(fitted(name, width - cellsOf(end)) + end, width);
}

function columnsOf(row: Row, barCells: number): readonly string[] {
  if (row.Kind === 'node') {
    return [
      row.Name,
      row.State,
      String(row.Running).padStart(5),
      gauge(row.NanoCPUs, row.ReservedNanoCPUs, row.TotalNanoCPUs, barCells),
      gauge(row.MemoryBytes, row.ReservedMemoryBytes, row.TotalMemoryBytes, barCells),
      (row.DiskShare === null ? '-' : `${Math.round(row.DiskShare * 100)}%`).padStart(4),
    ];
  }
  const rest = [
    (row.NanoCPUs === null ? '-' : `${(row.NanoCPUs / 1e7).toFixed(1)}%`).padStart(6),
    (row.MemoryBytes === null ? '-' : binarySize(row.MemoryBytes)).padStart(8),
    row.Fault || row.Note,
  ];
  return row.Kind === 'task'
    ? [row.Name, row.Node || '-', row.State, ...rest]
    : [row.Name, `${row.Running}/${row.Desired}`, ...rest];
}

/** `[##==    ]  25/50%`. A narrow terminal gets the numbers alone. */
function gauge(used: number | null, reserved: number, total: number, cells: number): string {
  const part = (amount: number, of: number) =>
    total > 0 ? Math.max(0, Math.round((amount / total) * of)) : 0;
  const numbers = `${used === null ? '-' : part(used, 100)}/${part(reserved, 100)}%`.padStart(8);
  if (cells < BAR_CELLS.least) {
    return numbers;
  }
  const filled = (amount: number) => Math.min(cells, part(amount, cells));
  return `[${'#'
    .repeat(filled(used ?? 0))
    .padEnd(filled(reserved), '=')
    .padEnd(cells)}] ${numbers}`;
}
