// The one rule for what is wrong with a service or a node. The web page, `top` and the doctor each bring their objects into
// the plain shapes here. Pure, and it runs in browsers too.
import { counted } from '../formats/amount_text.ts';

/** Begins the warning of `info` about a node's network. */
export const NETWORK_WARNING = 'WARNING: network: ';
/** A replica in a crash loop runs in between. It counts as sound when its last end is this old, ms. */
export const RECENT_MS = 60_000;
/** Two ends of a replica within this time are a loop, ms. */
const LOOP_MS = 600_000;
const ENDED = new Set(['complete', 'shutdown', 'failed', 'rejected', 'remove', 'orphaned']);

export interface JudgedService {
  readonly isJob: boolean;
  /** By a person, with `stack stop`. */
  readonly isStopped?: boolean;
  readonly wanted: number;
  /** Its restart condition lets a replica end with 0 for good. */
  readonly mayEnd: boolean;
  readonly update: { readonly state: string; readonly message: string } | undefined;
}

export interface JudgedTask {
  /** Equal for the tasks of one replica. */
  readonly place: string;
  readonly state: string;
  readonly desiredState: string;
  /** When it reached its state, epoch ms. */
  readonly at: number;
  readonly error: string;
  /** It waits only for the end of the task that it replaces. */
  readonly isBlocked: boolean;
  /** Its error names the node with its data. On a node that is down, its state is still `running`. */
  readonly waitsForData?: boolean;
}

export interface ServiceFault {
  readonly kind:
    | 'update stopped'
    | 'rollback stopped'
    | 'waiting for data'
    | 'waiting'
    | 'unhealthy'
    | 'failing'
    | 'incomplete';
  /** The replicas that have it. 0 for a fault of the whole service. */
  readonly count: number;
  readonly reason: string;
}

/** A drained node is usually down on purpose, but a manager is missed even then. */
export function isNodeFaulty(node: {
  readonly state: string;
  readonly availability: string;
  readonly isUnreachable: boolean;
}): boolean {
  return node.isUnreachable || (node.state !== 'ready' && node.availability !== 'drain');
}

/**
 * The most telling fault comes first. A replica that merely starts is no fault.
 * @param tasks all of the service, with those that have ended
 */
export function serviceFaults(
  service: JudgedService,
  tasks: readonly JudgedTask[],
  now: number,
): readonly ServiceFault[] {
  if (service.isStopped) {
    return [];
  }
  const current = tasks.filter(isCurrent);
  const hindered = current.filter(
    ({ error, isBlocked, waitsForData }) => error !== '' && !isBlocked && !waitsForData,
  );
  const failing = faultOf('failing', badEnds(service, tasks, now));
  return [
    ...faultOf(
      'waiting for data',
      current.filter(({ waitsForData }) => waitsForData),
    ),
    ...stoppedUpdate(service),
    ...faultOf(
      'waiting',
      hindered.filter(({ state }) => state !== 'running'),
    ),
    ...faultOf(
      'unhealthy',
      hindered.filter(({ state }) => state === 'running'),
    ),
    ...(failing.length > 0 ? failing : shortage(service, current.length)),
  ];
}

function isCurrent({ state, desiredState }: JudgedTask): boolean {
  return !ENDED.has(state) && desiredState !== 'shutdown' && desiredState !== 'remove';
}

function faultOf(kind: ServiceFault['kind'], tasks: readonly JudgedTask[]): readonly ServiceFault[] {
  return tasks.slice(0, 1).map(({ state, error }) => ({
    kind,
    count: tasks.length,
    reason:
      error || (state === 'complete' ? 'the program ends with 0, but should keep running' : 'a task failed'),
  }));
}

function stoppedUpdate({ update }: JudgedService): readonly ServiceFault[] {
  return update?.state.endsWith('paused')
    ? [
        {
          kind: update.state === 'paused' ? 'update stopped' : 'rollback stopped',
          count: 0,
          reason: update.message,
        },
      ]
    : [];
}

/** The last task of each replica that ended unasked, and does not run again or keeps ending. Newest first. */
function badEnds(
  { isJob, mayEnd, wanted }: JudgedService,
  tasks: readonly JudgedTask[],
  now: number,
): readonly JudgedTask[] {
  const isBad = ({ state }: JudgedTask) =>
    state === 'failed' || state === 'rejected' || (state === 'complete' && !isJob && !mayEnd);
  const running = new Set(
    tasks.filter((task) => isCurrent(task) && task.state === 'running').map(({ place }) => place),
  );
  const ends = tasks
    .filter(({ state, desiredState }) => ENDED.has(state) && desiredState !== 'remove')
    .sort((a, b) => b.at - a.at);
  if (isJob) {
    return ends
      .filter(({ place }) => !running.has(place))
      .slice(0, 1)
      .filter(isBad);
  }
  const histories = new Map<string, { readonly last: JudgedTask; readonly before?: JudgedTask }>();
  for (const task of ends) {
    const known = histories.get(task.place);
    histories.set(task.place, known === undefined ? { last: task } : { before: task, ...known });
  }
  return [...histories.values()].flatMap(({ last, before }) => {
    const loops = before !== undefined && isBad(before) && last.at - before.at < LOOP_MS;
    const matters = running.has(last.place) ? loops && now - last.at < RECENT_MS : running.size < wanted;
    return matters && isBad(last) ? [last] : [];
  });
}

/** An update leaves replicas without a task for a moment. */
function shortage(
  { isJob, mayEnd, wanted, update }: JudgedService,
  current: number,
): readonly ServiceFault[] {
  const isSettled = update === undefined || update.state.endsWith('completed');
  const count = wanted - current;
  return count > 0 && isSettled && !isJob && !mayEnd
    ? [
        {
          kind: 'incomplete',
          count,
          reason: `${counted(count, 'replica')} ended and did not start again yet`,
        },
      ]
    : [];
}
