// Checks the swap of a service.
import { upgradeProblem } from '../../../shared/model/features.ts';
import type { ResourceRequirements } from '../../../shared/model/placement/resources.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import type { ReadView } from '../../store/api.ts';
import { notSupported } from '../errors.ts';
import { checkParts, type PartCheck } from './changed_parts.ts';

export function swapChecks(view: ReadView): readonly PartCheck<ServiceSpec>[] {
  return [
    checkParts(({ task: { resources } }) => (resources === undefined ? [] : [resources]), swapProblem),
    checkParts(
      ({ task: { resources } }) => [
        ...(resources?.swapBytes === undefined ? [] : ['--memory-swap']),
        ...(resources?.swappiness === undefined ? [] : ['--memory-swappiness']),
      ],
      (flag) => upgradeProblem(view.all('node'), 'swap', flag),
      notSupported,
    ),
  ];
}

function swapProblem({ limits, swapBytes = 0, swappiness = 0 }: ResourceRequirements): string | undefined {
  if (swapBytes < -1) {
    return `invalid swap ${swapBytes}: write bytes, or -1 for no limit`;
  }
  if (swapBytes > 0 && limits.memoryBytes === 0) {
    return 'a limit of swap needs a limit of memory: add --limit-memory';
  }
  return swappiness < 0 || swappiness > 100 ? `invalid swappiness ${swappiness}: write 0 to 100` : undefined;
}
