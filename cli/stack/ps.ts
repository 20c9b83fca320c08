// skein stack ps
import type { Task } from '../client/types.ts';
import { defineCommand } from '../command.ts';
import { nodeId } from '../node/self.ts';
import { toFilters } from '../opts/filter.ts';
import { TASK_LIST_FLAGS } from '../task/flags.ts';
import { printTasks } from '../task/list.ts';
import { PROJECT_FLAGS } from './compose/flags.ts';
import { stackName } from './daily/target.ts';
import { nothingFound, ofStack } from './read_cluster.ts';

export const command = defineCommand({
  usage: 'stack ps [OPTIONS] [STACK]',
  summary: 'List the tasks in the stack',
  examples: [['stack ps --filter desired-state=running shop', 'show where each replica runs']],
  flags: { ...TASK_LIST_FLAGS, ...PROJECT_FLAGS },
  args: { min: 0, max: 1 },
  async run(context, { flags, args: [name] }) {
    const stack = await stackName(context, flags, name);
    const filters = toFilters(flags.filter);
    const node = await Promise.all((filters['node'] ?? []).map((ref) => nodeId(context.api, ref)));
    const tasks = await context.api.get<readonly Task[]>('/tasks', ofStack(stack, { ...filters, node }));
    if (tasks.length === 0 && flags.filter.length === 0) {
      throw nothingFound(stack);
    }
    await printTasks(context, tasks, {
      ...flags,
      noResolve: flags['no-resolve'],
      noTrunc: flags['no-trunc'],
    });
    return 0;
  },
});
