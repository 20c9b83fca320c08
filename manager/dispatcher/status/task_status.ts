// Decides which reports of an agent are accepted: those about its own tasks that move a state forward. Long texts are cut.
// Pure.
import type { Id } from '../../../shared/model/meta.ts';
import { same } from '../../../shared/model/same.ts';
import {
  isTerminal,
  isUnhealthy,
  type Task,
  type TaskStatus,
  taskStateRank,
} from '../../../shared/model/task.ts';
import { WAITS_FOR_DATA } from '../../../shared/model/volumes/volume.ts';
import type { StatusUpdate } from '../../../shared/protocol/dispatcher.ts';
import { beginningOf } from '../../../shared/text.ts';

/** Longest message or error of a task, in characters. Thousands of them still fit into memory. */
const MAX_STATUS_TEXT = 4 * 1024;
/** Host ports of one task. */
const MAX_STATUS_PORTS = 1_024;
/** Characters of an id, an error code or a port's name. A container's id has 64. */
const MAX_NAME = 64;
const MAX_PORT = 65_535;
const FIRST_AGENT_RANK = taskStateRank('accepted');
const LAST_AGENT_RANK = taskStateRank('rejected');

/** Cuts a report to a size that can wait in memory. */
export function bearable({ taskId, status }: StatusUpdate): StatusUpdate {
  const { container, errorCode, ports } = status;
  return {
    taskId: beginningOf(taskId, MAX_NAME),
    status: {
      ...((status.exposedPort ?? 0) > MAX_PORT ? withoutExposedPort(status) : status),
      message: beginningOf(status.message, MAX_STATUS_TEXT),
      error: beginningOf(status.error, MAX_STATUS_TEXT),
      ...(errorCode !== undefined && { errorCode: beginningOf(errorCode, MAX_NAME) }),
      ports: ports
        .slice(0, MAX_STATUS_PORTS)
        .map((port) => ({ ...port, name: beginningOf(port.name, MAX_NAME) })),
      ...(container !== undefined && {
        container: { ...container, containerId: beginningOf(container.containerId, MAX_NAME) },
      }),
    },
  };
}

export function withoutExposedPort({ exposedPort: _, ...status }: TaskStatus): TaskStatus {
  return status;
}

/** The status to store; undefined when the report changes nothing, or the node may not make it. */
export function acceptStatus(task: Task | undefined, nodeId: Id, report: TaskStatus): TaskStatus | undefined {
  const rank = taskStateRank(report.state);
  if (task === undefined || task.nodeId !== nodeId || rank < FIRST_AGENT_RANK || rank > LAST_AGENT_RANK) {
    return undefined;
  }
  const stored = task.status;
  // A node that has rebooted prepares a ready task again. Its wait for data must show, although states never go back.
  const isOfWait = [stored, report].some(({ errorCode }) => errorCode === WAITS_FOR_DATA);
  if (stored.state === 'ready' && report.state === 'preparing' && isOfWait) {
    return { ...report, state: 'ready' };
  }
  // A task ends once. Another end state later is an error of the agent.
  if (stored.state !== report.state && (isTerminal(stored.state) || rank < taskStateRank(stored.state))) {
    return undefined;
  }
  // An unhealthy task is being stopped. It must not become healthy again, or its endpoint would come and go.
  if (isUnhealthy(stored) && report.state === stored.state) {
    return undefined;
  }
  return report.state === stored.state && same(report, stored) ? undefined : report;
}
