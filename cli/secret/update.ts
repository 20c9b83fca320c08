// skein secret update
import { defineCommand } from '../command.ts';
import { UPDATE_FLAGS, updateData } from '../data/versions.ts';

export const command = defineCommand({
  usage: 'secret update [OPTIONS] SECRET file|-',
  summary: 'Change the content of a secret and update its services',
  examples: [['secret update db_password ./password.txt', 'store a new version and roll it out']],
  flags: UPDATE_FLAGS,
  args: { min: 2, max: 2 },
  run: (context, { flags, args }) => updateData(context, 'secret', args, flags),
});
