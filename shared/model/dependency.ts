// The services that a service's tasks wait for before they get a node. They stand in a label, as `db:healthy,migrate:completed`.
import { isDirty } from './dirty_task.ts';
import { isJob } from './job.ts';
import type { Service, ServiceSpec } from './service.ts';
import { isServing, isTerminal, type Task } from './task.ts';

export const DEPENDS_ON_LABEL = 'skein.depends-on';
/** Each is looked up for every placement of the service's tasks. */
export const MAX_DEPENDENCIES = 128;
export const STACK_LABEL = 'com.docker.stack.namespace';
const CONDITIONS = ['started', 'healthy', 'completed'] as const;

export interface Dependency {
  /** The first of these services that exists is meant. A service of the same stack comes first. */
  readonly names: readonly string[];
  readonly condition: (typeof CONDITIONS)[number];
}

/** Undefined when the label is malformed. */
export function dependenciesOf({ labels }: ServiceSpec): readonly Dependency[] | undefined {
  const entries = labels[DEPENDS_ON_LABEL]?.split(',', MAX_DEPENDENCIES + 1) ?? [];
  const stack = labels[STACK_LABEL];
  const found = entries.flatMap((entry) => {
    const [, name, word = 'healthy'] = /^([\w-]{1,63})(?::(\w+))?$/.exec(entry.trim()) ?? [];
    const condition = CONDITIONS.find((one) => one === word);
    return name === undefined || condition === undefined
      ? []
      : [{ names: stack === undefined ? [name] : [`${stack}_${name}`, name], condition }];
  });
  return found.length === entries.length && found.length <= MAX_DEPENDENCIES ? found : undefined;
}

/** The service with the spec that new tasks get. */
export function asReleased(service: Service): Service {
  const { hold } = service;
  return hold === undefined ? service : { ...service, spec: hold.spec, specVersion: hold.specVersion };
}

/** One task is enough to be started or healthy. To be completed, all must be. */
export function isMet(
  { condition }: Dependency,
  service: Service,
  tasks: readonly Task[],
  isLost: (task: Task) => boolean,
): boolean {
  const hasWanted = (test: (task: Task) => boolean) =>
    tasks.some((task) => task.desiredState === 'running' && test(task) && !isLost(task));
  switch (condition) {
    case 'started':
      return (
        hasWanted(({ status }) => status.state === 'starting' || status.state === 'running') ||
        isCompleted(service, tasks)
      );
    case 'healthy':
      return hasWanted(isServing);
    case 'completed':
      return isCompleted(service, tasks);
  }
}

function isCompleted(service: Service, tasks: readonly Task[]): boolean {
  if (isJob(service.spec.mode)) {
    return service.runs?.[0]?.state === 'complete';
  }
  const current = tasks.filter(
    (task) => task.desiredState !== 'remove' && !isDirty(service, task, () => undefined),
  );
  const done = new Set(
    current.filter(({ status }) => status.state === 'complete').map(({ slot, nodeId }) => slot || nodeId),
  );
  return (
    done.size > 0 &&
    current.every(({ slot, nodeId, status }) => isTerminal(status.state) && done.has(slot || nodeId))
  );
}
