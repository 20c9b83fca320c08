// Finds out whose logs a client means. A name that the managers do not know may still be in the nodes' kept logs.
import { stackOf } from '../../../shared/access/reach/reach.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { ControlService } from '../../../shared/protocol/control.ts';
import type { LogSelector } from '../../../shared/protocol/logs.ts';
import type { LogQuery } from '../../../worker/kept_logs/node_search.ts';
import { requireStack } from '../access/refusals.ts';
import type { RequestContext } from '../request.ts';

/** The id of a task as logs show it, or its whole name. Fewer characters might be the name of a service. */
const TASK_ID = /(?:^|\.)([0-9a-z]{12,25})$/;

export interface Subject {
  readonly names: Pick<LogQuery, 'stack' | 'services' | 'task'>;
  /** The ids of the services that exist, by name. */
  readonly present: ReadonlyMap<string, Id>;
  /** What exists, and so may write more. */
  readonly selector: LogSelector;
  /** @returns what neither the managers know nor these services of the nodes explain */
  readonly unknown: (found: ReadonlySet<string>) => string | undefined;
}

type Control = Pick<ControlService, 'getService' | 'getTask' | 'listServices'>;

export async function stackSubject(
  control: Control,
  { stack, services }: Pick<LogQuery, 'stack' | 'services'>,
  context: RequestContext,
): Promise<Subject> {
  requireStack(context.caller, 'this log', stack);
  const filters = { label: [`${STACK_LABEL}=${stack}`] };
  const all = await control.listServices({ filters, status: false }, context);
  const present = all
    .map(({ service }) => service)
    .filter(({ spec }) => services.length === 0 || services.includes(spec.name));
  return {
    names: { stack, services, task: '' },
    present: new Map(present.map(({ id, spec }) => [spec.name, id])),
    selector: { serviceIds: present.map(({ id }) => id), taskIds: [], nodeIds: [] },
    unknown: (found) => {
      const name = services.find((one) => !found.has(one) && !present.some(({ spec }) => spec.name === one));
      if (name !== undefined) {
        return `service ${name}`;
      }
      return present.length + found.size === 0 ? `stack ${stack}` : undefined;
    },
  };
}

/** A service by name or id, else a task. */
export async function serviceSubject(
  control: Control,
  ref: string,
  context: RequestContext,
): Promise<Subject> {
  const service = await unlessMissing(control.getService({ ref, insertDefaults: false }, context));
  if (service !== undefined) {
    requireStack(context.caller, `service ${service.spec.name}`, stackOf(service.spec));
    return {
      names: { stack: '', services: [service.spec.name], task: '' },
      present: new Map([[service.spec.name, service.id]]),
      selector: { serviceIds: [service.id], taskIds: [], nodeIds: [] },
      unknown: () => undefined,
    };
  }
  const task = await unlessMissing(control.getTask({ ref }, context));
  if (task !== undefined) {
    requireStack(context.caller, `task ${task.name}`, stackOf(task));
  }
  return {
    names: { stack: '', services: [ref], task: task?.id ?? TASK_ID.exec(ref)?.[1] ?? '' },
    present: new Map(),
    selector: { serviceIds: [], taskIds: task === undefined ? [] : [task.id], nodeIds: [] },
    unknown: (found) => (task === undefined && found.size === 0 ? `task or service ${ref}` : undefined),
  };
}

export function unlessMissing<T>(answer: Promise<T>): Promise<T | undefined> {
  return answer.catch((error: unknown) =>
    error instanceof SkeinError && error.kind === 'not-found' ? undefined : Promise.reject(error),
  );
}
