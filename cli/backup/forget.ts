// skein backup forget: removes backups, also those that no retention removes.
import { type ListedBackup, otherSeriesLines } from '../../shared/api/backups.ts';
import { defineCommand } from '../command.ts';
import { confirm } from '../confirm.ts';
import { CliError } from '../errors.ts';
import { toggle } from '../flags/flag.ts';
import { printable } from '../format/cells.ts';
import { follow, operate } from './follow.ts';

export const command = defineCommand({
  usage: 'backup forget [OPTIONS] BACKUP [BACKUP...]',
  summary: 'Remove backups from the repository',
  examples: [['backup forget 3f9c21aa', 'give up the last backup of a volume that is gone']],
  flags: {
    force: toggle("Do not prompt for confirmation, and also remove backups of a drill's original", 'f'),
  },
  args: { min: 1 },
  async run(context, { flags, args }) {
    const listed = await follow<readonly ListedBackup[]>(context, 'list');
    // The daemon refuses an id that fits no backup or several.
    const named = listed.filter(({ ID }) => args.some((id) => ID.startsWith(id.slice(0, ID.length))));
    for (const line of otherSeriesLines(named)) {
      context.stderr.write(`${printable(line)}\n`);
    }
    if (!flags.force && named.some(({ OtherSeries }) => OtherSeries === 'original')) {
      throw new CliError('nothing was forgotten: if that cluster is gone for good, add --force');
    }
    const warning = `This removes backup ${printable(args.join(', '))} for good, with data that no other backup may have.`;
    if (!flags.force && context.stdin.isTTY === true && !(await confirm(context, warning))) {
      throw new CliError('nothing was forgotten');
    }
    await operate(context, 'forget', { IDs: args });
    return 0;
  },
});
