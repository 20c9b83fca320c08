// What the calls on services do for the label that stops a service. A stop is a state and no version: it replaces no
// previous spec, no rollback undoes it, and it runs no job. Pure.
import { isStoppedByUser, STOPPED_LABEL } from '../../../shared/api/stack_labels.ts';
import { managerUpgradeProblem } from '../../../shared/model/features.ts';
import { isJob, withNewRun, withoutOpenRuns } from '../../../shared/model/job.ts';
import { same } from '../../../shared/model/same.ts';
import type { Service, ServiceSpec } from '../../../shared/model/service.ts';
import { startCommand } from '../../../shared/start_command.ts';
import { readSchedule } from '../../../shared/schedule/labels.ts';
import type { ReadView } from '../../store/api.ts';
import { checkParts, type PartCheck } from '../checks/changed_parts.ts';

export function stopCheck(view: ReadView): PartCheck<ServiceSpec> {
  return checkParts(
    ({ labels }) => (STOPPED_LABEL in labels ? [labels[STOPPED_LABEL]] : []),
    (value) =>
      value === 'true'
        ? managerUpgradeProblem(view.managers(), 'stack-commands', 'stopping a service')
        : `the label ${STOPPED_LABEL} can only be true: remove it to start the service`,
  );
}

/** The service after a request that only stops or starts it; undefined for any other request. */
export function stoppedOrStarted(before: Service, spec: ServiceSpec, now: number): Service | undefined {
  if (isStoppedByUser(before.spec) === isStoppedByUser(spec) || !same(withStopOf(before.spec, spec), spec)) {
    return undefined;
  }
  // No task is left for an update to replace. The orchestrator finds the next time of a schedule.
  const { updateStatus: _update, schedule: _schedule, ...rest } = before;
  const service = keepingStop({ ...rest, spec });
  if (!isJob(spec.mode)) {
    return service;
  }
  if (isStoppedByUser(spec)) {
    return withoutOpenRuns(service, now);
  }
  const wasCut = service.runs?.[0]?.state === 'replaced' && readSchedule(spec).schedule === undefined;
  return wasCut ? withNewRun(service, 'request', 'replace', now) : service;
}

/** A rollback neither stops nor starts the service. */
export function keepingStop(service: Service): Service {
  const { spec, previousSpec } = service;
  return previousSpec === undefined || isStoppedByUser(previousSpec) === isStoppedByUser(spec)
    ? service
    : { ...service, previousSpec: withStopOf(previousSpec, spec) };
}

/** For a change that leaves the service stopped. */
export function stopWarnings({ spec }: Service): readonly string[] {
  return isStoppedByUser(spec)
    ? [`${spec.name} is stopped, and runs no task until \`${startCommand(spec)}\``]
    : [];
}

function withStopOf(spec: ServiceSpec, other: ServiceSpec): ServiceSpec {
  const { [STOPPED_LABEL]: _, ...labels } = spec.labels;
  return { ...spec, labels: isStoppedByUser(other) ? { ...labels, [STOPPED_LABEL]: 'true' } : labels };
}
