// skein operation inspect
import type { OperationJson } from '../../shared/api/operations.ts';
import { defineCommand } from '../command.ts';
import { text } from '../flags/flag.ts';
import { inspect } from '../format/inspect.ts';
import { operationPath } from './path.ts';

export const command = defineCommand({
  usage: 'operation inspect [OPTIONS] OPERATION [OPERATION...]',
  summary: 'Display detailed information on one or more operations',
  examples: [[`operation inspect --format '{{.Author}}' k3v9x1`, 'who began it']],
  flags: { format: text('Format output using a custom template: json or TEMPLATE', 'f') },
  args: { min: 1 },
  run: ({ api, stdout }, { flags, args }) =>
    inspect(stdout, args, flags.format, (ref) => api.get<OperationJson>(operationPath(ref))),
});
