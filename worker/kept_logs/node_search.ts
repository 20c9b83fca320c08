// Searches the logs that this node has of some services: those of its containers, and the kept ones. The lines of all tasks
// come in order of time. Knows nothing of other nodes.
import { matchesStack } from '../../shared/api/access.ts';
import { type FoundLine, type LoggedTask, type LogRecord, recordsOf } from '../../shared/api/log_search.ts';
import type { Clock } from '../../shared/clock.ts';
import { linePattern } from '../../shared/logging/line_pattern.ts';
import { mergeByTime, type TimedSource } from '../../shared/logging/merge_by_time.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { ContainerTask } from '../../shared/model/task.ts';
import { formatTime } from '../runtime/logs/cri_log.ts';
import { TAIL_MAX_LINES } from '../runtime/logs/log_reader.ts';
import type { ContainerRuntime } from '../runtime/runtime.ts';
import type { KeptLogs } from './kept_logs.ts';
import type { KeptFile } from './task_folder.ts';
import { labelOf, type TaskLabel } from './task_label.ts';
import { type LineSearch, lastLines, overlaps, taskLines } from './task_lines.ts';

/** A search that finds nothing sends an empty record so often, because the manager gives up a silent node. */
export const SIGN_OF_LIFE_MS = 2_000;
/** conmon has written a line to its file this long after it took the line's time. */
const WRITE_DELAY_MS = 100;

export interface LogQuery {
  /** With a stack, only its tasks count: all of them, or those of `services`. */
  readonly stack: string;
  /** Patterns of the stacks whose logs the client may read. Absent: it may read all logs. */
  readonly within?: readonly string[] | undefined;
  /** Names or ids. */
  readonly services: readonly string[];
  /** The beginning of a task's id. Empty: no task by itself. */
  readonly task: string;
  /** Epoch ms, 0 for no bound. */
  readonly since: number;
  readonly until: number;
  readonly pattern: string;
  /** Lines from the end, -1 for all. It counts for each container, and for the removed tasks of a replica together. */
  readonly tail: number;
  /** The answer ends at `SearchHead.FollowAfter`. The manager gets later lines by a subscription. */
  readonly follow: boolean;
  /** The access logs of the services, in place of what their tasks wrote. */
  readonly requests?: boolean;
}

/** The first record of a node's answer. */
export interface SearchHead {
  /** The services of which the query names a task here, whatever its lines are. */
  readonly Services: readonly string[];
  /** Epoch ms by this node's clock. */
  readonly FollowAfter: number;
}

export interface NodeSearchDependencies {
  readonly clock: Clock;
  readonly kept: Pick<KeptLogs, 'list' | 'open'>;
  readonly runtime: Pick<ContainerRuntime, 'get' | 'logFiles'>;
  readonly tasks: () => readonly ContainerTask[];
}

export interface Candidate {
  readonly task: LoggedTask;
  /** Undefined while the task has a container. */
  readonly keptFiles: readonly KeptFile[] | undefined;
}

export async function* searchNode(
  dependencies: NodeSearchDependencies,
  query: LogQuery,
  signal: AbortSignal,
): AsyncGenerator<SearchHead | LogRecord, void, undefined> {
  const { clock, kept, runtime } = dependencies;
  const followAfter = clock.now() - WRITE_DELAY_MS;
  const candidates = await candidatesOf(dependencies, query);
  yield { Services: [...new Set(candidates.map(({ task }) => task.ServiceName))], FollowAfter: followAfter };
  const search: Omit<LineSearch, 'onDamage'> = {
    clock,
    kept,
    signal,
    openContainerLog: async (id) => (await runtime.logFiles(id)?.open()) ?? [],
    since: query.since,
    until: query.follow ? Math.min(query.until || followAfter, followAfter) : query.until,
    pattern: linePattern(query.pattern),
    isFollowed: (id) => query.follow && runtime.get(id)?.phase === 'running',
  };
  yield* foundRecords(search, candidates, query.tail);
}

/** The wanted lines of all candidates in order of time, and then a warning for each damaged log. */
export async function* foundRecords(
  wanted: Omit<LineSearch, 'onDamage'>,
  candidates: readonly Candidate[],
  tail: number,
): AsyncGenerator<LogRecord, void, undefined> {
  const { clock } = wanted;
  const damaged = new Set<LoggedTask>();
  const search: LineSearch = { ...wanted, onDamage: (task) => damaged.add(task) };
  let sentAt = clock.monotonic();
  for await (const lines of mergeByTime(sourcesOf(search, candidates, tail))) {
    if (lines.length > 0 || clock.monotonic() - sentAt >= SIGN_OF_LIFE_MS) {
      yield* lines.length > 0 ? recordsOf(lines) : [{}];
      sentAt = clock.monotonic();
    }
  }
  for (const { ServiceName, ID } of damaged) {
    yield { Warning: `a log file of task ${ID} of ${ServiceName} is damaged` };
  }
}

async function candidatesOf(
  { kept, runtime, tasks }: NodeSearchDependencies,
  query: LogQuery,
): Promise<readonly Candidate[]> {
  const candidates = new Map<Id, Candidate>();
  for (const [id, { label, files }] of await kept.list()) {
    if (label !== undefined && !label.isRequests && isNamed(id, label, query)) {
      candidates.set(id, { task: loggedTask(id, label), keptFiles: files });
    }
  }
  for (const task of tasks()) {
    const container = runtime.get(task.id);
    const label = container && labelOf(task, container.logDetails);
    if (label !== undefined && isNamed(task.id, label, query)) {
      candidates.set(task.id, { task: loggedTask(task.id, label), keptFiles: undefined });
    }
  }
  return [...candidates.values()];
}

export function isNamed(id: Id, label: TaskLabel, { stack, within, services, task }: LogQuery): boolean {
  if (within?.some((pattern) => matchesStack(pattern, label.stack)) === false) {
    return false;
  }
  const isOfService = services.includes(label.serviceName) || services.includes(label.serviceId);
  return stack === ''
    ? isOfService || (task !== '' && id.startsWith(task))
    : label.stack === stack && (isOfService || services.length === 0);
}

export function loggedTask(id: Id, { serviceId, serviceName, slot, tty, details }: TaskLabel): LoggedTask {
  return {
    ID: id,
    ServiceID: serviceId,
    ServiceName: serviceName,
    Slot: slot,
    NodeID: '',
    NodeName: '',
    Tty: tty,
    Details: details,
  };
}

function sourcesOf(
  search: LineSearch,
  candidates: readonly Candidate[],
  tail: number,
): readonly TimedSource<FoundLine>[] {
  const inRange = candidates.filter(
    ({ keptFiles }) => keptFiles?.some((file) => overlaps(file, search)) ?? true,
  );
  if (tail < 0) {
    return inRange.map(({ task, keptFiles = [] }) => ({
      from: formatTime({ timestamp: keptFiles[0]?.firstAt ?? 0, nanos: 0 }),
      open: () => taskLines(search, task),
    }));
  }
  const lastAt = ({ keptFiles }: Candidate) => keptFiles?.at(-1)?.lastAt ?? 0;
  const groups = new Map<string, LoggedTask[]>();
  for (const { task, keptFiles } of inRange.toSorted((a, b) => lastAt(b) - lastAt(a))) {
    const key = keptFiles === undefined ? task.ID : `${task.ServiceName}.${task.Slot}`;
    groups.getOrInsert(key, []).push(task);
  }
  const count = Math.min(tail, TAIL_MAX_LINES);
  return [...groups.values()].map((tasks) => ({ from: '', open: () => tailOf(search, tasks, count) }));
}

/** @param tasks the newest first */
async function* tailOf(
  search: LineSearch,
  tasks: readonly LoggedTask[],
  count: number,
): AsyncGenerator<readonly FoundLine[], void, undefined> {
  const tails: (readonly FoundLine[])[] = [];
  let left = count;
  for (const task of tasks) {
    if (left > 0) {
      const lines = yield* lastLines(search, task, left);
      tails.push(lines);
      left -= lines.length;
    }
  }
  yield* tails.reverse();
}
