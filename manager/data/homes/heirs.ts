// A service takes over the only home of its data when all its writers are gone, if it is of a stack or the data is a database.
// So a renamed service has the same guards as before, also while it waits for its first start.
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import { isJob } from '../../../shared/model/job.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import type { Task } from '../../../shared/model/task.ts';
import { type Copy, markOf, SHARED_WRITES_LABEL } from '../../../shared/model/volumes/volume.ts';
import type { ReadView } from '../../store/api.ts';
import { type Claim, flagOf } from './claims.ts';
import { bindingCopies, writerOf } from './records.ts';

/** Those that name the task's service, or else the one that it takes over. Other services may have homes of their own. */
export function homesOf(view: ReadView, task: Task, claim: Claim, spec: ServiceSpec): readonly Copy[] {
  const { name, role } = claim;
  const homes = bindingCopies(view, name).filter(({ state }) => state === 'home');
  const own = homes.filter((copy) => writerOf(copy, task.serviceName) !== undefined);
  const isServer = !isJob(spec.mode) && flagOf(SHARED_WRITES_LABEL, claim, spec) !== true;
  const isHeir = STACK_LABEL in task.labels || (isServer && homes.some(({ isDatabase }) => isDatabase));
  // Two homes with one id are two histories of one piece of data. The heir inherits the choice between them.
  const ids = new Set(homes.map((home) => markOf(home)?.id ?? home.nodeId));
  const inherits = own.length === 0 && role === 'writer' && isHeir && ids.size === 1;
  return inherits ? homes.filter((home) => isOrphan(view, home, spec)) : own;
}

/** A global service makes no claims. The plan tries its replacement while it still exists, as a service that is not stored. */
function isOrphan(view: ReadView, { writers }: Copy, heir: ServiceSpec): boolean {
  const isTrial = view.byName('service', heir.name).length === 0;
  return writers
    .flatMap(({ service }) => view.byName('service', service))
    .every(({ spec }) => isTrial && spec.mode.kind === 'global');
}
