// skein config update
import { defineCommand } from '../command.ts';
import { UPDATE_FLAGS, updateData } from '../data/versions.ts';

export const command = defineCommand({
  usage: 'config update [OPTIONS] CONFIG file|-',
  summary: 'Change the content of a config and update its services',
  examples: [['config update nginx_conf ./nginx.conf', 'store a new version and roll it out']],
  flags: UPDATE_FLAGS,
  args: { min: 2, max: 2 },
  run: (context, { flags, args }) => updateData(context, 'config', args, flags),
});
