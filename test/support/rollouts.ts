// For tests: the requests that `skein stack deploy` would submit.
import { releasesOf } from '../../manager/stacks/release_configs.ts';
import type { ReadView } from '../../manager/store/api.ts';
import { STACK_LABEL } from '../../shared/model/dependency.ts';
import type { ServiceSpec } from '../../shared/model/service.ts';
import type { PlannedService, RolloutWish } from '../../shared/model/stack.ts';
import type { SubmitRolloutRequest } from '../../shared/protocol/stacks.ts';
import { containerSpec, serviceSpec, taskSpec } from './objects.ts';

export const JOB = { kind: 'replicated-job', maxConcurrent: 1, totalCompletions: 1 } as const;

export function stackSpec(
  stack: string,
  key: string,
  image: string,
  over: Partial<ServiceSpec> = {},
): ServiceSpec {
  return serviceSpec({
    name: `${stack}_${key}`,
    ...over,
    labels: { [STACK_LABEL]: stack, ...over.labels },
    task: taskSpec({ ...over.task, container: containerSpec({ ...over.task?.container, image }) }),
  });
}

/** Sends every spec, and waits for all of them. */
export function submission(
  view: ReadView,
  stack: string,
  specs: readonly ServiceSpec[],
  wish: Partial<RolloutWish> = {},
): SubmitRolloutRequest {
  const planned = (spec: ServiceSpec): PlannedService => {
    const [stored] = view.byName('service', spec.name);
    if (stored === undefined) {
      return { action: 'create', id: '', spec };
    }
    return { action: stored.spec.mode.kind === spec.mode.kind ? 'update' : 'replace', id: stored.id, spec };
  };
  return {
    stack,
    author: 'root',
    timeoutMs: 900_000,
    commits: [],
    release: {
      cause: 'deploy',
      changes: '',
      origin: { folder: '', repository: '', commit: '', isModified: false },
      images: [],
      specs: Uint8Array.of(1),
      foundSpecs: new Uint8Array(0),
      after: releasesOf(view, stack)[0]?.number ?? 0,
      dropped: [],
    },
    wish: {
      removedFirst: [],
      displacedNetworks: [],
      networks: [],
      handovers: [],
      services: specs.map(planned),
      watched: specs.map(({ name }) => ({ name, isChanged: true })),
      data: [],
      removedLast: [],
      prunedNetworks: [],
      rollsBackOnFailure: false,
      isRollback: false,
      ...wish,
    },
  };
}

/** `key image mode` of each service, sorted. */
export function servicesIn(view: ReadView, stack: string): readonly string[] {
  return [...view.all('service')]
    .filter(({ spec }) => spec.labels[STACK_LABEL] === stack)
    .map(({ spec }) => `${spec.name.slice(stack.length + 1)} ${spec.task.container.image} ${spec.mode.kind}`)
    .sort();
}
