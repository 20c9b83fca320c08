// skein stack history
import { commitText } from '../../shared/api/stack_history.ts';
import { ago, truncateText } from '../../shared/formats/units.ts';
import { defineCommand } from '../command.ts';
import { text, toggle } from '../flags/flag.ts';
import { printList } from '../format/list.ts';
import { PROJECT_FLAGS } from './compose/flags.ts';
import { stackName } from './daily/target.ts';
import { nothingFound, stackServices } from './read_cluster.ts';
import { readHistory } from './releases.ts';

const HEADERS = {
  Release: 'RELEASE',
  Created: 'CREATED',
  State: 'STATE',
  Author: 'AUTHOR',
  ShortCommit: 'COMMIT',
  Cause: 'CAUSE',
  Changes: 'CHANGES',
};
type Column = keyof typeof HEADERS;
type Row = Readonly<Record<Column, string | number>>;
const ALL = Object.keys(HEADERS) as readonly Column[];
/** Between two columns, and the least width of a column with that gap. */
const TABLE = { gap: 3, least: 10 };
/** Cells. */
const LEAST_ROOM = 11;

export const command = defineCommand({
  usage: 'stack history [OPTIONS] [STACK]',
  summary: 'List the releases of a stack',
  examples: [['stack history shop', 'show the numbers that rollback --to takes']],
  flags: {
    ...PROJECT_FLAGS,
    format: text('Format output using a custom template: table, json, "table TEMPLATE" or TEMPLATE'),
    'no-trunc': toggle('Do not truncate output'),
  },
  args: { min: 0, max: 1 },
  async run(context, { flags, args: [name] }) {
    const { api, stdout, now } = context;
    const stack = await stackName(context, flags, name);
    const releases = await readHistory(api, stack);
    if (releases.length === 0 && (await stackServices(api, stack)).length === 0) {
      throw nothingFound(stack);
    }
    const isCut = stdout.isTTY && !flags['no-trunc'] && flags.format === undefined;
    const rows = releases.map((release) => ({
      ...release,
      Created: ago(release.CreatedAt, now()),
      ShortCommit: commitText(release),
    }));
    const shown = isCut ? fitting(rows, Math.max(stdout.columns ?? 0, 80)) : { table: ALL, rows };
    const columns = { headers: HEADERS, table: shown.table, quiet: 'Release' };
    printList(stdout, columns, { format: flags.format, quiet: false }, shown.rows);
    return 0;
  },
});

/** The last column gets the room that is left. A narrow terminal has one column for the cause and the changes. */
export function fitting<R extends Row>(whole: readonly R[], width: number) {
  const short = whole.map((row) => ({ ...row, Author: truncateText(String(row.Author), LEAST_ROOM) }));
  const roomBeside = (columns: readonly Column[]) =>
    columns.slice(0, -1).reduce((room, name) => {
      const longest = Math.max(HEADERS[name].length, ...short.map((row) => String(row[name]).length));
      return room - Math.max(TABLE.least, longest + TABLE.gap);
    }, width);
  const filled = ALL.filter((name) => name !== 'ShortCommit' || short.some((row) => row[name] !== ''));
  const hasCause = roomBeside(filled) >= LEAST_ROOM;
  const table = filled.filter((name) => hasCause || name !== 'Cause');
  const room = Math.max(HEADERS.Changes.length, roomBeside(table));
  const rows = short.map((row) => {
    const text = hasCause || row.Cause === 'deploy' ? row.Changes : row.Cause;
    return { ...row, Changes: truncateText(String(text), room) };
  });
  return { table, rows };
}
