// skein operation cancel: asks the leader to end an operation, and waits until it has.
import { defineCommand } from '../command.ts';
import type { Output } from '../context.ts';
import { followOperation } from './follow_operation.ts';
import { resultText } from './result.ts';
import { operationPath } from './path.ts';

/** The progress is out of date by then. */
const UNSHOWN: Output = { write: () => true, once: () => undefined };

export const command = defineCommand({
  usage: 'operation cancel OPERATION',
  summary: 'End an operation that waits or runs',
  examples: [['operation cancel k3v9x1', 'end it, and print its result']],
  flags: {},
  args: { min: 1, max: 1 },
  async run(context, { args: [ref = ''] }) {
    const { api, stdout } = context;
    await api.post(`${operationPath(ref)}/cancel`);
    const ended = await followOperation(context, ref, { progress: UNSHOWN, notes: stdout });
    stdout.write(`${resultText(ended)}\n`);
    return 0;
  },
});
