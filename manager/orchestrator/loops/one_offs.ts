// Removes one-off commands whose client has gone, detached ones that have ended, and the secrets and configs that were made for them.
import { DETACHED_KEPT_MS, DETACHED_LABEL, isOneOff, ONE_OFF_LEASE_MS } from '../../../shared/api/one_off.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { hasStarted } from '../../data/homes/records.ts';
import type { ReadView, StoreChange } from '../../store/api.ts';
import type { DueWork } from '../../store/loops/due_loop.ts';
import type { LoopDependencies } from './loop_dependencies.ts';

const TABLES = ['service', 'secret', 'config'] as const;
/** How soon a secret or config follows its job. */
const IN_USE_PAUSE_MS = 2_000;

export class OneOffs implements DueWork {
  private readonly dependencies: LoopDependencies;
  /** No client could renew anything while no manager led. */
  private ledSince = 0;

  constructor(dependencies: LoopDependencies) {
    this.dependencies = dependencies;
  }

  all(): readonly Id[] {
    const { store } = this.dependencies;
    this.ledSince = store.now();
    return TABLES.flatMap((table) => [...store.view.all(table)])
      .filter(({ spec }) => isOneOff(spec))
      .map(({ id }) => id);
  }

  affectedBy(change: StoreChange): readonly Id[] {
    const isMeant = change.table === 'service' || change.table === 'secret' || change.table === 'config';
    return isMeant && isOneOff(change.object.spec) ? [change.object.id] : [];
  }

  async handle(id: Id): Promise<number | undefined> {
    const { store, log } = this.dependencies;
    const found = this.find(store.view, id, store.now());
    if (found === undefined || store.now() < found.dueAt) {
      return found?.dueAt;
    }
    return store.update((tx) => {
      const fresh = this.find(tx, id, tx.now);
      if (fresh === undefined || tx.now < fresh.dueAt) {
        return fresh?.dueAt;
      }
      tx.remove(fresh.table, id);
      log.info({ [fresh.table]: fresh.name }, 'removing what a one-off command has left');
      return undefined;
    });
  }

  private find(view: ReadView, id: Id, now: number) {
    for (const table of TABLES) {
      const object = view.get(table, id);
      if (object !== undefined && isOneOff(object.spec)) {
        const isUsed = view.servicesBySecret(id).length + view.servicesByConfig(id).length > 0;
        const expiresAt = Math.max(object.meta.updatedAt, this.ledSince) + ONE_OFF_LEASE_MS;
        return {
          table,
          name: object.spec.name,
          dueAt: Math.max(expiresAt, isUsed ? now + IN_USE_PAUSE_MS : 0, detachedUntil(view, id, now)),
        };
      }
    }
    return undefined;
  }
}

/** 0 for any other object, and for a detached command that its client has not started. */
function detachedUntil(view: ReadView, id: Id, now: number): number {
  const service = view.get('service', id);
  if (service === undefined || !(DETACHED_LABEL in service.spec.labels)) {
    return 0;
  }
  const endedAt = service.runs?.[0]?.endedAt;
  if (endedAt !== undefined) {
    return endedAt + DETACHED_KEPT_MS;
  }
  return view.tasksByService(id).some(hasStarted) ? now + ONE_OFF_LEASE_MS : 0;
}
