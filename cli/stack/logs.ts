// skein stack logs: the lines of several services, each with its task and node.
import { setMaxListeners } from 'node:events';
import { naturalOrder } from '../../shared/formats/units.ts';
import { defineCommand } from '../command.ts';
import { CliError, EXIT_FAILURE, UsageError } from '../errors.ts';
import { LOG_FLAGS, printLogs, serviceTarget } from '../service/logs.ts';
import { nothingFound, stackServices } from './read_cluster.ts';

export const command = defineCommand({
  usage: 'stack logs [OPTIONS] STACK [SERVICE...]',
  summary: 'Fetch the logs of a stack',
  examples: [
    ['stack logs --tail 20 -f shop', 'follow all its services'],
    ['stack logs shop web migrate', 'print the logs of two of them'],
  ],
  flags: LOG_FLAGS,
  args: { min: 1 },
  async run(context, { flags, args: [stack = '', ...names] }) {
    const all = (await stackServices(context.api, stack)).toSorted((a, b) =>
      naturalOrder(a.Spec.Name, b.Spec.Name),
    );
    if (all.length === 0) {
      throw nothingFound(stack);
    }
    const named = names.map((name) => {
      const service = all.find(({ Spec }) => Spec.Name === `${stack}_${name}` || Spec.Name === name);
      if (service === undefined) {
        throw new CliError(`stack ${stack} has no service ${name}: see \`skein stack services ${stack}\``);
      }
      return service;
    });
    setMaxListeners(0, context.interrupt.signal());
    const codes: Promise<number>[] = [];
    for (const service of new Set(named.length > 0 ? named : all)) {
      const report = (error: unknown) => {
        if (!(error instanceof CliError) || error instanceof UsageError) {
          throw error;
        }
        context.stderr.write(`${service.Spec.Name}: ${error.message}\n`);
        return EXIT_FAILURE;
      };
      // One stream opens after the other, because sshd refuses many logins at once.
      await new Promise((next, fail) => {
        const code = printLogs(context, serviceTarget(service), flags, () => flags.follow && next(0)).catch(
          report,
        );
        codes.push(code);
        code.then(next, fail);
      });
    }
    return Math.max(...(await Promise.all(codes)));
  },
});
