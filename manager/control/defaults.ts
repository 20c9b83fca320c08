// Fills in the defaults of a service's omitted fields when a request asks for it (`insertDefaults`). The values are Docker's.
import { DEFAULT_STOP_GRACE_MS } from '../../shared/model/container.ts';
import { isJob } from '../../shared/model/job.ts';
import type { Placement, RestartPolicy, Service, ServiceSpec, TaskSpec } from '../../shared/model/service.ts';
import { DEFAULT_UPDATE } from '../../shared/model/update_config.ts';
import { taskSpecToRun } from '../../shared/schedule/labels.ts';

const RESTART: RestartPolicy = { condition: 'any', delayMs: 5_000, maxAttempts: 0 };

const PLACEMENT: Placement = { constraints: [], preferences: [], maxReplicas: 0, platforms: [] };

/** The service with every defaulted field of its spec written out. */
export function withDefaults(service: Service): Service {
  return { ...service, spec: specWithDefaults(service.spec) };
}

function specWithDefaults(spec: ServiceSpec): ServiceSpec {
  return {
    ...spec,
    task: taskWithDefaults(taskSpecToRun(spec)),
    ...(!isJob(spec.mode) && {
      update: spec.update ?? DEFAULT_UPDATE,
      rollback: spec.rollback ?? DEFAULT_UPDATE,
    }),
    endpoint: spec.endpoint ?? { mode: 'vip', ports: [] },
  };
}

function taskWithDefaults(task: TaskSpec): TaskSpec {
  const { container } = task;
  return {
    ...task,
    container: { ...container, stopGracePeriodMs: container.stopGracePeriodMs ?? DEFAULT_STOP_GRACE_MS },
    resources: task.resources ?? {
      limits: { nanoCpus: 0, memoryBytes: 0, pids: 0 },
      reservations: { nanoCpus: 0, memoryBytes: 0, generic: [] },
    },
    restart: task.restart ?? RESTART,
    placement: task.placement ?? PLACEMENT,
  };
}
