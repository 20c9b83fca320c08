// Checks the labels by which a service scales itself. Wrong `swarm.autoscaler` labels get only a warning, because Swarm
// accepts them.
import { policySource, readPolicy } from '../../../shared/autoscale/policy.ts';
import type { ErrorKind } from '../../../shared/errors.ts';
import { upgradeProblem } from '../../../shared/model/features.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import type { ReadView } from '../../store/api.ts';
import { adviseOnParts, checkParts, type PartCheck } from './changed_parts.ts';
import { notSupported } from '../errors.ts';

export function autoscaleChecks(view: ReadView): readonly PartCheck<ServiceSpec>[] {
  return [
    checkParts(problemsOf('skein', 'invalid'), (problem) => problem),
    checkParts(problemsOf('skein', 'not-implemented'), (problem) => problem, notSupported),
    checkParts(
      ({ labels }) => (policySource(labels) === 'skein' ? ['autoscaling'] : []),
      (part) => upgradeProblem(view.all('node'), 'autoscale', part),
      notSupported,
    ),
    adviseOnParts(
      problemsOf('swarm', 'invalid'),
      (problem) => `the service will not scale itself: ${problem}`,
    ),
    adviseOnParts(outOfBounds, (advice) => advice),
  ];
}

function problemsOf(source: 'skein' | 'swarm', kind: ErrorKind): (spec: ServiceSpec) => readonly string[] {
  return (spec) => {
    const { problem } = readPolicy(spec);
    return policySource(spec.labels) === source && problem?.kind === kind ? [problem.message] : [];
  };
}

function outOfBounds(spec: ServiceSpec): readonly string[] {
  const { policy } = readPolicy(spec);
  const replicas = spec.mode.kind === 'replicated' ? spec.mode.replicas : 0;
  return policy === undefined || replicas === 0 || (replicas >= policy.min && replicas <= policy.max)
    ? []
    : [
        `the service scales itself from ${policy.min} to ${policy.max} replicas, so it will not stay at ${replicas}`,
      ];
}
