// skein service ps
import { lastFailures } from '../../shared/api/last_failures.ts';
import { ApiError, type Client } from '../client/client.ts';
import { nodeId } from '../node/self.ts';
import type { Service, Task } from '../client/types.ts';
import { defineCommand } from '../command.ts';
import { CliError, UsageError } from '../errors.ts';
import { toggle } from '../flags/flag.ts';
import { toFilters } from '../opts/filter.ts';
import { TASK_LIST_FLAGS } from '../task/flags.ts';
import { printTasks } from '../task/list.ts';
import { autoscaleLines } from './spec/autoscale.ts';

export const command = defineCommand({
  usage: 'service ps [OPTIONS] SERVICE [SERVICE...]',
  summary: 'List the tasks of one or more services',
  examples: [
    ['service ps web', 'show where each replica runs, and what became of those before it'],
    ['service ps --filter desired-state=running web', 'leave out the history'],
    ['service ps --no-trunc web', 'show whole error messages'],
    ['service ps --explain web', 'say why replicas wait, or why they are on their nodes'],
  ],
  flags: { explain: toggle('Say node by node why each task waits or is placed there'), ...TASK_LIST_FLAGS },
  args: { min: 1 },
  async run(context, { flags, args }) {
    const { api } = context;
    if (flags.explain && (flags.quiet || flags.format?.startsWith('table'))) {
      throw new UsageError('--explain prints no table: leave out --quiet and --format table');
    }
    const found = await Promise.all(args.map((ref) => findService(api, ref)));
    const services = found.filter((service) => service !== undefined);
    const missing = args
      .filter((_ref, index) => found[index] === undefined)
      .map((ref) => `no such service: ${ref}`);
    if (services.length > 0) {
      const filters = toFilters(flags.filter);
      const node = await Promise.all((filters['node'] ?? []).map((ref) => nodeId(api, ref)));
      const service = services.map(({ ID }) => ID);
      const tasks = await api.get<readonly Task[]>('/tasks', { filters: { ...filters, service, node } });
      const print = flags.explain ? (await import('../task/explain.ts')).printExplanations : printTasks;
      const hidesHistory =
        flags.explain && filters['desired-state'] === undefined && filters['id'] === undefined;
      await print(context, hidesHistory ? withoutHistory(tasks) : tasks, {
        ...flags,
        noResolve: flags['no-resolve'],
        noTrunc: flags['no-trunc'],
      });
    }
    if (!flags.quiet && flags.format === undefined) {
      // On standard error, because scripts read the table.
      context.stderr.write(
        services
          .flatMap((one) =>
            autoscaleLines(one, context.now()).map((line) => `Autoscaler of ${one.Spec.Name}: ${line}\n`),
          )
          .join(''),
      );
    }
    if (missing.length > 0) {
      throw new CliError(missing.join('\n'));
    }
    return 0;
  },
});

function withoutHistory(tasks: readonly Task[]): readonly Task[] {
  const failed = new Set(
    lastFailures(tasks, ({ ServiceID, Slot, NodeID, Status, DesiredState }) => ({
      place: `${ServiceID}.${Slot || NodeID}`,
      state: Status.State,
      desiredState: DesiredState,
      at: Date.parse(Status.Timestamp ?? '') || 0,
    })),
  );
  return tasks.filter((task) => !['shutdown', 'remove'].includes(task.DesiredState) || failed.has(task));
}

async function findService(api: Client, ref: string): Promise<Service | undefined> {
  try {
    return await api.get<Service>(`/services/${encodeURIComponent(ref)}`);
  } catch (error) {
    if (error instanceof ApiError && error.status === 404) {
      return undefined;
    }
    throw error;
  }
}
