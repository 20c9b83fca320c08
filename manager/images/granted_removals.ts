// The copies of needed images that the leader has let a node remove. Such a copy counts as gone before its node reports
// that, so that nodes which ask at the same time cannot rely on each other's copies.
import type { Clock } from '../../shared/clock.ts';
import type { Id } from '../../shared/model/meta.ts';

/** A node that still has the image after this time has not removed it, so its copy counts again. */
const GRANT_MS = 120_000;

export class GrantedRemovals {
  private readonly clock: Clock;
  /** By node and by the id of an image: when the grant ends. */
  private readonly ends = new Map<Id, Map<string, number>>();

  constructor({ clock }: { readonly clock: Clock }) {
    this.clock = clock;
  }

  add(nodeId: Id, imageId: string): void {
    const ofNode = this.ends.get(nodeId) ?? new Map<string, number>();
    this.ends.set(nodeId, ofNode.set(imageId, this.clock.monotonic() + GRANT_MS));
  }

  has(nodeId: Id, imageId: string): boolean {
    return this.clock.monotonic() < (this.ends.get(nodeId)?.get(imageId) ?? -Infinity);
  }

  /** Forgets the node's removals that are done, so that a new copy counts at once. */
  settle(nodeId: Id, isStillKept: (imageId: string) => boolean): void {
    const ofNode = this.ends.get(nodeId);
    for (const imageId of ofNode?.keys() ?? []) {
      if (!isStillKept(imageId)) {
        ofNode?.delete(imageId);
      }
    }
    if (ofNode?.size === 0) {
      this.ends.delete(nodeId);
    }
  }
}
