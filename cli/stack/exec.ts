// skein stack exec: runs a command in a replica of a service, on whichever node that is.
import { shortName } from '../../shared/api/stack_names.ts';
import type { Client } from '../client/client.ts';
import type { Service, Task } from '../client/types.ts';
import { defineCommand } from '../command.ts';
import { execIn } from '../container/exec.ts';
import { CliError, UsageError } from '../errors.ts';
import { toggle, unsigned } from '../flags/flag.ts';
import { REFUSED_BY_EXEC } from './daily/compose_flags.ts';
import { PROCESS_FLAGS, splitCommand, wantsTerminal } from './daily/process_flags.ts';
import { findTarget, noSuchService, serviceAmong, TARGET_FLAGS } from './daily/target.ts';
import { isStopped } from './model.ts';
import { nothingFound, stackServices } from './read_cluster.ts';

export const command = defineCommand({
  usage: 'stack exec [OPTIONS] [STACK] SERVICE COMMAND [ARG...]',
  summary: 'Execute a command in a running replica of a service',
  examples: [
    ['stack exec web sh', 'a shell in the first replica'],
    ['stack exec shop db pg_dumpall -U postgres > dump.sql', 'from any folder'],
  ],
  flags: {
    ...TARGET_FLAGS,
    ...PROCESS_FLAGS,
    ...REFUSED_BY_EXEC,
    detach: toggle('Run the command in the background', 'd'),
    index: unsigned('The number of the replica (default: the first that runs)'),
    privileged: toggle('Give extended privileges to the command'),
  },
  args: { min: 2 },
  interspersed: false,
  async run(context, call) {
    const { flags } = call;
    const tty = !flags.detach && wantsTerminal(context, flags);
    const { stack, ...target } = await findTarget(context, call);
    const { key, words } = splitCommand(target.words);
    if (words.length === 0) {
      throw new UsageError(`name a command to execute in ${key}`);
    }
    const all = await stackServices(context.api, stack);
    if (all.length === 0) {
      throw nothingFound(stack);
    }
    const service = serviceAmong(all, stack, key) ?? noSuchService(stack, key, all);
    const { ID, Slot, NodeID } = await replicaOf(context.api, stack, service, flags.index);
    return execIn(context, `${service.Spec.Name}.${Slot || NodeID}.${ID}`, words, { ...flags, tty });
  },
});

/** One that serves comes first. One whose health check has not passed will do, because people look for the reason there. */
async function replicaOf(
  api: Client,
  stack: string,
  { ID, Spec }: Service,
  index: number | undefined,
): Promise<Task> {
  const filters = { service: [ID], 'desired-state': ['running'] };
  const alive = (await api.get<readonly Task[]>('/tasks', { filters }))
    .filter(({ Status, WaitsForData }) => ['starting', 'running'].includes(Status.State) && !WaitsForData)
    .sort((a, b) => (a.Slot ?? 0) - (b.Slot ?? 0) || (a.NodeID ?? '').localeCompare(b.NodeID ?? ''))
    .filter(({ Slot }, at) => index === undefined || (Slot || at + 1) === index);
  const task = alive.find(({ Status }) => Status.State === 'running') ?? alive[0];
  if (task !== undefined) {
    return task;
  }
  const key = `--stack ${stack} ${shortName(stack, Spec.Name)}`;
  const problem = isStopped(Spec)
    ? `${Spec.Name} is stopped: start it with \`skein stack start ${key}\``
    : `${index === undefined ? 'no replica' : `no replica ${index}`} of ${Spec.Name} runs: see \`skein service ps ${Spec.Name}\``;
  throw new CliError(`${problem}. \`skein stack run ${key} COMMAND\` needs no replica`);
}
