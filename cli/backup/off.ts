// skein backup off
import { defineCommand } from '../command.ts';
import { follow } from './follow.ts';

export const command = defineCommand({
  usage: 'backup off',
  summary: 'Stop making backups, and forget the target',
  examples: [['backup off', 'the repository stays as it is']],
  flags: {},
  args: { min: 0, max: 0 },
  async run(context) {
    await follow(context, 'off');
    context.stdout.write('Backups are off. The repository keeps those that it has.\n');
    return 0;
  },
});
