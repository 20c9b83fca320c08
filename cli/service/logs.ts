// skein service logs: the lines of every task of a service, or of one task. Both may be gone.
import { ApiError, type Client } from '../client/client.ts';
import type { Service, Task } from '../client/types.ts';
import { defineCommand } from '../command.ts';
import { CliError, UsageError } from '../errors.ts';
import { LOG_FLAGS } from './log_flags.ts';
import { printSearch } from './log_search.ts';
import { whyNoRequests } from './request_log.ts';
import { printLogs, serviceTarget, type Target } from './task_logs.ts';

export const command = defineCommand({
  usage: 'service logs [OPTIONS] SERVICE|TASK',
  summary: 'Fetch the logs of a service or task',
  examples: [
    ['service logs --tail 20 -f web', 'follow, beginning with the last twenty lines of each task'],
    ['service logs --since 10m --raw web', 'the lines alone, of the last ten minutes'],
    ['service logs --since 3d --grep timeout web', 'search three days, also the tasks that are gone'],
    ['service logs --requests -f web', 'follow the requests to its domains'],
    ['service logs --requests --summary --since 1h web', 'count them, with percentiles of their durations'],
  ],
  flags: LOG_FLAGS,
  args: { min: 1, max: 1 },
  async run(context, { flags, args: [ref = ''] }) {
    const target = await findTarget(context.api, ref);
    if (flags.requests && target !== undefined && target.service === undefined) {
      throw new UsageError(
        '--requests takes a service. To see one replica, add --grep with the id of its task',
      );
    }
    if (flags.requests && target?.service !== undefined) {
      context.stderr.write(whyNoRequests(target.service));
    }
    const services = target?.service === undefined ? [] : [target.service];
    const code = await printSearch(context, { service: [ref] }, flags, services);
    if (code !== undefined) {
      return code;
    }
    if (target === undefined) {
      throw new CliError(`no such task or service: ${ref}`);
    }
    // Docker's own call mixes the bytes of all terminals.
    if (target.tty && !flags.raw) {
      throw new UsageError('tty service logs only supported with --raw');
    }
    return printLogs(context, target, flags);
  },
});

/** A service by name or id, else a task by id. Undefined if neither exists. */
async function findTarget(api: Client, ref: string): Promise<Target | undefined> {
  const name = encodeURIComponent(ref);
  const service = await orNothing(api.get<Service>(`/services/${name}`));
  if (service !== undefined) {
    return serviceTarget(service);
  }
  const task = await orNothing(api.get<Task>(`/tasks/${name}`));
  return task && { path: `/tasks/${task.ID}`, tty: task.Spec.ContainerSpec.TTY === true, service: undefined };
}

async function orNothing<T>(answer: Promise<T>): Promise<T | undefined> {
  try {
    return await answer;
  } catch (error) {
    if (error instanceof ApiError && error.status === 404) {
      return undefined;
    }
    throw error;
  }
}
