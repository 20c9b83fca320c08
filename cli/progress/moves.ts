// Follows replicas that move, and prints a line whenever one has come a step further. The managers do the work, so the wait
// outlasts an election, and Ctrl-C ends only the wait.
import { ApiError } from '../client/client.ts';
import { PollPace } from '../client/poll_pace.ts';
import type { SwarmNode, Task } from '../client/types.ts';
import type { Context } from '../context.ts';

const PACE = { leastMs: 300, mostMs: 5_000, restPerPoll: 2 };
/** The filter is part of the URL, and the daemon limits its length. */
const SLOTS_PER_REQUEST = 100;
/** How long the managers may fail to answer, ms. */
const PATIENCE_MS = 30_000;
const ENDED = ['complete', 'shutdown', 'failed', 'rejected', 'remove', 'orphaned'];

export interface Look {
  /** What to say of each replica, by its name. */
  readonly states: readonly (readonly [name: string, state: string])[];
  readonly isOver: boolean;
}

export type HostOf = (nodeId: string | undefined) => string;

export async function hostNames({ api }: Context): Promise<HostOf> {
  const nodes = await api.get<readonly SwarmNode[]>('/nodes');
  const names = new Map(nodes.map((node) => [node.ID, node.Description?.Hostname]));
  return (id = '') => names.get(id) ?? id;
}

export function hasEnded(task: Task): boolean {
  return ENDED.includes(task.Status.State);
}

/** The tasks in these slots. A leader of a release before 1.0.0 has no such filter, and answers with more. */
export async function tasksInSlots(
  { api }: Context,
  slots: readonly Pick<Task, 'ServiceID' | 'Slot' | 'NodeID'>[],
): Promise<readonly Task[]> {
  const list = (filters: Record<string, readonly string[]>) =>
    api.get<readonly Task[]>('/tasks', { filters });
  const keys = [...new Set(slots.map(({ ServiceID, Slot, NodeID }) => `${ServiceID}.${Slot ?? NodeID}`))];
  const parts: (readonly Task[])[] = [];
  try {
    for (let from = 0; from < keys.length; from += SLOTS_PER_REQUEST) {
      parts.push(await list({ slot: keys.slice(from, from + SLOTS_PER_REQUEST) }));
    }
    return parts.flat();
  } catch (error) {
    if (!(error instanceof ApiError && error.status === 400)) {
      throw error;
    }
    // The `service` filter refuses a service that was removed meanwhile.
    return list({ service: [...new Set(slots.map(({ ServiceID }) => ServiceID))] }).catch(() => list({}));
  }
}

/** True for the new task of a move while it starts. With stop-first that lasts longer than the old task. */
export function isArriving(task: Task): boolean {
  const { Replaces, DesiredState, Status } = task;
  const isWanted = DesiredState === 'ready' || DesiredState === 'running';
  return Replaces !== undefined && isWanted && Status.State !== 'running' && !Status.Err && !hasEnded(task);
}

/** How far the task has come on its way off its node; empty while it waits for its turn. */
export function moveStates(tasks: readonly Task[], hostOf: HostOf): (taskId: string) => string {
  const byId = new Map(tasks.map((task) => [task.ID, task]));
  const successors = new Map(
    tasks.filter((task) => task.DesiredState !== 'remove').map((task) => [task.Replaces, task]),
  );
  return (taskId) => {
    const [old, next] = [byId.get(taskId), successors.get(taskId)];
    if (next === undefined) {
      return old === undefined || hasEnded(old) ? 'stopped' : '';
    }
    if (next.Status.Err) {
      return `the new task ${hasEnded(next) ? 'failed' : 'waits'}: ${next.Status.Err}`;
    }
    const isDone = old?.DesiredState !== 'running' && next.Status.State === 'running';
    return next.NodeID === undefined || hasEnded(next)
      ? ''
      : `${isDone ? 'moved' : 'moving'} to ${hostOf(next.NodeID)}`;
  };
}

/** @returns the last look; undefined after Ctrl-C */
export async function followMoves<L extends Look>(
  context: Context,
  quiet: boolean,
  look: () => Promise<L>,
  afterInterrupt = 'Use --cancel to end it.',
): Promise<L | undefined> {
  const signal = context.interrupt.signal();
  const said = new Map<string, string>();
  let answeredAt = context.now();
  const pace = new PollPace(PACE);
  while (!signal.aborted) {
    const start = context.now();
    const seen = await look().catch((error: unknown) => {
      if (!(error instanceof ApiError && error.status >= 500) || context.now() - answeredAt > PATIENCE_MS) {
        throw error;
      }
      return undefined;
    });
    answeredAt = seen === undefined ? answeredAt : context.now();
    for (const [name, state] of seen?.states ?? []) {
      if (!quiet && state !== '' && said.get(name) !== state) {
        said.set(name, state);
        context.stdout.write(`${`${name}: ${state}`.replace(/\p{Cc}+/gu, ' ')}\n`);
      }
    }
    if (seen?.isOver === true) {
      return seen;
    }
    pace.note(context.now() - start);
    await context.sleep(pace.restMs, signal);
  }
  context.stderr.write(`Operation continuing in background. ${afterInterrupt}\n`);
  return undefined;
}
