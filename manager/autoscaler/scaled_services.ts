// What the autoscaler reads from the store and writes to it. Pure.
import { policySource, readPolicy } from '../../shared/autoscale/policy.ts';
import { isMetricRule } from '../../shared/autoscale/rule.ts';
import { memo } from '../../shared/memo.ts';
import type { MetricProbe } from '../../shared/model/figures.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { AutoscaleStatus, Service, ServiceSpec } from '../../shared/model/service.ts';
import type { Task } from '../../shared/model/task.ts';
import type { ReadView } from '../store/api.ts';

/** The last part of the image name of docker-swarm-autoscaler, and of programs that read the same labels. */
const OTHER_AUTOSCALER = /auto[-_]?scaler|scalebee/;

export function isRunning({ desiredState, status }: Task): boolean {
  return desiredState === 'running' && status.state === 'running';
}

/** The name of a service that acts on the `swarm.autoscaler` labels itself. */
export function otherAutoscaler(view: ReadView): string | undefined {
  return [...view.all('service')].find(({ id, spec }) => {
    const [program = ''] = (spec.task.container.image.split('/').at(-1) ?? '').split(/[:@]/);
    return (
      OTHER_AUTOSCALER.test(program) &&
      policySource(spec.labels) === undefined &&
      view.tasksByService(id).some(isRunning)
    );
  })?.spec.name;
}

/** What a node is to read from the metrics endpoints of its tasks. */
export function probesOf(view: ReadView, nodeId: Id): readonly MetricProbe[] {
  return view.tasksByNode(nodeId).flatMap((task) => {
    const spec = isRunning(task) ? view.get('service', task.serviceId)?.spec : undefined;
    return spec === undefined ? [] : readingsOf(spec).map((reading) => ({ taskId: task.id, ...reading }));
  });
}

type Reading = Omit<MetricProbe, 'taskId'>;

/** Empty for a service without a metrics endpoint. */
const readingsOf = memo((spec: ServiceSpec): readonly Reading[] => {
  const { policy } = readPolicy(spec);
  return policy?.endpoint === undefined
    ? []
    : [{ ...policy.endpoint, queries: policy.rules.filter(isMetricRule).map(({ name }) => name) }];
});

/**
 * Unlike a user's change, this makes no new version of the spec. An update goes on, and a rollback still returns to the
 * user's previous spec, with the replicas that the load needs now.
 */
export function withReplicas(service: Service, replicas: number): Service {
  const scaled = (spec: ServiceSpec): ServiceSpec => ({ ...spec, mode: { kind: 'replicated', replicas } });
  const { spec, previousSpec } = service;
  const wasScaled = previousSpec !== undefined && policySource(previousSpec.labels) !== undefined;
  return { ...service, spec: scaled(spec), ...(wasScaled && { previousSpec: scaled(previousSpec) }) };
}

export function withStatus(
  { autoscale: _before, ...service }: Service,
  autoscale: AutoscaleStatus | undefined,
): Service {
  return autoscale === undefined ? service : { ...service, autoscale };
}
