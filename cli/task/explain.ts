// `service ps --explain`: asks the leader about each current task, and prints equal answers once.
import { hasCode, type Client } from '../client/client.ts';
import type { TaskExplanation } from '../../shared/api/explain.ts';
import type { Task } from '../client/types.ts';
import type { Context } from '../context.ts';
import { objectPrinter } from '../format/object.ts';
import { naturalOrder } from '../../shared/formats/units.ts';
import { explanationLines } from './explanation.ts';
import { taskName, type TaskListOptions } from './list.ts';
import { Names } from './names.ts';

/** Without --no-trunc: tasks that are explained, nodes for a waiting and for a placed task, and names before one answer. */
const SHOWN = { tasks: 100, waitingNodes: 20, placedNodes: 5, names: 3 };
const WHOLE = { tasks: Infinity, waitingNodes: Infinity, placedNodes: Infinity, names: Infinity };

export async function printExplanations(
  { api, stdout }: Context,
  tasks: readonly Task[],
  options: TaskListOptions,
): Promise<void> {
  const print = options.format === undefined ? undefined : objectPrinter(stdout, options.format);
  const most = options.noTrunc || print !== undefined ? WHOLE : SHOWN;
  const named = await waitingFirst(tasks, new Names(api, options));
  const groups = new Map<string, { readonly names: string[]; readonly explanation: TaskExplanation }>();
  for (const { task, name } of named.slice(0, most.tasks)) {
    const explanation = await explanationOf(api, task.ID);
    if (explanation !== undefined && print !== undefined) {
      print({ Name: name, ...explanation });
    } else if (explanation !== undefined) {
      const key = JSON.stringify([task.ServiceID, explanation.Summary, explanation.Nodes]);
      const group = groups.get(key) ?? { names: [], explanation };
      group.names.push(name);
      groups.set(key, group);
    }
  }
  const blocks = [...groups.values()].map(({ names, explanation }) => {
    const more = names.length > most.names ? ` and ${names.length - most.names} more` : '';
    return explanationLines(names.slice(0, most.names).join(', ') + more, explanation, {
      width: (stdout.isTTY && stdout.columns) || Infinity,
      maxNodes: explanation.State === 'waiting' ? most.waitingNodes : most.placedNodes,
    }).join('\n');
  });
  if (named.length > most.tasks) {
    blocks.push(`These are ${most.tasks} of ${named.length} tasks. --no-trunc explains all.`);
  }
  if (print === undefined) {
    stdout.write(`${blocks.join('\n\n') || 'No task is meant to run.'}\n`);
  }
}

async function waitingFirst(tasks: readonly Task[], names: Names) {
  const named = await Promise.all(tasks.map(async (task) => ({ task, name: await taskName(task, names) })));
  const rank = ({ Status }: Task) => (Status.State === 'new' || Status.State === 'pending' ? 0 : 1);
  return named.sort((a, b) => rank(a.task) - rank(b.task) || naturalOrder(a.name, b.name));
}

/** Undefined when the task was removed meanwhile. */
async function explanationOf(api: Client, taskId: string): Promise<TaskExplanation | undefined> {
  try {
    return await api.get<TaskExplanation>(`/skein/tasks/${taskId}/explain`);
  } catch (error) {
    // A daemon without this call answers 404 too, but does not name the task.
    if (hasCode(error, 'not-found', (text) => text.includes(`task ${taskId}`))) {
      return undefined;
    }
    throw error;
  }
}
