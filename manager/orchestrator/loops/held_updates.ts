// Lets held updates begin when the services that they depend on are ready. `reviewHold` decides.
import { dependenciesOf } from '../../../shared/model/dependency.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { same } from '../../../shared/model/same.ts';
import type { Service } from '../../../shared/model/service.ts';
import { reviewHold } from '../../start_order/held_update.ts';
import type { StoreChange } from '../../store/api.ts';
import type { DueWork } from '../../store/loops/due_loop.ts';
import type { LoopDependencies } from './loop_dependencies.ts';

export class HeldUpdates implements DueWork {
  private readonly dependencies: LoopDependencies;
  /** The names that each held service depends on. */
  private readonly awaited = new Map<Id, readonly string[]>();

  constructor(dependencies: LoopDependencies) {
    this.dependencies = dependencies;
  }

  all(): Iterable<Id> {
    this.awaited.clear();
    for (const service of this.dependencies.store.view.all('service')) {
      this.note(service, true);
    }
    return this.awaited.keys();
  }

  affectedBy(change: StoreChange): Iterable<Id> {
    if (change.table === 'task') {
      return [...this.awaited].flatMap(([id, names]) =>
        names.includes(change.object.serviceName) ? id : [],
      );
    }
    if (change.table === 'service') {
      this.note(change.object, change.action !== 'remove');
    }
    return this.awaited.keys();
  }

  handle(id: Id): Promise<number | undefined> {
    return this.dependencies.store.update((tx) => {
      const stored = tx.get('service', id);
      const reviewed = stored && reviewHold(tx, stored, tx.now);
      if (reviewed !== undefined && !same(reviewed.service, stored)) {
        tx.update('service', reviewed.service);
      }
      return reviewed?.againAtMs;
    });
  }

  private note({ id, spec, hold }: Service, exists: boolean): void {
    if (exists && hold !== undefined) {
      this.awaited.set(id, dependenciesOf(spec)?.flatMap(({ names }) => names) ?? []);
    } else {
      this.awaited.delete(id);
    }
  }
}
