// Lays out one picture of `skein top`: a title, the findings, the lists, a message and the keys. Pure.
import { type FindingsReading, isFault, verdictOf } from '../../shared/api/findings_reading.ts';
import { wrapped } from '../format/cells.ts';
import { findingLines, unknownText } from './findings.ts';
import type { Reading } from './read.ts';
import type { Row, Rows } from './rows.ts';
import { tableLines } from './table.ts';
import { type List, listsOf, selectedRow, type View } from './view.ts';

export interface Size {
  readonly columns: number;
  readonly rows: number;
}

export interface Line {
  readonly text: string;
  readonly style?: 'heading' | 'selected' | 'fault' | undefined;
}

const LEAST: Size = { columns: 40, rows: 10 };
const MESSAGE_LINES = 2;
/** A longer message may take this part of the screen, because its end often says what to type. */
const MESSAGE_SHARE = 0.2;
/** The findings may take this part of the screen. */
const FINDINGS_SHARE = 0.25;
/** A list has a header above it, and below it a line that counts its rows if some are hidden. */
const LIST_FRAME_LINES = 2;

const KEYS = {
  node: 'Enter tasks  i inspect  d drain  / filter  f faults  o order',
  service: 'Enter tasks  w why  l logs  e shell  s scale  r restart',
  task: 'Esc back  w why  l logs  e shell  i inspect  / filter',
  none: 'Esc back  / filter  f faults',
};

export function screenOf({ rows, findings, problem }: Reading, view: View, size: Size): readonly Line[] {
  if (size.columns < LEAST.columns || size.rows < LEAST.rows) {
    const text = `skein top needs ${LEAST.columns} columns and ${LEAST.rows} lines. q quits.`;
    return wrapped(text, size.columns).map((text) => ({ text }));
  }
  const lists = listsOf(rows, view);
  const selected = selectedRow(lists, view);
  const fault = selected?.Fault ? `${selected.Name}: ${selected.Fault}` : '';
  const message = promptOf(view) ?? view.notice ?? (problem || fault);
  const said = wrapped(message, size.columns).map((text) => ({ text }));
  const messageLines = Math.max(MESSAGE_LINES, Math.min(said.length, Math.floor(size.rows * MESSAGE_SHARE)));
  const free = size.rows - messageLines - 2;
  // Each list keeps its frame and one row.
  const spare = free - lists.length * (LIST_FRAME_LINES + 1);
  const found = findingsBlock(findings, Math.min(spare, Math.floor(size.rows * FINDINGS_SHARE)));
  const room = free - found.length;
  const heights = share(lists, room - lists.length * LIST_FRAME_LINES);
  const body = lists.flatMap((list, index) => listLines(list, heights[index] ?? 1, size.columns, selected));
  const keys =
    view.prompt === undefined ? `? help  q quit  ${KEYS[selected?.Kind ?? 'none']}` : 'Esc cancels';
  return [
    { text: titleOf(rows, findings, view), style: 'heading' },
    ...found,
    ...filled(body, room),
    ...filled(said, messageLines),
    { text: keys, style: 'heading' },
  ];
}

/** At most `height` lines, worst first. Notes are left to the doctor, because they would never leave the screen. */
function findingsBlock(findings: FindingsReading, height: number): readonly Line[] {
  const faults = findings.Findings.filter(isFault);
  const lines = findingLines({ Findings: faults }).map((text): Line => ({ text, style: 'fault' }));
  if (findings.Unknown !== '') {
    lines.unshift({ text: ` !${unknownText(findings)}`, style: 'fault' });
  }
  if (lines.length <= height || height < 2) {
    return lines.slice(0, Math.max(0, height));
  }
  const shown = lines.slice(0, height - 1);
  return [...shown, { text: `  and ${lines.length - shown.length} more: skein doctor has all` }];
}

/** Exactly `count` lines. */
export function filled(lines: readonly Line[], count: number): readonly Line[] {
  return Array.from({ length: count }, (_, index) => lines[index] ?? { text: '' });
}

/** Each of two lists gets half of the room, and what the other does not need. */
function share(lists: readonly List[], room: number): readonly number[] {
  const [first = 0, second = 0] = lists.map(({ rows }) => Math.max(1, rows.length));
  const upper = Math.min(first, Math.max(Math.floor(room / 2), room - second));
  return [upper, room - upper];
}

function listLines(
  { kind, rows }: List,
  height: number,
  width: number,
  selected: Row | undefined,
): readonly Line[] {
  const at = selected === undefined ? 0 : rows.indexOf(selected);
  const first = Math.max(0, Math.min(at - Math.floor(height / 2), rows.length - height));
  const shown = rows.slice(first, first + height);
  const [header = '', ...lines] = tableLines({ kind, rows: shown }, width, selected);
  return [
    { text: header, style: 'heading' },
    ...shown.map(
      (row, index): Line => ({
        text: lines[index] ?? '',
        style: row === selected ? 'selected' : row.Fault === '' ? undefined : 'fault',
      }),
    ),
    ...(rows.length === 0 ? [{ text: '  (none)' }] : []),
    { text: shown.length < rows.length ? `  (${first + 1}-${first + shown.length} of ${rows.length})` : '' },
  ];
}

function titleOf(
  { Nodes, Services }: Rows,
  findings: FindingsReading,
  { opened, order, faultsOnly, filter }: View,
): string {
  const count = (number: number, noun: string) => `${number} ${noun}${number === 1 ? '' : 's'}`;
  const subject =
    opened === undefined
      ? `${count(Nodes.length, 'node')}, ${count(Services.length, 'service')}, ${verdictOf(findings)}`
      : `tasks of ${opened.row.Kind} ${opened.row.Name}`;
  return [`skein top: ${subject}`, `by ${order}`, faultsOnly && 'faults only', filter && `/${filter}`]
    .filter(Boolean)
    .join(' | ');
}

function promptOf({ prompt, filter }: View): string | undefined {
  switch (prompt?.kind) {
    case 'filter':
      return `Filter by name: ${filter}_`;
    case 'scale':
      return `Scale ${prompt.service} from ${prompt.now} to: ${prompt.typed}_`;
    case 'confirm':
      return `${prompt.question} [y/N]`;
    default:
      return undefined;
  }
}
