// Keeps services and the cluster's policy about privileges in agreement, whichever of the two a request changes.
import {
  POLICY_PREFIX,
  PRIVILEGES,
  policyProblem,
  privilegesOf,
} from '../../../shared/container/host_access.ts';
import type { ClusterSpec } from '../../../shared/model/cluster.ts';
import { managerUpgradeProblem } from '../../../shared/model/features.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import type { ReadView } from '../../store/api.ts';
import { clusterOf } from '../../store/the_cluster.ts';
import { checkParts, type PartCheck } from './changed_parts.ts';

/** Services that one error names. */
const MAX_NAMED = 5;

export function privilegeCheck(view: ReadView): PartCheck<ServiceSpec> {
  const cluster = clusterOf(view);
  const check = checkParts(
    ({ task }: ServiceSpec) => [policyProblem(task.container, cluster?.spec.labels)],
    (problem) => problem,
  );
  // Only the present spec counts as stored, so that a rollback cannot bring back what is denied now.
  return (stored, after) => check(stored.slice(0, 1), after);
}

export function policyCheck(view: ReadView): PartCheck<ClusterSpec> {
  return checkParts(
    ({ labels }) => Object.entries(labels).filter(([key]) => key.startsWith(POLICY_PREFIX)),
    ([key, value]) => ruleProblem(view, key.slice(POLICY_PREFIX.length), value),
  );
}

function ruleProblem(view: ReadView, name: string, value: string): string | undefined {
  const privilege = PRIVILEGES.find((one) => one === name);
  if (privilege === undefined) {
    return `unknown privilege '${name}': use ${PRIVILEGES.join(', ')}`;
  }
  if (value !== 'allow' && value !== 'deny') {
    return `invalid label ${POLICY_PREFIX}${name}: write allow or deny`;
  }
  const users = (value === 'deny' ? [...view.all('service')] : [])
    .filter(({ spec }) => privilegesOf(spec.task.container).includes(privilege))
    .map(({ spec }) => spec.name);
  return users.length > 0
    ? `cannot deny ${name} while services use it: update or remove ${users.slice(0, MAX_NAMED).join(', ')} first`
    : managerUpgradeProblem(view.managers(), 'privileges', 'a policy about privileges');
}
