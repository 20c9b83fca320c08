// skein backup resume
import { defineCommand } from '../command.ts';
import { toggle } from '../flags/flag.ts';
import { follow } from './follow.ts';

export const command = defineCommand({
  usage: 'backup resume [OPTIONS]',
  summary: 'Let a restored cluster make backups again',
  examples: [['backup resume', 'after you have checked its data']],
  flags: { force: toggle('Resume although the former cluster has made a backup since the restore', 'f') },
  args: { min: 0, max: 0 },
  async run(context, { flags }) {
    await follow(context, 'resume', { Force: flags.force });
    context.stdout.write('Backups are resumed. Those from before the restore stay in the repository.\n');
    return 0;
  },
});
