// skein operation ls: a line for each operation that waits or runs, and for the last ones that have ended.
import type { OperationJson } from '../../shared/api/operations.ts';
import { humanDuration, shortId } from '../../shared/formats/units.ts';
import { defineCommand } from '../command.ts';
import { text, toggle } from '../flags/flag.ts';
import { fitted } from '../format/cells.ts';
import { printList } from '../format/list.ts';
import { isOpen } from './result.ts';

const ENDED_SHOWN = 10;
/** What the other columns leave of 80. */
const SUBJECT_CELLS = 22;
const COLUMNS = {
  headers: { ID: 'ID', Kind: 'KIND', Subject: 'SUBJECT', State: 'STATE', Age: 'AGE' },
  table: ['ID', 'Kind', 'Subject', 'State', 'Age'],
  quiet: 'ID',
};

export const command = defineCommand({
  usage: 'operation ls [OPTIONS]',
  summary: 'List deploys, backups, restores and moves',
  aliases: ['operation ls', 'operation list'],
  examples: [
    ['operation ls', 'what runs, and the last results'],
    [`operation ls -a --format '{{.ID}} {{.Author}}'`, 'who began each'],
  ],
  flags: {
    all: toggle(`Show all results, not only the last ${ENDED_SHOWN}`, 'a'),
    format: text("Format output using a custom template, 'table' or 'json'"),
    quiet: toggle('Only display IDs', 'q'),
  },
  args: { min: 0, max: 0 },
  async run({ api, stdout, now }, { flags }) {
    const operations = await api.get<readonly OperationJson[]>('/skein/operations');
    const recent = operations
      .filter((one) => !isOpen(one))
      .sort((a, b) => Date.parse(b.UpdatedAt) - Date.parse(a.UpdatedAt))
      .slice(0, ENDED_SHOWN);
    const isPlain = ['', 'table'].includes(flags.format ?? '');
    const rows = operations
      .filter((one) => flags.all || isOpen(one) || recent.includes(one))
      .map((one) => ({
        ...one,
        ID: shortId(one.ID),
        Subject: isPlain ? fitted(one.Subject, SUBJECT_CELLS).trimEnd() : one.Subject,
        Age: humanDuration(Math.max(0, now() - Date.parse(one.CreatedAt))),
      }));
    printList(stdout, COLUMNS, flags, rows);
    return 0;
  },
});
