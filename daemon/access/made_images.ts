// Remembers which images each grant has just built or imported on this node. Such an image has no name yet that says whose it is.
import type { Id } from '../../shared/model/meta.ts';

/** Of all grants. A deploy names each image right after its build. */
const REMEMBERED = 10_000;

export class MadeImages {
  private readonly pairs = new Set<string>();

  add(grantId: Id, imageId: string): void {
    const pair = `${grantId} ${imageId}`;
    this.pairs.delete(pair);
    this.pairs.add(pair);
    if (this.pairs.size > REMEMBERED) {
      const [oldest = ''] = this.pairs;
      this.pairs.delete(oldest);
    }
  }

  has(grantId: Id, imageId: string): boolean {
    return this.pairs.has(`${grantId} ${imageId}`);
  }
}
