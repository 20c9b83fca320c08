// skein restart
import { defineCommand } from '../command.ts';
import { forEach } from '../each.ts';
import { containerPath } from './copy/container_path.ts';
import { STOP_FLAGS, stopQuery } from './options/stop_flags.ts';

export const command = defineCommand({
  usage: 'container restart [OPTIONS] CONTAINER [CONTAINER...]',
  summary: 'Restart one or more containers',
  aliases: ['container restart', 'restart'],
  examples: [['restart web', 'stop it, and start it again']],
  flags: STOP_FLAGS,
  args: { min: 1 },
  run: ({ api, stdout }, { flags, args }) =>
    forEach(args, async (name) => {
      await api.post(containerPath(name, 'restart'), { query: stopQuery(flags), endless: true });
      stdout.write(`${name}\n`);
    }),
});
