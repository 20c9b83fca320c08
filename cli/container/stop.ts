// skein stop
import { defineCommand } from '../command.ts';
import { forEach } from '../each.ts';
import { containerPath } from './copy/container_path.ts';
import { STOP_FLAGS, stopQuery } from './options/stop_flags.ts';

export const command = defineCommand({
  usage: 'container stop [OPTIONS] CONTAINER [CONTAINER...]',
  summary: 'Stop one or more running containers',
  aliases: ['container stop', 'stop'],
  examples: [['stop --timeout 60 db', 'give it a minute to end by itself']],
  flags: STOP_FLAGS,
  args: { min: 1 },
  run: ({ api, stdout }, { flags, args }) =>
    forEach(args, async (name) => {
      await api.post(containerPath(name, 'stop'), { query: stopQuery(flags), endless: true });
      stdout.write(`${name}\n`);
    }),
});
