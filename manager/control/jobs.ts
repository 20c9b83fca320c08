// What the calls on services do for jobs: which specs are refused, and which requests start a run.
import { upgradeProblem } from '../../shared/model/features.ts';
import { isJob, withNewRun } from '../../shared/model/job.ts';
import type { Service, ServiceSpec } from '../../shared/model/service.ts';
import type { ReadView } from '../store/api.ts';
import { checkParts, type PartCheck } from './changed_parts.ts';
import { notSupported } from './errors.ts';

export function jobChecks(view: ReadView): readonly PartCheck<ServiceSpec>[] {
  return [
    checkParts(
      ({ mode }) => (isJob(mode) ? [mode.kind] : []),
      (kind) => upgradeProblem(view.all('node'), 'jobs', `mode ${kind}`),
      notSupported,
    ),
    checkParts(
      ({ mode, update, rollback }) => (isJob(mode) ? [update ?? rollback] : []),
      (config) => config && 'jobs may not have an update or rollback config: an update runs the job again',
    ),
  ];
}

/** As in Swarm, a job runs when it is created and after every update, even one that changes nothing. */
export function afterRequest(service: Service, now: number): Service {
  if (!isJob(service.spec.mode)) {
    return service;
  }
  const { updateStatus: _, ...job } = service;
  return withNewRun(job, 'request', 'replace', now);
}
