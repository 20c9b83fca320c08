// Plans the way back from a failed rollout, however far it has come. No job runs again, and no data is removed. Pure.
import { FILES_DATA_LABEL, FILES_LABEL, FILES_ONCE_LABEL } from '../../shared/api/shipped_files.ts';
import type { Mount } from '../../shared/model/container.ts';
import { STACK_LABEL } from '../../shared/model/dependency.ts';
import { isJob } from '../../shared/model/job.ts';
import { same } from '../../shared/model/same.ts';
import { withExactData } from '../../shared/model/secret.ts';
import type { Service, ServiceSpec } from '../../shared/model/service.ts';
import type { PlannedService, RolloutPlan } from '../../shared/model/stack.ts';
import { readSchedule } from '../../shared/schedule/labels.ts';
import { withNetworkNames } from '../control/checks/rollout_plan.ts';
import type { ReadView } from '../store/api.ts';

/** @param since when the rollout began */
export function undoPlan(view: ReadView, stack: string, plan: RolloutPlan, since: number): RolloutPlan {
  const present = ({ name }: Pick<ServiceSpec, 'name'>) =>
    view.byName('service', name).find(({ spec }) => spec.labels[STACK_LABEL] === stack);
  const isNew = ({ meta }: Pick<Service, 'meta'>) => meta.createdAt >= since;
  const newNetworks = plan.networks
    .flatMap(({ name }) => view.byName('network', name))
    .filter(isNew)
    .map(({ id }) => id);
  const networks = plan.networksBefore.filter(({ name }) => view.byName('network', name).every(isNew));
  const displaced = networks.length === 0 ? [] : newNetworks;
  const evicted = new Set(displaced.flatMap((id) => view.servicesByNetwork(id)).map(({ id }) => id));

  const handovers = plan.handovers.filter(
    ({ id, spec }) => view.get('service', id) !== undefined && !evicted.has(id) && !runsAtOnce(spec),
  );
  const givers = new Set(handovers.map(({ id }) => id));
  const mounts = plan.services.flatMap(({ spec }) => present(spec)?.spec.task.container.mounts ?? []);
  const order = new Map(plan.watched.map(({ name }, index) => [name, index]));
  const earlier = plan.servicesBefore
    .filter((spec) => !runsAtOnce(spec))
    .map((spec) => withPresentData(spec, mounts))
    .sort((a, b) => (order.get(a.name) ?? -1) - (order.get(b.name) ?? -1));
  const services: PlannedService[] = [];
  for (const spec of earlier) {
    const service = present(spec);
    const exact = { ...spec, task: { ...spec.task, container: withExactData(spec.task.container) } };
    if (service === undefined) {
      services.push({ action: 'create', id: '', spec: exact });
    } else if (evicted.has(service.id) || service.spec.mode.kind !== spec.mode.kind) {
      services.push({ action: 'replace', id: service.id, spec: exact });
    } else if (givers.has(service.id) || !same(withNetworkNames(view, service.spec), spec)) {
      services.push({ action: 'update', id: service.id, spec: exact });
    }
  }

  const created = plan.services
    .filter(({ action }) => action === 'create')
    .map(({ spec }) => present(spec))
    .filter((service) => service !== undefined)
    .filter(isNew)
    .map(({ id }) => id);
  const ownEvicted = plan.services.map(({ spec }) => present(spec)?.id ?? '').filter((id) => evicted.has(id));
  // Only then can a new service hold a port, a domain or data that an earlier one needs.
  const hasRivals = plan.removedFirst.length + handovers.length + displaced.length > 0;
  // The services that took a port or a domain give it up before its earlier owner asks for it.
  const takesBack = ({ action, id }: PlannedService) => hasRivals && (action === 'create' || givers.has(id));
  return {
    removedFirst: [...new Set([...(hasRivals ? created : []), ...ownEvicted])],
    displacedNetworks: displaced,
    networks,
    handovers: hasRivals ? [...handovers, ...services.filter((one) => !takesBack(one))] : [],
    services: hasRivals ? services.filter(takesBack) : services,
    watched: earlier.map(({ name }) => ({ name, isChanged: false })),
    data: [],
    removedLast: hasRivals ? [] : created,
    prunedNetworks: displaced.length === 0 ? newNetworks : [],
    rollsBackOnFailure: false,
    isRollback: true,
    // They lend their replicas to their domains until they have these back.
    servicesBefore: plan.servicesBefore.filter((spec) => givers.has(present(spec)?.id ?? '')),
    networksBefore: [],
  };
}

function runsAtOnce(spec: ServiceSpec): boolean {
  return isJob(spec.mode) && readSchedule(spec).schedule === undefined;
}

/** A path that the failed release has made data stays data, although the earlier spec ships files into it. */
function withPresentData(spec: ServiceSpec, present: readonly Mount[]): ServiceSpec {
  const marked = (mount: Mount): Mount => {
    const now = present.find(({ source }) => source === mount.source)?.volume?.labels;
    if (now === undefined || mount.source === '' || mount.volume?.labels[FILES_LABEL] === undefined) {
      return mount;
    }
    const dataPaths = now[FILES_DATA_LABEL];
    const isData = now[FILES_LABEL] === undefined || now[FILES_ONCE_LABEL] === 'true';
    const labels = {
      ...mount.volume.labels,
      ...(isData && { [FILES_ONCE_LABEL]: 'true' }),
      ...(dataPaths !== undefined && { [FILES_DATA_LABEL]: dataPaths }),
    };
    return { ...mount, volume: { ...mount.volume, labels } };
  };
  const { container } = spec.task;
  return {
    ...spec,
    task: { ...spec.task, container: { ...container, mounts: container.mounts.map(marked) } },
  };
}
