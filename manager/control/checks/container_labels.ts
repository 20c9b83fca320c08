// Checks the container labels that skein acts on: privileges and readiness.
import { hostAccessProblems, isHostAccessLabel } from '../../../shared/container/host_access.ts';
import { isReadinessLabel, readinessProblems } from '../../../shared/container/readiness.ts';
import { upgradeProblem } from '../../../shared/model/features.ts';
import type { Labels } from '../../../shared/model/meta.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import type { ReadView } from '../../store/api.ts';
import { checkParts, type PartCheck } from './changed_parts.ts';
import { notSupported } from '../errors.ts';

export function containerLabelChecks(view: ReadView): readonly PartCheck<ServiceSpec>[] {
  return [
    checkParts(
      ({ labels }) => ownKeys(labels),
      (key) =>
        `${key} is a label of the container: use --container-label, or in a stack file labels outside deploy`,
    ),
    checkParts(
      ({ task: { container } }) => [
        ...hostAccessProblems(container.labels),
        ...readinessProblems(container.labels),
      ],
      (problem) => problem,
    ),
    checkParts(
      ({ task }) => ownKeys(task.container.labels),
      (key) => upgradeProblem(view.all('node'), isReadinessLabel(key) ? 'readiness' : 'privileges', key),
      notSupported,
    ),
  ];
}

function ownKeys(labels: Labels): readonly string[] {
  return Object.keys(labels).filter((key) => isHostAccessLabel(key) || isReadinessLabel(key));
}
