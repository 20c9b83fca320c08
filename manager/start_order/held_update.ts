// Holds an update back until the services that it depends on are ready. Meanwhile no task is stopped, and new tasks get
// the spec from before. Pure.
import { asReleased, DEPENDS_ON_LABEL } from '../../shared/model/dependency.ts';
import { managerUpgradeProblem } from '../../shared/model/features.ts';
import { isJob } from '../../shared/model/job.ts';
import type { Service, UpdateStatus } from '../../shared/model/service.ts';
import type { ReadView } from '../store/api.ts';
import { deployWait, includesCode, returnedDependency, startedSpecs, unmetDependency } from './waits.ts';

/** The service after a request, with a hold if it needs one. */
export function withHold(view: ReadView, before: Service, requested: Service, now: number): Service {
  const { hold: _, ...after } = requested;
  const { spec, specVersion } = asReleased(before);
  if (
    !(DEPENDS_ON_LABEL in after.spec.labels) ||
    isJob(spec.mode) ||
    includesCode([spec.task], after.spec.task) ||
    managerUpgradeProblem(view.managers(), 'stacks', '') !== undefined
  ) {
    return after;
  }
  const started = startedSpecs(view, before);
  const hasNothingToKeep = started.length === 0 && before.hold === undefined;
  const returns = after.updateStatus?.state === 'rollback_started' && includesCode(started, after.spec.task);
  if (hasNothingToKeep || returns) {
    return after;
  }
  const { service } = reviewHold(view, { ...after, hold: { spec, specVersion, since: now } }, now);
  return service.hold === undefined ? after : service;
}

/** Ends the hold, or says in the update's status why it lasts. */
export function reviewHold(
  view: ReadView,
  service: Service,
  now: number,
): { readonly service: Service; readonly againAtMs?: number | undefined } {
  const { hold, updateStatus: _, ...free } = service;
  if (hold === undefined) {
    return { service };
  }
  // The pause is itself a change of the stack, and must not make the deploy look unfinished.
  const isPaused = service.updateStatus?.state === 'paused';
  const deploy = isPaused ? undefined : deployWait(view, service, hold.since, now);
  const wait =
    returnedDependency(service.spec, view, hold.since) ?? unmetDependency(service.spec, view) ?? deploy;
  if (wait === undefined) {
    return { service: free };
  }
  const updateStatus: UpdateStatus =
    wait.hasFailed && deploy === undefined
      ? {
          state: 'paused',
          startedAt: hold.since,
          message: `update paused: ${wait.reason}, but it has failed`,
        }
      : { state: 'updating', startedAt: hold.since, message: wait.reason };
  return { service: { ...service, updateStatus }, againAtMs: deploy?.untilMs };
}
