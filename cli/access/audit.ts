// skein audit: who has changed what, from all managers.
import { AUDIT_DAYS, type AuditLine, type AuditList, MAX_AUDIT_LINES } from '../../shared/api/audit.ts';
import { localTime } from '../../shared/formats/units.ts';
import { defineCommand } from '../command.ts';
import type { Output } from '../context.ts';
import { UsageError } from '../errors.ts';
import { text, toggle, unsigned } from '../flags/flag.ts';
import { fitted, widthOf } from '../format/cells.ts';
import { oneLine } from '../format/controls.ts';
import { printList } from '../format/list.ts';
import { alignColumns } from '../format/table.ts';
import { parseTime } from '../opts/time.ts';

const DEFAULT_LINES = 1_000;
const HEADERS = ['TIME', 'WHO', 'ACTION', 'OBJECT', 'RESULT'];
const COLUMNS = { headers: {}, table: ['Time', 'Who', 'Action', 'Object', 'Outcome'], quiet: 'Time' };
/** One long name must not push the results of all lines out of the terminal. */
const MAX_OBJECT_CELLS = 32;

export const command = defineCommand({
  usage: 'audit [OPTIONS]',
  summary: 'List who has changed what, and who was refused',
  examples: [
    ['audit --since 1d', 'the last day, from all managers'],
    ['audit --who ci --refused', 'what this grant has tried in vain'],
  ],
  flags: {
    format: text("Format the output: 'json', or a Go template"),
    refused: toggle('Only show refusals'),
    since: text(`Show lines since this time, such as 2026-01-02 or 3d (default ${AUDIT_DAYS}d)`),
    stack: text("Only show lines about this stack, or a pattern such as 'shop*'"),
    tail: unsigned(`Show the newest lines, at most ${MAX_AUDIT_LINES} (default ${DEFAULT_LINES})`, 'n'),
    until: text('Show lines before this time'),
    who: text('Only show lines of this grant or user'),
  },
  args: { min: 0, max: 0 },
  async run({ api, stdout, stderr, now }, { flags }) {
    const { format, refused, stack, who, tail: limit = DEFAULT_LINES } = flags;
    if (limit < 1 || limit > MAX_AUDIT_LINES) {
      throw new UsageError(`--tail takes a number from 1 to ${MAX_AUDIT_LINES}`);
    }
    const since = flags.since && parseTime(flags.since, now());
    const until = flags.until && parseTime(flags.until, now());
    const { Lines, HasMore, Warnings } = await api.get<AuditList>('/skein/audit', {
      query: { since, until, who, stack, refused, limit },
    });
    if (format === undefined || format === 'table') {
      stdout.write(tableOf(Lines, stdout));
    } else {
      const rows = Lines.map((line) => ({ ...line }));
      printList(stdout, COLUMNS, { format, quiet: false }, rows);
    }
    if (HasMore && flags.tail === undefined) {
      stderr.write(`These are the newest ${limit} lines. For earlier ones, add --until ${Lines[0]?.Time}\n`);
    }
    stderr.write(Warnings.map((warning) => `WARNING: ${oneLine(warning)}\n`).join(''));
    return 0;
  },
});

function tableOf(lines: readonly AuditLine[], out: Output): string {
  const cut = (cell: string, width: number) => (out.isTTY ? fitted(cell, width).trimEnd() : cell);
  const rows = lines.map((line) => [
    localTime(line.Time).replace(/ \S+$/, ''),
    oneLine(whoOf(line)),
    oneLine(line.Action),
    cut(oneLine(line.Object), MAX_OBJECT_CELLS),
    oneLine(line.Detail === '' ? line.Outcome : `${line.Outcome}: ${line.Detail.replace(/\n */g, ' ')}`),
  ]);
  const table = alignColumns([HEADERS, ...rows].map((cells) => cells.join('\t')));
  return table.replace(/.+/g, (row) => cut(row, widthOf(out)));
}

/** A user of the host may have the same name as a grant. */
function whoOf({ Who, Via, As }: AuditLine): string {
  const own = Via === 'socket' && Who !== 'root' ? `${Who} (local)` : Who;
  return As === '' ? own : `${own} as ${As}`;
}
