// skein context show: the name of the context that a command gets here, for scripts and prompts.
import { contextName } from '../client/host.ts';
import { defineCommand } from '../command.ts';

export const command = defineCommand({
  usage: 'context show',
  summary: 'Print the name of the context in use',
  examples: [['context show', 'prints "default" without one, also if -H or a variable names an address']],
  flags: {},
  args: { min: 0, max: 0 },
  async run({ api, stdout }) {
    stdout.write(`${contextName(api.endpoint)}\n`);
    return 0;
  },
});
