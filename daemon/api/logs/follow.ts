// The new lines after a search. They come by a subscription at the leader, which outlasts a node's restart and finds new
// tasks. Each node has said by its own clock where its search ended, so no line is lost or doubled in between.
import { type LoggedTask, type LogRecord, recordsOf } from '../../../shared/api/log_search.ts';
import { ChildAbort } from '../../../shared/async/child_abort.ts';
import type { Clock } from '../../../shared/clock.ts';
import { linePattern } from '../../../shared/logging/line_pattern.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { containerSpecOf } from '../../../shared/model/task_spec.ts';
import type { LogMessage, LogSelector } from '../../../shared/protocol/logs.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import type { LogQuery } from '../../../worker/kept_logs/node_search.ts';
import { matchingLine } from '../../../worker/kept_logs/task_lines.ts';
import { formatTime } from '../../../worker/runtime/logs/cri_log.ts';
import { isInRange } from '../../../worker/runtime/logs/log_reader.ts';
import type { NodeBackend } from '../backend.ts';
import { askedNode, type ClusterSearch } from './cluster_search.ts';
import { unlessMissing } from './subject.ts';

/** The last lines before `until` arrive within this time. */
const LATE_LINES_MS = 1_000;
/** Timers take no more than 24 days. */
const LONGEST_TIMER_MS = 2 ** 31 - 1;
/** Names of tasks that are remembered. Then they are looked up again. */
const MAX_NAMED_TASKS = 10_000;

export interface FollowDependencies {
  readonly clock: Clock;
  readonly node: Pick<NodeBackend, 'logs' | 'control'>;
}

export interface Followed {
  readonly query: LogQuery;
  readonly selector: LogSelector;
  readonly search: Pick<ClusterSearch, 'heads' | 'openLines' | 'missing'>;
}

export async function* followLogs(
  { clock, node }: FollowDependencies,
  { query, selector, search }: Followed,
  context: CallContext,
): AsyncGenerator<LogRecord, void, undefined> {
  const { heads, openLines, missing } = search;
  const ends = [...heads.values()].map(({ FollowAfter }) => FollowAfter);
  const earliest = Math.min(clock.now(), ...ends, ...openLines.map(({ Time }) => Date.parse(Time)));
  const { until } = query;
  const options = {
    follow: true,
    stdout: true,
    stderr: true,
    tail: -1,
    since: Math.max(query.since, earliest),
    until,
  };
  const open = new Set(openLines.map(({ Task, Time, Stream }) => `${Task.ID} ${Stream} ${Time}`));
  const isNew = (message: LogMessage) => {
    const head = heads.get(message.nodeId);
    const wasSearched = head !== undefined && isInRange(message, { since: 0, until: head.FollowAfter });
    return !wasSearched || open.has(`${message.taskId} ${message.stream} ${formatTime(message)}`);
  };
  const pattern = linePattern(query.pattern);
  const tasks = new Map<Id, LoggedTask>();
  const over = new ChildAbort(context.signal);
  const leftMs = Math.min(Math.max(until - clock.now(), 0) + LATE_LINES_MS, LONGEST_TIMER_MS);
  const timer = until === 0 ? undefined : clock.after(leftMs, () => over.abort());
  try {
    for await (const message of node
      .logs()
      .subscribe({ selector, options }, { ...context, signal: over.signal })) {
      if (message.isWarning === true) {
        yield* missing.delete(message.nodeId)
          ? []
          : [{ Warning: Buffer.from(message.data).toString().trimEnd() }];
      } else if (isNew(message)) {
        if (tasks.size >= MAX_NAMED_TASKS) {
          tasks.clear();
        }
        const task = tasks.get(message.taskId) ?? (await taskOf(node, message, context));
        tasks.set(task.ID, task);
        const line = matchingLine(message, task, pattern);
        yield* recordsOf(line === undefined ? [] : [line]);
      }
    }
  } catch (error) {
    if (!over.signal.aborted) {
      throw error;
    }
  } finally {
    timer?.cancel();
    over.abort();
  }
}

/** Ids stand for the names of a task or node that was removed just now. */
async function taskOf(
  node: FollowDependencies['node'],
  { taskId, serviceId, nodeId, details = '' }: LogMessage,
  context: CallContext,
): Promise<LoggedTask> {
  const [task, host] = await Promise.all([
    unlessMissing(node.control().getTask({ ref: taskId }, context)),
    unlessMissing(node.control().getNode({ ref: nodeId }, context)),
  ]);
  return {
    ID: taskId,
    ServiceID: serviceId,
    ServiceName: task?.serviceName ?? serviceId,
    Slot: task?.slot ?? 0,
    NodeID: nodeId,
    NodeName: host === undefined ? nodeId : askedNode(host).name,
    Tty: task !== undefined && containerSpecOf(task).tty === true,
    Details: details,
  };
}
