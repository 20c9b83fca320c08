// Chooses what a file leaves open about a service's updates, so that a broken release does not take the site down. Pure.
import { DEFAULT_ORDER_LABEL } from '../../../shared/api/stack_labels.ts';
import type { Mount, Service, ServiceSpec, Task, UpdateConfig } from '../../client/types.ts';
import { dataMounts, HOME_TARGET, isJob, isScheduled, volumeLabels, WAIT_LABEL } from '../model.ts';
import { isEquivalent } from './difference.ts';
import { hasDomains } from './domains.ts';
import { hasFailed } from './tasks.ts';

/** What the managers do for a spec without settings. */
const DOCKER_DEFAULTS = { Parallelism: 1, Monitor: 5e9, FailureAction: 'pause', Order: 'stop-first' };

export interface UpdateSettings {
  readonly update: UpdateConfig | undefined;
  readonly rollback: UpdateConfig | undefined;
  /** The value of `DEFAULT_ORDER_LABEL`. */
  readonly label: string | undefined;
}

export interface UpdateChoice {
  /** For a service that the deploy changes. */
  readonly best: UpdateSettings;
  /** The stored settings, if the file allows them. So a new default alone changes no service. */
  readonly present: UpdateSettings;
  /** For a service whose new task finds no room beside the old one. Undefined unless skein has chosen start-first. */
  readonly fallback: UpdateSettings | undefined;
}

/** @param tasks of the stored spec @param isRollback the last spec is the one that the user wants to leave */
export function chooseUpdate(
  spec: ServiceSpec,
  stored: Service | undefined,
  tasks: readonly Task[],
  isRollback: boolean,
): UpdateChoice {
  const isFree = !isJob(spec) && !isScheduled(spec) && !hasData(spec);
  const order = isFree && hasDomains(spec) && !runsAlone(spec) ? 'start-first' : 'stop-first';
  const action = isFree && !isRollback && canReturn(stored, tasks) ? 'rollback' : 'pause';
  const best = settingsOf(spec, order, action);
  const allowed = [order, 'stop-first'].flatMap((one) =>
    (isFree ? ['rollback', 'pause'] : ['pause']).map((other) => settingsOf(spec, one, other)),
  );
  const own = {
    update: stored?.Spec.UpdateConfig,
    rollback: stored?.Spec.RollbackConfig,
    label: stored?.Spec.Labels?.[DEFAULT_ORDER_LABEL],
  };
  const isChosen = order === 'start-first' && spec.UpdateConfig?.Order === undefined;
  return {
    best,
    present: allowed.find((one) => isEquivalent(one, own)) ?? best,
    fallback: isChosen ? settingsOf(spec, 'stop-first', action) : undefined,
  };
}

export function withUpdateSettings(
  spec: ServiceSpec,
  { update, rollback, label }: UpdateSettings,
): ServiceSpec {
  const { UpdateConfig: _update, RollbackConfig: _rollback, ...rest } = spec;
  return {
    ...rest,
    ...(label !== undefined && { Labels: { ...spec.Labels, [DEFAULT_ORDER_LABEL]: label } }),
    ...(update && { UpdateConfig: update }),
    ...(rollback && { RollbackConfig: rollback }),
  };
}

/** A cache is no data. Neither is a bound file of settings without `:ro`. */
export function hasData(spec: ServiceSpec): boolean {
  const ofService = spec.Labels?.[WAIT_LABEL] ?? spec.TaskTemplate.ContainerSpec.Labels?.[WAIT_LABEL];
  return dataMounts(spec).some(
    (mount) =>
      !mount.ReadOnly && !isHome(mount) && (volumeLabels(mount)[WAIT_LABEL] ?? ofService) !== 'false',
  );
}

/** Two tasks of it cannot run on one node, because it has ports of the host, or other services run in its network. */
export function runsAlone(spec: ServiceSpec): boolean {
  const { TaskTemplate, EndpointSpec } = spec;
  return (
    dataMounts(spec).some(isHome) ||
    TaskTemplate.Networks?.some(({ Target }) => Target === 'host') === true ||
    EndpointSpec?.Ports?.some(({ PublishMode, PublishedPort }) => PublishMode === 'host' && PublishedPort) ===
      true
  );
}

/** The managers let only one task write it, as if it had data. */
export function isHome({ Target, ReadOnly }: Mount): boolean {
  return Target === HOME_TARGET && !ReadOnly;
}

/** False if the last spec is broken itself, or has done its work and ended. */
function canReturn(stored: Service | undefined, tasks: readonly Task[]): boolean {
  const hasFailedUpdate = stored?.UpdateStatus?.State?.endsWith('paused') && tasks.some(hasFailed);
  return tasks.length === 0 || (!hasFailedUpdate && tasks.some(({ Status }) => Status.State === 'running'));
}

/** The file's own values win. */
function settingsOf(spec: ServiceSpec, Order: string, FailureAction: string): UpdateSettings {
  const update = completed(spec.UpdateConfig, { Order, FailureAction });
  const isDefaultOrder = spec.UpdateConfig === undefined && update?.Order === 'stop-first';
  return {
    update,
    rollback: completed(spec.RollbackConfig, { Order: spec.UpdateConfig?.Order ? 'stop-first' : Order }),
    label: isDefaultOrder ? 'true' : spec.Labels?.[DEFAULT_ORDER_LABEL],
  };
}

function completed(
  written: UpdateConfig | undefined,
  chosen: Partial<UpdateConfig>,
): UpdateConfig | undefined {
  const whole = { ...DOCKER_DEFAULTS, ...chosen, ...written };
  return written === undefined && isEquivalent(whole, DOCKER_DEFAULTS) ? undefined : whole;
}
