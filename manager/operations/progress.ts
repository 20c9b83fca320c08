// How far each running operation has come, and whether a client follows it. It changes too often for the log, so only the
// leader's memory has it.
import type { Id } from '../../shared/model/meta.ts';
import type { PartProgress } from '../../shared/model/operation.ts';
import { same } from '../../shared/model/same.ts';

interface Shown {
  readonly parts: readonly PartProgress[];
  /** Counts the changes. */
  readonly count: number;
}

const NOTHING: Shown = { parts: [], count: 0 };

export class OperationProgress {
  private readonly shown = new Map<Id, Shown>();
  private readonly followed = new Map<Id, number>();
  private readonly awaited = new Map<Id, number>();
  private readonly listeners = new Set<(id: Id) => void>();

  get(id: Id): Shown {
    return this.shown.get(id) ?? NOTHING;
  }

  set(id: Id, parts: readonly PartProgress[]): void {
    const before = this.get(id);
    if (!same(before.parts, parts)) {
      this.shown.set(id, { parts, count: before.count + 1 });
      for (const listener of this.listeners) {
        listener(id);
      }
    }
  }

  /** @returns a function that ends this */
  watch(listener: (id: Id) => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /** @param at of the monotonic clock */
  noteFollower(id: Id, at: number): void {
    this.followed.set(id, at);
  }

  /** When a client last asked this leader about the operation. One that follows it asks every few seconds. */
  followedAt(id: Id): number | undefined {
    return this.followed.get(id);
  }

  /** @param at of the monotonic clock */
  noteWaiter(id: Id, at: number): void {
    this.awaited.set(id, at);
  }

  /** When a client last said that it needs the operation's claim. */
  awaitedAt(id: Id): number | undefined {
    return this.awaited.get(id);
  }

  forget(id: Id): void {
    this.awaited.delete(id);
    this.shown.delete(id);
    this.followed.delete(id);
  }

  clear(): void {
    this.shown.clear();
    this.followed.clear();
    this.awaited.clear();
  }
}
