// skein unpause
import { defineCommand } from '../command.ts';
import { forEach } from '../each.ts';
import { containerPath } from './copy/container_path.ts';

export const command = defineCommand({
  usage: 'container unpause CONTAINER [CONTAINER...]',
  summary: 'Unpause all processes within one or more containers',
  aliases: ['container unpause', 'unpause'],
  examples: [['unpause web', 'let its processes go on']],
  flags: {},
  args: { min: 1 },
  run: ({ api, stdout }, { args }) =>
    forEach(args, async (name) => {
      await api.post(containerPath(name, 'unpause'));
      stdout.write(`${name}\n`);
    }),
});
