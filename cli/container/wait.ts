// skein wait: ends with the containers, and prints their exit codes.
import { defineCommand } from '../command.ts';
import { forEach } from '../each.ts';
import { containerPath } from './copy/container_path.ts';

export const command = defineCommand({
  usage: 'container wait CONTAINER [CONTAINER...]',
  summary: 'Block until one or more containers stop, then print their exit codes',
  aliases: ['container wait', 'wait'],
  examples: [['wait job', 'print its exit code when it has ended']],
  flags: {},
  args: { min: 1 },
  run: ({ api, stdout }, { args }) =>
    forEach(args, async (name) => {
      const { StatusCode } = await api.post<{ readonly StatusCode: number }>(containerPath(name, 'wait'), {
        endless: true,
      });
      stdout.write(`${StatusCode}\n`);
    }),
});
