// skein operation follow: shows the progress of an operation until it ends. Only `done` gives the exit code 0.
import { defineCommand } from '../command.ts';
import { CliError } from '../errors.ts';
import { followOperation } from './follow_operation.ts';
import { resultText } from './result.ts';

export const command = defineCommand({
  usage: 'operation follow OPERATION',
  summary: 'Show the progress of an operation until it ends',
  examples: [['operation follow k3v9x1', 'go on watching after a lost connection']],
  flags: {},
  args: { min: 1, max: 1 },
  async run(context, { args: [ref = ''] }) {
    const { stdout } = context;
    const ended = await followOperation(context, ref, { progress: stdout, notes: stdout });
    if (ended.State !== 'done') {
      throw new CliError(resultText(ended));
    }
    stdout.write(`${resultText(ended)}\n`);
    return 0;
  },
});
