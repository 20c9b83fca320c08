// Decides whether the managers follow the labels of swarm-cronjob. They leave them to that program while it runs itself.
import { isStoppedByUser } from '../../../shared/api/stack_labels.ts';
import { upgradeProblem } from '../../../shared/model/features.ts';
import type { Node } from '../../../shared/model/node.ts';
import type { Service } from '../../../shared/model/service.ts';

export function isSwarmCronjob({ spec }: Service): boolean {
  const { mode, task } = spec;
  const isOff = isStoppedByUser(spec) || (mode.kind === 'replicated' && mode.replicas === 0);
  return !isOff && /(^|\/)swarm-cronjob([:@]|$)/.test(task.container.image);
}

/** Only managers matter, because no task differs. One of a release before 1.0.0 would forget which times were used. */
export function followsCronjobLabels(services: Iterable<Service>, nodes: Iterable<Node>): boolean {
  const managers = [...nodes].filter(
    ({ role, description }) => role === 'manager' && description !== undefined,
  );
  return ![...services].some(isSwarmCronjob) && upgradeProblem(managers, 'jobs', '') === undefined;
}
