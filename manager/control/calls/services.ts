// The calls on services. Removing a service removes only the object. The orchestrator then ends its tasks.
import { inSlices, mapped } from '../../../shared/async/slices.ts';
import { newId } from '../../../shared/ids.ts';
import { isOfNewestRun } from '../../../shared/model/job.ts';
import type { Instant } from '../../../shared/model/meta.ts';
import type { Service, ServiceSpec } from '../../../shared/model/service.ts';
import type { Task } from '../../../shared/model/task.ts';
import { wantedReplicas } from '../../../shared/model/wanted_replicas.ts';
import type { DryRun } from '../../../shared/protocol/advice.ts';
import type {
  ControlService,
  ListedService,
  ListRequest,
  Page,
  Reference,
  ServiceStatusCounts,
} from '../../../shared/protocol/control.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import { sourceOf } from '../../../shared/task_data.ts';
import { judgeServers } from '../../data/homes/one_server.ts';
import { checkHomes, withTypedConstraints } from '../checks/constraint_change.ts';
import { keepingLasting } from '../../data/homes/lasting.ts';
import { inheritHomes } from '../../data/homes/settle.ts';
import { keptMirrorNotes } from '../../data/mirrors/label_ends.ts';
import { dataWarnings, leftDataOf } from '../../data/advice/warnings.ts';
import { withHold } from '../../start_order/held_update.ts';
import type { ReadView, WriteTransaction } from '../../store/api.ts';
import { scanService } from '../../store/task_scans.ts';
import type { HomeSources } from '../../data/homes/whereabouts.ts';
import { withPlugins } from './plugin_volumes.ts';
import type { VolumePlaces } from '../../store/volume_places.ts';
import type { CallRunner, ControlDependencies } from '../call_runner.ts';
import { withPortAddresses } from '../checks/addresses.ts';
import { versionNotes, withVersions } from './data_versions.ts';
import { withDefaults } from '../defaults.ts';
import { outOfSequence, secondServer } from '../errors.ts';
import { compileFilters, type FilterRules, idRule, labelRule } from '../filters.ts';
import { withLocalIds } from './foreign_references.ts';
import { afterRequest } from './jobs.ts';
import { completeOneOff } from './one_offs.ts';
import { resolve } from '../reference.ts';
import { judgeChange } from '../checks/changed_parts.ts';
import { askForCopies, mayLeaveFolder } from '../checks/copied_folders.ts';
import { checkDrivers } from '../checks/volume_drivers.ts';
import { checkPluginOptions } from '../checks/plugin_options.ts';
import { judgeProcessors } from '../checks/processors.ts';
import { checkDomains } from '../checks/domains.ts';
import { changeSpec, checkUnchangeable, rollBack } from './service_change.ts';
import { serviceChecks } from '../checks/service_values.ts';
import {
  checkClusterPorts,
  checkConfigs,
  checkPorts,
  checkSecrets,
  checkServiceName,
  resolveNetworks,
} from '../checks/service_in_cluster.ts';
import { validateServiceSpec } from '../checks/service_spec.ts';
import { promotingReturn, withHistory, withoutHistory } from './rollouts.ts';
import { newLoginWarnings } from '../checks/domain_rules.ts';
import { keepingStop, stoppedOrStarted, stopWarnings } from './stops.ts';
import { joined, slicesOf } from '../pages.ts';

const NO_META = { version: 0, createdAt: 0, updatedAt: 0 };

const FILTERS: FilterRules<Service> = {
  id: idRule,
  name: { test: (service, value) => service.spec.name.startsWith(value) },
  label: labelRule((service) => service.spec.labels),
  mode: {
    test: (service, value) => service.spec.mode.kind === value,
    values: ['replicated', 'global', 'replicated-job', 'global-job'],
  },
  // Every task of skein is a container.
  runtime: { test: (_service, value) => value === 'container', values: ['container', 'plugin'] },
};

type UpdateRequest = Parameters<ControlService['updateService']>[0];
type ServiceResult = Awaited<ReturnType<ControlService['createService']>>;

export class ServiceCalls {
  private readonly calls: CallRunner;
  private readonly places: VolumePlaces;
  private readonly forecast: ControlDependencies['forecast'];

  constructor(calls: CallRunner, forecast: ControlDependencies['forecast'], places: VolumePlaces) {
    this.places = places;
    this.calls = calls;
    this.forecast = forecast;
  }

  async list(
    request: ListRequest & Page & { readonly status: boolean },
    context: CallContext,
  ): Promise<readonly ListedService[]> {
    const matches = compileFilters(request.filters, FILTERS);
    const { store, clock } = this.calls;
    const services = await this.calls.read(context, () => store.scan('service', request));
    const found = await joined(slicesOf(services, matches, request, clock));
    const listed = (service: Service) =>
      request.status ? { service, status: countTasks(store.view, service) } : { service };
    return inSlices(clock, mapped(found.map(withoutHistory), listed), context.signal);
  }

  get(request: Reference & { readonly insertDefaults: boolean }, context: CallContext): Promise<Service> {
    return this.calls.read(context, (view) => {
      const service = resolve(view, 'service', request.ref);
      return request.insertDefaults ? withDefaults(service) : service;
    });
  }

  async create(request: { readonly spec: ServiceSpec }, context: CallContext): Promise<ServiceResult> {
    validateServiceSpec(request.spec);
    if (mayLeaveFolder(request.spec)) {
      await this.askForCopies(request.spec, context);
    }
    const id = newId(this.calls.random);
    let warnings: readonly string[] = [];
    const service = await this.calls.writeObject(context, 'service', (tx) => {
      warnings = createService({ tx, places: this.places }, request.spec, id);
      return id;
    });
    return { service, warnings };
  }

  async update(request: UpdateRequest, context: CallContext): Promise<ServiceResult> {
    if (request.rollback === 'none') {
      validateServiceSpec(request.spec);
    }
    if (mayLeaveFolder(request.spec)) {
      await this.askForCopies(request.spec, context);
    }
    let warnings: readonly string[] = [];
    const updated = await this.calls.writeObject(context, 'service', (tx) => {
      const decided = updateService({ tx, places: this.places }, request);
      warnings = [...decided.warnings, ...keptMirrorNotes(tx, decided.service)];
      return decided.service.id;
    });
    return { service: updated, warnings };
  }

  async tryCreate(request: { readonly spec: ServiceSpec }, context: CallContext): Promise<DryRun> {
    validateServiceSpec(request.spec);
    if (mayLeaveFolder(request.spec)) {
      await this.askForCopies(request.spec, context);
    }
    return this.simulate(context, (view, instant) =>
      decideCreation({ view, places: this.places }, request, newId(this.calls.random), instant),
    );
  }

  async tryUpdate(request: UpdateRequest, context: CallContext): Promise<DryRun> {
    if (request.rollback === 'none') {
      validateServiceSpec(request.spec);
    }
    if (mayLeaveFolder(request.spec)) {
      await this.askForCopies(request.spec, context);
    }
    return this.simulate(context, (view, instant) =>
      decideUpdate({ view, places: this.places }, request, instant),
    );
  }

  private askForCopies(spec: ServiceSpec, { signal }: CallContext): Promise<void> {
    const { store, clock } = this.calls;
    return askForCopies({ store, clock, places: this.places }, [spec], signal);
  }

  private async simulate(
    context: CallContext,
    decide: (view: ReadView, instant: Instant) => ServiceResult,
  ): Promise<DryRun> {
    const { clock, store } = this.calls;
    const decided = await this.calls.read(context, (view) => {
      const result = decide(view, { now: store.now(), timeOfDay: store.timeOfDay() });
      const warden = this.calls.wardenOf(context, view);
      warden?.refuse(warden.service(view.get('service', result.service.id)?.spec, result.service.spec));
      return result;
    });
    const { service } = decided;
    const { warnings: shared, refusal } = judgeServers({ view: store.view, places: this.places }, service);
    if (refusal?.rival === '') {
      throw secondServer(refusal.text);
    }
    const warnings = [...warningsOf(store.view, this.places, decided), ...shared];
    const leftData = leftDataOf({ view: store.view, places: this.places }, service);
    const simulated = this.forecast(service, scanService(store, service.id), store.view);
    const forecast = await inSlices(clock, simulated, context.signal);
    const held = refusal && {
      waiting: Math.max(1, forecast.waiting),
      obstacle: refusal.text,
      rival: refusal.rival,
    };
    return { spec: service.spec, warnings, ...forecast, ...held, ...(leftData.length > 0 && { leftData }) };
  }

  async remove(request: Reference, context: CallContext): Promise<void> {
    await this.calls.write(context, (tx) => tx.remove('service', resolve(tx, 'service', request.ref).id));
  }
}

interface ServiceWriter {
  readonly tx: WriteTransaction;
  readonly places: VolumePlaces;
}

/** @param spec a valid one @returns the warnings */
export function createService(on: ServiceWriter, spec: ServiceSpec, id: string): readonly string[] {
  const { tx, places } = on;
  const decided = completeOneOff(
    { view: tx, places },
    decideCreation({ view: tx, places }, { spec }, id, tx),
  );
  const warnings = admit(on, decided);
  tx.create('service', decided.service);
  inheritHomes(tx, decided.service);
  return warnings;
}

/** @param request with a valid spec */
export function updateService(on: ServiceWriter, request: UpdateRequest): ServiceResult {
  const decided = decideUpdate({ view: on.tx, places: on.places }, request, on.tx);
  const warnings = admit(on, decided);
  // Written even if nothing differs, because clients wait for the next version.
  on.tx.update('service', decided.service);
  return { service: decided.service, warnings };
}

/** @returns the warnings @throws SkeinError `second-server` */
function admit({ tx, places }: ServiceWriter, decided: ServiceResult): readonly string[] {
  const { warnings, refusal } = judgeServers({ view: tx, places }, decided.service);
  if (refusal !== undefined) {
    throw secondServer(refusal.text);
  }
  return [...warningsOf(tx, places, decided), ...warnings];
}

function warningsOf(
  view: ReadView,
  places: VolumePlaces,
  { service, warnings }: ServiceResult,
): readonly string[] {
  const left = leftDataOf({ view, places }, service).filter(({ replaced }) => replaced === '');
  return [...left.map(({ text }) => text), ...warnings, ...dataWarnings({ view, places }, service)];
}

function decideCreation(
  sources: HomeSources,
  request: { readonly spec: ServiceSpec },
  id: string,
  instant: Instant,
): ServiceResult {
  const { view } = sources;
  const { now } = instant;
  checkServiceName(view, request.spec.name);
  const local = withLocalIds(view, withPortAddresses(withPlugins(sources, request.spec)).spec);
  const warnings = [...local.warnings, ...judgeChange(serviceChecks(view, sources.places), [], local.spec)];
  const spec = withVersions(view, checkAgainstCluster(view, local.spec, id));
  const service = { id, meta: NO_META, spec, specVersion: 1 };
  checkDrivers(sources, spec);
  checkPluginOptions(sources, spec);
  const mayLeave = checkHomes({ ...sources, now }, undefined, service);
  return {
    service: withTypedConstraints(view, undefined, afterRequest(undefined, service, instant), mayLeave),
    warnings: [...warnings, ...judgeProcessors(view, undefined, service), ...newLoginWarnings(view, spec)],
  };
}

function decideUpdate(sources: HomeSources, request: UpdateRequest, instant: Instant): ServiceResult {
  const { view } = sources;
  const { now } = instant;
  const service = resolve(view, 'service', request.ref);
  if (service.meta.version !== request.version) {
    throw outOfSequence('service', service.id);
  }
  const addressed = withPortAddresses(request.spec, service.spec);
  const changed = keepingStop(
    request.rollback === 'previous'
      ? rolledBack(view, service, now)
      : respecified(
          view,
          service,
          keepingLasting(withPlugins(sources, addressed.spec, service.spec), service.spec),
        ),
  );
  // An old client rolls back by sending the previous spec, so the parts of that one count as stored.
  const stored = [service.spec, ...(service.previousSpec === undefined ? [] : [service.previousSpec])];
  const warnings = [
    ...judgeChange(serviceChecks(view, sources.places), stored, changed.spec),
    ...addressed.warnings,
    ...versionNotes(view, service.spec, changed.spec),
    ...newLoginWarnings(view, changed.spec, service.spec),
  ];
  checkDrivers(sources, changed.spec, service);
  checkPluginOptions(sources, changed.spec, service);
  const switched = stoppedOrStarted(service, changed.spec, now);
  if (switched !== undefined) {
    return { service: switched, warnings };
  }
  const isTyped = request.isTyped === true && request.rollback === 'none';
  const mayLeave = checkHomes({ ...sources, now }, service, changed, isTyped);
  const held = withHold(
    view,
    service,
    promotingReturn(service, withHistory(service, changed, view, now)),
    now,
  );
  return {
    service: withTypedConstraints(view, service, afterRequest(service, held, instant), mayLeave),
    warnings: [...warnings, ...judgeProcessors(view, service, changed), ...stopWarnings(changed)],
  };
}

function respecified(view: ReadView, service: Service, spec: ServiceSpec): Service {
  checkUnchangeable(service, spec);
  return changeSpec(service, withVersions(view, checkAgainstCluster(view, spec, service.id), service));
}

/** Checks the previous spec again, because its networks, secrets or configs may have been removed. */
function rolledBack(view: ReadView, service: Service, now: number): Service {
  const changed = rollBack(service, now);
  checkAgainstCluster(view, changed.spec, service.id);
  return changed;
}

function checkAgainstCluster(view: ReadView, spec: ServiceSpec, serviceId: string): ServiceSpec {
  checkClusterPorts(view, spec, serviceId);
  checkPorts(view, spec, serviceId);
  checkSecrets(view, spec);
  checkConfigs(view, spec);
  const resolved = resolveNetworks(view, spec);
  checkDomains(view, resolved, serviceId);
  return resolved;
}

/** Docker's counts. For a global service, the desired number is that of tasks that should run. */
export function countTasks(view: ReadView, service: Service): ServiceStatusCounts {
  const { mode } = service.spec;
  const { running: reported, desired, complete } = view.taskCounts(service.id);
  const running = reported - countSilent(view, service);
  if (mode.kind === 'replicated' || mode.kind === 'global') {
    const desiredTasks = mode.kind === 'replicated' ? wantedReplicas(service, []) : desired;
    return { runningTasks: running, desiredTasks, completedTasks: complete };
  }
  const run = view.tasksByService(service.id).filter((task) => isOfNewestRun(service, task));
  const completedTasks = countPlaces(run.filter((task) => task.status.state === 'complete'));
  const desiredTasks =
    mode.kind === 'replicated-job' ? mode.maxConcurrent : countPlaces(run) - completedTasks;
  return { runningTasks: running, desiredTasks, completedTasks };
}

/** A task with data is not replaced when its node is down. It still says `running`, but serves nobody. */
function countSilent(view: ReadView, { id, spec }: Service): number {
  const tasks = spec.task.container.mounts.some(sourceOf) ? view.tasksByService(id) : [];
  return tasks.filter(
    ({ desiredState, status, nodeId }) =>
      desiredState === 'running' &&
      status.state === 'running' &&
      !status.unready &&
      view.get('node', nodeId)?.status.state === 'down',
  ).length;
}

function countPlaces(tasks: readonly Task[]): number {
  return new Set(tasks.map(({ slot, nodeId }) => slot || nodeId)).size;
}
