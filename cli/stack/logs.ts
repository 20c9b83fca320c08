// skein stack logs: the lines of several services in order of time, each with its task and node. The stack may be gone.
import { setMaxListeners } from 'node:events';
import type { Service } from '../client/types.ts';
import { defineCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { CliError, EXIT_FAILURE, UsageError } from '../errors.ts';
import { LOG_FLAGS, type LogFlags } from '../service/log_flags.ts';
import { printSearch } from '../service/log_search.ts';
import { printLogs, serviceTarget } from '../service/task_logs.ts';
import { LogOrder } from './daily/log_order.ts';
import {
  chooseServices,
  findTarget,
  serviceAmong,
  type Target,
  TARGET_FLAGS,
  UnknownTarget,
} from './daily/target.ts';
import { serviceName } from './model.ts';
import { stackServices } from './read_cluster.ts';

export const command = defineCommand({
  usage: 'stack logs [OPTIONS] [STACK] [SERVICE...]',
  summary: 'Fetch the logs of a stack',
  examples: [
    ['stack logs --tail 20 -f', "follow all services of this folder's project"],
    ['stack logs shop web migrate', 'print the logs of two services of the stack shop'],
    ['stack logs shop --since 3d --grep timeout', 'search three days, also the tasks that are gone'],
    ['stack logs shop --requests --grep " 50[23] "', 'the requests that failed, each with its reason'],
  ],
  flags: { ...LOG_FLAGS, ...TARGET_FLAGS },
  args: { min: 0 },
  async run(context, call) {
    const { flags } = call;
    let target: Target;
    try {
      target = await findTarget(context, call, 'stack');
    } catch (error) {
      const [stack = '', ...words] = call.args;
      const code =
        error instanceof UnknownTarget ? await search(context, { stack, words }, flags) : undefined;
      return code ?? Promise.reject(error);
    }
    return (
      (await search(context, target, flags)) ??
      printExisting(context, (await chooseServices(context.api, target)).chosen, flags)
    );
  },
});

async function search(
  context: Context,
  { stack, words }: Target,
  flags: LogFlags,
): Promise<number | undefined> {
  const all = await stackServices(context.api, stack);
  const removedName = (word: string) => (word.startsWith(`${stack}_`) ? word : serviceName(stack, word));
  const service = words.map((word) => serviceAmong(all, stack, word)?.Spec.Name ?? removedName(word));
  return printSearch(context, { stack, service }, flags, all);
}

/** Where the cluster cannot search: one stream for each service, sorted here. */
async function printExisting(context: Context, chosen: readonly Service[], flags: LogFlags): Promise<number> {
  setMaxListeners(0, context.interrupt.signal());
  const order = new LogOrder(context, context.interrupt.signal());
  const codes: Promise<number>[] = [];
  for (const service of chosen) {
    const report = (error: unknown) => {
      if (!(error instanceof CliError) || error instanceof UsageError) {
        throw error;
      }
      context.stderr.write(`${service.Spec.Name}: ${error.message}\n`);
      return EXIT_FAILURE;
    };
    // One stream opens after the other, because sshd refuses many logins at once.
    await new Promise((next, fail) => {
      const code = printLogs(context, serviceTarget(service), flags, {
        onOpen: () => flags.follow && next(0),
        take: (line) => order.add(line),
      }).catch(report);
      codes.push(code);
      code.then(next, fail);
    });
  }
  if (flags.follow) {
    await order.follow();
  }
  const code = Math.max(...(await Promise.all(codes)));
  await order.flush();
  return code;
}
