// Records which objects wait, and for what. A freed address then wakes only objects that need it.
import type { Id } from '../../shared/model/meta.ts';
import type { Task } from '../../shared/model/task.ts';
import type { FreedKey } from './used_addresses.ts';

/** An object can wait until something becomes free, or until another object is allocated. */
export type WaitKey = FreedKey | 'network' | 'ingress' | `network:${Id}` | `service:${Id}`;

export interface Wait {
  /** Shown to users, for example "no free address in network x (10.0.1.0/24): 253 of 253 in use". */
  readonly reason: string;
  readonly keys: readonly WaitKey[];
}

export type TaskOutcome =
  | { readonly kind: 'settled' }
  | { readonly kind: 'done'; readonly task: Task }
  | { readonly kind: 'wait'; readonly wait: Wait };

export type Waiter = { readonly table: 'network' | 'node' | 'service' | 'task'; readonly id: Id };

export class WaitingList {
  private readonly byKey = new Map<WaitKey, Map<Id, Waiter>>();
  private readonly byId = new Map<Id, Wait & Waiter>();

  reasonOf(id: Id): string | undefined {
    return this.byId.get(id)?.reason;
  }

  all(): Iterable<Waiter> {
    return this.byId.values();
  }

  set(waiter: Waiter, wait: Wait): void {
    this.delete(waiter.id);
    this.byId.set(waiter.id, { ...wait, ...waiter });
    for (const key of wait.keys) {
      const waiters = this.byKey.get(key) ?? new Map<Id, Waiter>();
      waiters.set(waiter.id, waiter);
      this.byKey.set(key, waiters);
    }
  }

  delete(id: Id): void {
    const wait = this.byId.get(id);
    this.byId.delete(id);
    for (const key of wait?.keys ?? []) {
      const waiters = this.byKey.get(key);
      waiters?.delete(id);
      if (waiters?.size === 0) {
        this.byKey.delete(key);
      }
    }
  }

  /** The objects that have waited longest for the key. They stay listed until `delete` or another `set`. */
  waiters(key: WaitKey, most = Number.POSITIVE_INFINITY): readonly Waiter[] {
    const found: Waiter[] = [];
    for (const waiter of this.byKey.get(key)?.values() ?? []) {
      if (found.length >= most) {
        break;
      }
      found.push(waiter);
    }
    return found;
  }
}
