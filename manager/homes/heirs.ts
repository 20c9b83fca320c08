// A service of a stack takes over the only home of its data when all its writers are gone. So a renamed service has the
// same guards as before, also while it waits for its first start.
import { STACK_LABEL } from '../../shared/model/dependency.ts';
import type { Service } from '../../shared/model/service.ts';
import type { Task } from '../../shared/model/task.ts';
import type { Copy } from '../../shared/model/volumes/volume.ts';
import type { ReadView, WriteTransaction } from '../store/api.ts';
import { type Claim, homeClaims } from './claims.ts';
import { bindingCopies, putCopy, writerOf } from './records.ts';
import { withWriter } from './settle.ts';
import { nextTasks } from './next_task.ts';

/** Those that name the task's service, or else the one that it takes over. Other services may have homes of their own. */
export function homesOf(view: ReadView, task: Task, { name, role }: Claim): readonly Copy[] {
  const homes = bindingCopies(view, name).filter(({ state }) => state === 'home');
  const own = homes.filter((copy) => writerOf(copy, task.serviceName) !== undefined);
  const isOrphan = ({ writers }: Copy) =>
    writers.every(({ service }) => view.byName('service', service).length === 0);
  const inherits = role === 'writer' && STACK_LABEL in task.labels && homes.length === 1;
  return own.length === 0 && inherits ? homes.filter(isOrphan) : own;
}

/** For a service that was just created. */
export function inheritHomes(tx: WriteTransaction, service: Service): void {
  const hasMounts = service.spec.task.container.mounts.length > 0;
  for (const task of hasMounts ? nextTasks(tx, service) : []) {
    for (const claim of homeClaims(tx, task)) {
      for (const home of homesOf(tx, task, claim).filter((one) => !writerOf(one, task.serviceName))) {
        putCopy(tx, claim.name, withWriter(tx, { ...home, writers: [] }, task));
      }
    }
  }
}
