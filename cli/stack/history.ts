// skein stack history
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
  Cause: 'CAUSE',
  Changes: 'CHANGES',
};
const COLUMNS = { headers: HEADERS, table: Object.keys(HEADERS), quiet: 'Release' };
/** Cells that the other columns take at most. */
const OTHER_COLUMNS = 63;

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
    const room = Math.max(stdout.columns ?? 0, 80) - OTHER_COLUMNS;
    const rows = releases.map((release) => ({
      ...release,
      Created: ago(release.CreatedAt, now()),
      Changes: isCut ? truncateText(release.Changes, room) : release.Changes,
    }));
    printList(stdout, COLUMNS, { format: flags.format, quiet: false }, rows);
    return 0;
  },
});
