// skein kill
import { defineCommand } from '../command.ts';
import { forEach } from '../each.ts';
import { text } from '../flags/flag.ts';
import { containerPath } from './copy/container_path.ts';

export const command = defineCommand({
  usage: 'container kill [OPTIONS] CONTAINER [CONTAINER...]',
  summary: 'Kill one or more running containers',
  aliases: ['container kill', 'kill'],
  examples: [['kill --signal HUP web', 'make it read its configuration again']],
  flags: { signal: text('Signal to send to the container (default KILL)', 's') },
  args: { min: 1 },
  run: ({ api, stdout }, { flags, args }) =>
    forEach(args, async (name) => {
      await api.post(containerPath(name, 'kill'), { query: { signal: flags.signal } });
      stdout.write(`${name}\n`);
    }),
});
