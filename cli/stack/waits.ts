// The waits that the commands on stacks share: for their turn, and for the end of tasks.
import type { StackJson } from '../../shared/api/stacks.ts';
import type { Task } from '../client/types.ts';
import type { Context } from '../context.ts';
import { CliError, EXIT_INTERRUPTED } from '../errors.ts';
import type { ClusterState } from './model.ts';
import { ofStack, stackPath, unlessOlder } from './read_cluster.ts';
import { readReleases } from './releases.ts';

const POLL_MS = { turn: 250, tasks: 100 };
/** The command of 1.1.0 writes its record every three seconds. After so long, that command is gone. */
const SILENCE_MS = 10_000;
/** For a task's end, beyond its grace period. */
const END_SLACK_MS = 120_000;
const ENDED = ['complete', 'shutdown', 'failed', 'rejected', 'orphaned'];

/**
 * Waits until no other command changes the stack. A rollout that nobody follows gives way meanwhile.
 * @param place the query of a command that also waits for those that came before it
 */
export async function awaitTurn(
  context: Context,
  stack: string,
  limitMs: number,
  place = () => ({}),
): Promise<void> {
  const { api, now, stderr } = context;
  const deadline = now() + limitMs + SILENCE_MS;
  const askOlder = olderManagers(context, stack);
  for (let isFirst = true; now() < deadline; isFirst = false) {
    const { Busy, Behind, Release } =
      (await api
        .get<StackJson>(stackPath(stack), { query: { ...place(), awaited: true } })
        .catch(unlessOlder)) ?? (await askOlder());
    if (!Busy && !Behind) {
      return;
    }
    if (isFirst) {
      const work = Release?.State === 'deploying' ? `has begun release ${Release.Release} of` : 'removes';
      stderr.write(`Waiting for another command, which ${Busy ? work : 'came first to deploy'} ${stack}.\n`);
    }
    await rest(context, POLL_MS.turn);
  }
  throw new CliError(`another command still changes ${stack}: try again when it has ended`);
}

/** Managers of 1.1.0 know no stacks. Only the config of the newest release shows that a command is at work. */
function olderManagers(
  { api, now }: Context,
  stack: string,
): () => Promise<Pick<StackJson, 'Busy' | 'Behind' | 'Release'>> {
  let seen = { version: -1, at: 0 };
  return async () => {
    const [newest] = await readReleases(api, stack);
    if (newest?.State !== 'deploying') {
      return { Busy: false };
    }
    if (seen.version !== newest.config.Version.Index) {
      seen = { version: newest.config.Version.Index, at: now() };
    }
    return { Busy: now() - seen.at < SILENCE_MS, Release: newest };
  };
}

/** It does not wait for a node that is down, which stops its tasks when it is back. */
export async function awaitTaskEnds(
  context: Context,
  stack: string,
  isMeant: (task: Task) => boolean,
): Promise<void> {
  const { api, now } = context;
  const begunAt = now();
  for (;;) {
    const nodes = await api.get<ClusterState['nodes']>('/nodes');
    const up = new Set(nodes.filter(({ Status }) => Status.State !== 'down').map(({ ID }) => ID));
    const tasks = await api.get<readonly Task[]>('/tasks', ofStack(stack));
    const left = tasks.filter(
      (task) => isMeant(task) && up.has(task.NodeID ?? '') && !ENDED.includes(task.Status.State),
    );
    if (left.length === 0) {
      return;
    }
    if (
      left.every(
        ({ Spec }) => now() - begunAt > (Spec.ContainerSpec.StopGracePeriod ?? 0) / 1e6 + END_SLACK_MS,
      )
    ) {
      throw new CliError(
        `tasks of ${stack} do not end: see \`skein stack ps ${stack}\`, and run the command again`,
      );
    }
    await rest(context, POLL_MS.tasks + Math.min(tasks.length, 2_000));
  }
}

/** @throws CliError after Ctrl-C */
export async function rest(context: Context, ms: number): Promise<void> {
  await context.sleep(ms, context.interrupt.signal());
  checkInterrupt(context);
}

export function checkInterrupt({ interrupt }: Context): void {
  if (interrupt.signal().aborted) {
    throw new CliError(
      'interrupted: the cluster goes on with what it has got. Run the command again to finish',
      {
        exitCode: EXIT_INTERRUPTED,
      },
    );
  }
}
