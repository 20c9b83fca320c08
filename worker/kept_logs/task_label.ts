// What a node notes about a task whose log it keeps. The managers have forgotten the task by then. Pure.
import { isOneOff } from '../../shared/api/one_off.ts';
import { SkeinError } from '../../shared/errors.ts';
import { Fields } from '../../shared/json_fields.ts';
import { STACK_LABEL } from '../../shared/model/dependency.ts';
import type { ContainerTask } from '../../shared/model/task.ts';
import type { LoggedService } from '../proxy/api.ts';

const FORMAT = 1;
/** A task that ends by itself within this time has crashed. One that ran longer has done useful work. */
const SHORT_LIFE_MS = 10 * 60_000;

export interface TaskLabel {
  readonly serviceId: string;
  readonly serviceName: string;
  /** Empty outside a stack. */
  readonly stack: string;
  readonly slot: number;
  readonly tty: boolean;
  readonly details: string;
  /** The version of the service's spec. */
  readonly release: number;
  readonly isOneOff: boolean;
  readonly hasCrashed: boolean;
  /** The container has handed over its last file. What may be left in its folder does not count. */
  readonly isComplete: boolean;
  /** The log is of no task. It has the requests that this node's proxy took for the service. */
  readonly isRequests?: true;
}

export function labelOf(task: ContainerTask, details = ''): TaskLabel {
  const { state, timestamp } = task.status;
  const isUnwantedEnd = state === 'failed' || (state === 'complete' && task.jobIteration === undefined);
  return {
    serviceId: task.serviceId,
    serviceName: task.serviceName,
    stack: task.labels[STACK_LABEL] ?? '',
    slot: task.slot,
    tty: task.spec.container.tty === true,
    details,
    release: task.specVersion,
    isOneOff: isOneOff(task),
    hasCrashed: isUnwantedEnd && timestamp - task.meta.createdAt < SHORT_LIFE_MS,
    isComplete: false,
  };
}

export function requestsLabel({ serviceId, serviceName, stack = '' }: LoggedService): TaskLabel {
  return {
    serviceId,
    serviceName,
    stack,
    slot: 0,
    tty: false,
    details: '',
    release: 0,
    isOneOff: false,
    hasCrashed: false,
    isComplete: false,
    isRequests: true,
  };
}

export function labelText(label: TaskLabel): string {
  return `${JSON.stringify({ format: FORMAT, ...label })}\n`;
}

/** Undefined if the text is damaged, or of another format. */
export function parseLabel(text: string): TaskLabel | undefined {
  try {
    const json = new Fields(JSON.parse(text), 'label');
    const label: TaskLabel = {
      serviceId: json.string('serviceId'),
      serviceName: json.string('serviceName'),
      stack: json.string('stack'),
      slot: json.unsigned('slot'),
      tty: json.boolean('tty'),
      details: json.string('details'),
      release: json.unsigned('release'),
      isOneOff: json.boolean('isOneOff'),
      hasCrashed: json.boolean('hasCrashed'),
      isComplete: json.boolean('isComplete'),
      ...(json.boolean('isRequests') && { isRequests: true }),
    };
    return json.number('format') === FORMAT ? label : undefined;
  } catch (error) {
    if (error instanceof SyntaxError || error instanceof SkeinError) {
      return undefined;
    }
    throw error;
  }
}
