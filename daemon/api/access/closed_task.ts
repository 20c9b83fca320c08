// Keeps the role deploy out of a task to which an admin has given something outside its stack. A shell or a copy there
// would reach that too.
import { knowingOnly, refuseExcesses, serviceExcesses } from '../../../shared/access/excess.ts';
import type { Surroundings } from '../../../shared/access/reach/reach.ts';
import { providerOf } from '../../../shared/container/network_provider.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import type { ContainerTask } from '../../../shared/model/task.ts';
import type { ControlService } from '../../../shared/protocol/control.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import { unlessMissing } from '../logs/subject.ts';
import type { Caller } from './caller.ts';

/**
 * Judges the task and not its service, because an earlier task keeps what the service has given up.
 * @throws SkeinError `needs-allowance`
 */
export async function refuseClosedTask(
  task: ContainerTask,
  { grant, allowances }: Caller,
  control: ControlService,
  context: CallContext,
): Promise<void> {
  const spec: ServiceSpec = {
    name: task.serviceName,
    labels: task.labels,
    task: task.spec,
    mode: { kind: 'global' },
    ...(task.endpoint && { endpoint: task.endpoint.spec }),
  };
  const surroundings = await surroundingsOf(task, control, context);
  refuseExcesses(grant.spec, serviceExcesses(spec, { grant: grant.spec, allowances }, surroundings));
}

/** Asks only for the objects that the task names, all at once. */
async function surroundingsOf(
  { spec }: ContainerTask,
  control: ControlService,
  context: CallContext,
): Promise<Surroundings> {
  const { secrets, configs, labels } = spec.container;
  const provider = providerOf(labels);
  const [networks, service, ...data] = await Promise.all([
    spec.networks.length > 0 || provider !== undefined ? control.listNetworks({ filters: {} }, context) : [],
    provider?.kind === 'service'
      ? unlessMissing(control.getService({ ref: provider.name, insertDefaults: false }, context))
      : undefined,
    ...secrets.map(({ originalId, secretId }) =>
      unlessMissing(control.getSecret({ ref: originalId ?? secretId }, context)),
    ),
    ...configs.map(({ originalId, configId }) =>
      unlessMissing(control.getConfig({ ref: originalId ?? configId }, context)),
    ),
  ]);
  const ids = [...secrets.map(({ secretId }) => secretId), ...configs.map(({ configId }) => configId)];
  return {
    ...knowingOnly(networks),
    data: (_kind, ref) => data[ids.indexOf(ref)]?.spec,
    service: (name) => (service?.spec.name === name ? service.spec : undefined),
  };
}
