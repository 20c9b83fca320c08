// The rejections of a large service after a plan that saw only some slots. A copy of all of them for each plan would cost
// quadratic time when every replica crashes.
import type { Rejection, Rejections } from './rejections.ts';

export class RevisedRejections implements Rejections {
  readonly size: number;
  /** Shared with the versions before and after this one. */
  private readonly base: Map<string, Rejection>;
  /** Undefined removes one. They join the base only when this version is revised, because a plan is often thrown away. */
  private readonly own = new Map<string, Rejection | undefined>();

  /**
   * @param before stays as it is. Versions before it, and their other revisions, must not be used any more.
   * @param seen the keys whose rejections are now those of `noted`
   */
  constructor(before: Rejections, seen: Iterable<string>, noted: Rejections) {
    this.base = before instanceof RevisedRejections ? before.join() : new Map(before);
    for (const key of seen) {
      this.own.set(key, undefined);
    }
    for (const [key, rejection] of noted) {
      this.own.set(key, rejection);
    }
    this.size = this.base.size + noted.size - [...this.own.keys()].filter((key) => this.base.has(key)).length;
  }

  get(key: string): Rejection | undefined {
    return this.own.has(key) ? this.own.get(key) : this.base.get(key);
  }

  has(key: string): boolean {
    return this.get(key) !== undefined;
  }

  [Symbol.iterator](): Iterator<[string, Rejection]> {
    return this.writeInto(new Map(this.base)).entries();
  }

  private join(): Map<string, Rejection> {
    this.writeInto(this.base);
    this.own.clear();
    return this.base;
  }

  private writeInto(all: Map<string, Rejection>): Map<string, Rejection> {
    for (const [key, rejection] of this.own) {
      if (rejection === undefined) {
        all.delete(key);
      } else {
        all.set(key, rejection);
      }
    }
    return all;
  }
}
