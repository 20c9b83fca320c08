// The hostname that a service gives a task is a DNS name too. Members of RabbitMQ, Elasticsearch or Kafka clusters find
// each other by it while they start.
import { isOneOff } from '../../../shared/api/one_off.ts';
import { containerSpecOf } from '../../../shared/model/task_spec.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { Task } from '../../../shared/model/task.ts';
import { expandText } from '../../../shared/task_template.ts';
import type { ReadView } from '../../store/api.ts';

/** One name or none. A container without a hostname uses its short id, which nodes know. */
export function hostnamesOf(view: ReadView, task: Task): readonly string[] {
  const { hostname = '' } = containerSpecOf(task);
  // A one-off command has its service's hostname, and must not get that service's clients.
  return hostname === '' || isOneOff(task)
    ? []
    : [expanded(view, task, hostname)].filter((name) => name !== '');
}

function expanded(view: ReadView, task: Task, hostname: string): string {
  const { description } = view.get('node', task.nodeId) ?? {};
  const node = {
    id: task.nodeId,
    hostname: description?.hostname ?? '',
    os: description?.platform.os ?? '',
    architecture: description?.platform.architecture ?? '',
  };
  try {
    return expandText(hostname, task, node, 'the hostname');
  } catch (error) {
    if (error instanceof SkeinError) {
      // A manager of a release before 1.0.0 stored a wrong template. The node rejects the task with the reason.
      return '';
    }
    throw error;
  }
}
