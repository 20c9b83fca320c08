// skein backup resume
import { defineCommand } from '../command.ts';
import { follow } from './follow.ts';

export const command = defineCommand({
  usage: 'backup resume',
  summary: 'Let a restored cluster make backups again',
  examples: [['backup resume', 'after you have checked its data']],
  flags: {},
  args: { min: 0, max: 0 },
  async run(context) {
    await follow(context, 'resume');
    context.stdout.write('Backups are resumed. Those from before the restore stay in the repository.\n');
    return 0;
  },
});
