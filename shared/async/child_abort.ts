// An AbortController whose signal also follows other signals.
//
// Use it instead of `AbortSignal.any`. A signal made by `any` stays in memory for as long as a parent lives,
// unless all its listeners are removed.

/**
 * @example
 * const child = new ChildAbort(request.signal);
 * const timer = clock.after(5_000, () => child.abort(new Error('too late')));
 * try {
 *   await work(child.signal);
 * } finally {
 *   timer.cancel();
 *   child.release();
 * }
 */
export class ChildAbort {
  private readonly controller = new AbortController();
  private readonly parents: readonly AbortSignal[];
  private readonly follow = (): void => this.abort(this.parents.find(({ aborted }) => aborted)?.reason);

  /** Is aborted with the first parent that is, for the same reason. That may be at once. */
  constructor(...parents: readonly AbortSignal[]) {
    this.parents = parents;
    if (parents.some(({ aborted }) => aborted)) {
      this.follow();
      return;
    }
    for (const parent of parents) {
      parent.addEventListener('abort', this.follow, { once: true });
    }
  }

  get signal(): AbortSignal {
    return this.controller.signal;
  }

  /** Aborts this signal alone; the parents are not affected. A second call does nothing. */
  abort(reason?: unknown): void {
    this.release();
    this.controller.abort(reason);
  }

  /** Call this when the work is done. It removes the listeners from the parents, which may live much longer. */
  release(): void {
    for (const parent of this.parents) {
      parent.removeEventListener('abort', this.follow);
    }
  }
}
