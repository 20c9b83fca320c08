// A stack file cannot know how many replicas the autoscaler or a schedule has chosen. This keeps their number. Pure.
import { readPolicy } from '../../../shared/autoscale/policy.ts';
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import { isSameVersion } from '../../../shared/model/rollout.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import { readSchedule } from '../../../shared/schedule/labels.ts';
import type { Fields } from '../fields.ts';

/** `service scale` and `service update` send back a spec that they have read, which always names its runtime. */
export function isFromStackFile(json: Fields): boolean {
  return STACK_LABEL in json.stringMap('Labels') && json.section('TaskTemplate').string('Runtime') === '';
}

export function withManagedReplicas(spec: ServiceSpec, stored: ServiceSpec): ServiceSpec {
  if (spec.mode.kind !== 'replicated' || stored.mode.kind !== 'replicated') {
    return spec;
  }
  if ([spec, stored].every((one) => readSchedule(one).schedule !== undefined)) {
    // With replicas, a changed task would run at once and not at its time.
    return isSameVersion(spec, stored) ? { ...spec, mode: stored.mode } : spec;
  }
  const { policy } = readPolicy(spec);
  // No replicas switch the autoscaler off.
  if (policy === undefined || spec.mode.replicas === 0 || stored.mode.replicas === 0) {
    return spec;
  }
  const replicas = Math.min(policy.max, Math.max(policy.min, stored.mode.replicas));
  return { ...spec, mode: { kind: 'replicated', replicas } };
}
