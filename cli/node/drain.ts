// skein node drain: asks the managers to empty a node in order, and follows its tasks until they run elsewhere.
import { copyText, homesOn, waysText } from '../client/cluster_data.ts';
import type { Service, SwarmNode, Task } from '../client/types.ts';
import { defineCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { CliError } from '../errors.ts';
import { duration, toggle } from '../flags/flag.ts';
import { localTime, naturalOrder } from '../../shared/formats/units.ts';
import { printable } from '../format/cells.ts';
import { type DataMove, type DataMoves, followDataMoves, reportMoves } from '../progress/data_moves.ts';
import { followMoves, hasEnded, hostNames, isArriving, moveStates, tasksInSlots } from '../progress/moves.ts';
import { changeNode } from './change.ts';
import { getNode } from './self.ts';

export const command = defineCommand({
  usage: 'node drain [OPTIONS] NODE',
  summary: 'Move the tasks off a node, few at a time',
  examples: [
    ['node drain --deadline 5m h3', 'empty h3 without a gap in any service'],
    ['node drain --move-data h3', 'take its volumes along, to retire it'],
    ['node drain --cancel h3', 'make it active again'],
  ],
  flags: {
    cancel: toggle('End the drain and make the node active'),
    deadline: duration(
      'Stop the tasks that are left after this time (s|m|h) (default 10m, or 24h with --move-data)',
    ),
    detach: toggle('Exit immediately instead of waiting until the node is empty', 'd'),
    'move-data': toggle('Move its volumes to other nodes too'),
    quiet: toggle('Suppress progress output', 'q'),
  },
  args: { min: 1, max: 1 },
  async run(context, { flags, args: [ref = ''] }) {
    const { api, stdout } = context;
    if (flags.cancel) {
      await changeNode(api, ref, (spec) => ({ ...spec, Availability: 'active' }));
      stdout.write(`${ref} is active\n`);
      return 0;
    }
    const { ID: id } = await getNode(api, ref);
    const begin = flags['move-data'] ? beginWithData : beginWithoutData;
    const { node, moves } = await begin(context, id, flags.deadline);
    if (node.DrainDeadline !== undefined && !flags.quiet) {
      stdout.write(`draining ${ref}, until ${localTime(node.DrainDeadline)} at the latest\n`);
    }
    if (!flags.detach && (moves.length === 0 || (await waitForData(context, ref, moves, flags.quiet)))) {
      await wait(context, ref, node, flags.quiet);
    }
    return 0;
  },
});

interface Begun {
  readonly node: SwarmNode;
  readonly moves: readonly DataMove[];
}

async function beginWithoutData(
  { api, stderr }: Context,
  id: string,
  deadline: number | undefined,
): Promise<Begun> {
  const homes = await homesOn(api, id);
  const node = await api.post<SwarmNode>(`/skein/nodes/${id}/drain`, { body: { Deadline: deadline } });
  // The leader swaps the roles of mirrors unasked.
  const { Moves = [] } = homes.some(({ Mirror }) => Mirror)
    ? await api.get<DataMoves>('/skein/volumes/moves')
    : {};
  const moves = Moves.filter(
    ({ From, Phase }) => From === homes[0]?.Hostname && Phase !== 'done' && Phase !== 'failed',
  );
  for (const home of homes.filter(({ Name }) => !moves.some(({ Names }) => Names.includes(Name)))) {
    stderr.write(`${copyText(home)} stays on ${home.Hostname}\n`);
  }
  return { node, moves };
}

async function beginWithData(
  { api, stderr }: Context,
  id: string,
  deadline: number | undefined,
): Promise<Begun> {
  const { Moves, Notes } = await api.post<DataMoves>(`/skein/nodes/${id}/drain-data`, {
    body: { Deadline: deadline },
  });
  for (const note of Notes) {
    stderr.write(`${printable(note)}\n`);
  }
  return { node: await api.get<SwarmNode>(`/nodes/${id}`), moves: Moves };
}

/** @returns false after Ctrl-C */
async function waitForData(
  context: Context,
  ref: string,
  moves: readonly DataMove[],
  quiet: boolean,
): Promise<boolean> {
  const ended = await followDataMoves(context, moves, quiet);
  const problems = await reportMoves(context, ended ?? []);
  if (problems.length > 0) {
    throw new CliError(
      `${problems.join('\n')}\nWhen that is mended, repeat \`skein node drain --move-data ${ref}\``,
    );
  }
  return ended !== undefined;
}

async function wait(context: Context, ref: string, begun: SwarmNode, quiet: boolean): Promise<void> {
  const { api } = context;
  const [hostOf, services, tasksThere, homes] = await Promise.all([
    hostNames(context),
    api.get<readonly Service[]>('/services'),
    api.get<readonly Task[]>('/tasks', { filters: { node: [begun.ID] } }),
    homesOn(api, begun.ID),
  ]);
  const leaving = leavers(tasksThere, services, new Set(homes.flatMap(({ Replicas }) => Replicas)));
  const last = await followMoves(context, quiet, async () => {
    const node = await api.get<SwarmNode>(`/nodes/${begun.ID}`);
    const tasks = await tasksInSlots(
      context,
      leaving.map(({ task }) => task),
    );
    const stateOf = moveStates(tasks, hostOf);
    const isEmpty =
      node.Status.State === 'down' || tasks.every((task) => task.NodeID !== node.ID || hasEnded(task));
    const isStarting = tasks.some(isArriving) && context.now() < Date.parse(begun.DrainDeadline ?? '');
    return {
      node,
      tasks,
      states: leaving.map(({ name, task, note }) => [name, stateOf(task.ID) || note] as const),
      isOver:
        node.DrainDeadline === undefined && ((isEmpty && !isStarting) || node.Spec.Availability !== 'drain'),
    };
  });
  if (last === undefined) {
    return;
  }
  if (last.node.Spec.Availability !== 'drain') {
    throw new CliError(`the drain of ${ref} was cancelled`);
  }
  const stranded = (await homesOn(api, begun.ID)).filter(({ Replicas }) => Replicas.length > 0);
  // During an upgrade, tasks wait for data whose home is not stored yet.
  const waiting = new Set([
    ...stranded.flatMap(({ Replicas }) => Replicas),
    ...leavers(
      last.tasks.filter(({ WaitsForData }) => WaitsForData),
      services,
      new Set(),
    ).map(({ name }) => name),
  ]);
  if (waiting.size > 0) {
    const advice = new Set(stranded.length === 0 ? [waysText(undefined)] : stranded.map(waysText));
    throw new CliError(
      `${ref} is drained, but ${[...waiting].join(', ')} cannot run without the data there:\n${[...advice].map((line) => `  ${line}`).join('\n')}`,
    );
  }
  if (leaving.length > 0 && Date.parse(last.node.UpdatedAt ?? '') >= Date.parse(begun.DrainDeadline ?? '')) {
    throw new CliError(
      `${ref} is drained, but the deadline passed: the tasks that were left were stopped at once`,
    );
  }
  context.stdout.write(`${ref} is drained\n`);
}

interface Leaver {
  readonly name: string;
  readonly task: Task;
  /** Why it does not move. */
  readonly note: string;
}

function leavers(
  tasks: readonly Task[],
  services: readonly Service[],
  atHome: ReadonlySet<string>,
): readonly Leaver[] {
  const byId = new Map(services.map((service) => [service.ID, service]));
  return tasks
    .filter((task) => !hasEnded(task))
    .map((task) => {
      const service = byId.get(task.ServiceID);
      const name = `${service?.Spec.Name ?? task.ServiceID}${task.Slot === undefined ? '' : `.${task.Slot}`}`;
      const note = service === undefined ? '' : whyItStays(service);
      return { name, task, note: note || (atHome.has(name) ? 'stays with its data, stops last' : '') };
    })
    .sort((a, b) => naturalOrder(a.name, b.name));
}

function whyItStays({ Spec: spec, JobStatus: job, UpdateStatus: update }: Service): string {
  if (spec.Mode?.Global !== undefined) {
    return 'global, stops last';
  }
  if (job !== undefined || spec.TaskTemplate.RestartPolicy?.Condition === 'none') {
    return 'may run to its end';
  }
  return update?.State?.endsWith('paused') === true
    ? 'waits, because the update of its service is paused'
    : '';
}
