// skein pause
import { defineCommand } from '../command.ts';
import { forEach } from '../each.ts';
import { containerPath } from './copy/container_path.ts';

export const command = defineCommand({
  usage: 'container pause CONTAINER [CONTAINER...]',
  summary: 'Pause all processes within one or more containers',
  aliases: ['container pause', 'pause'],
  examples: [['pause web', 'keep its processes from running until "skein unpause web"']],
  flags: {},
  args: { min: 1 },
  run: ({ api, stdout }, { args }) =>
    forEach(args, async (name) => {
      await api.post(containerPath(name, 'pause'));
      stdout.write(`${name}\n`);
    }),
});
