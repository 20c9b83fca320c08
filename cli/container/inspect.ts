// skein container inspect
import { defineCommand } from '../command.ts';
import { text, toggle } from '../flags/flag.ts';
import { inspect } from '../format/inspect.ts';
import { containerPath } from './copy/container_path.ts';

export const command = defineCommand({
  usage: 'container inspect [OPTIONS] CONTAINER [CONTAINER...]',
  summary: 'Display detailed information on one or more containers',
  examples: [["container inspect --format '{{.State.Pid}}' web", 'print one fact alone']],
  flags: {
    format: text('Format output using a custom template: json or TEMPLATE', 'f'),
    size: toggle('Display total file sizes', 's'),
  },
  args: { min: 1 },
  run: ({ api, stdout }, { flags, args }) =>
    inspect(stdout, args, flags.format, (name) =>
      api.get(containerPath(name, 'json'), { query: { size: flags.size } }),
    ),
});
