// skein stack logs: the lines of several services in order of time, each with its task and node.
import { setMaxListeners } from 'node:events';
import { defineCommand } from '../command.ts';
import { CliError, EXIT_FAILURE, UsageError } from '../errors.ts';
import { LOG_FLAGS, printLogs, serviceTarget } from '../service/logs.ts';
import { LogOrder } from './daily/log_order.ts';
import { chooseServices, findTarget, TARGET_FLAGS } from './daily/target.ts';

export const command = defineCommand({
  usage: 'stack logs [OPTIONS] [STACK] [SERVICE...]',
  summary: 'Fetch the logs of a stack',
  examples: [
    ['stack logs --tail 20 -f', "follow all services of this folder's project"],
    ['stack logs shop web migrate', 'print the logs of two services of the stack shop'],
  ],
  flags: { ...LOG_FLAGS, ...TARGET_FLAGS },
  args: { min: 0 },
  async run(context, call) {
    const { flags } = call;
    const { chosen } = await chooseServices(context.api, await findTarget(context, call, 'stack'));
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
  },
});
