// Collects what one build reads, in whatever order its stages run. Pure.
import { createHash } from 'node:crypto';
import type { LocalImage } from '../image/api.ts';
import type { Sources } from './api.ts';

export class BuildSources {
  private readonly facts = new Set<string>();
  private readonly images = new Map<string, LocalImage>();

  /** @param parts plain data that is the same on every node */
  note(...parts: readonly unknown[]): void {
    this.facts.add(JSON.stringify(parts));
  }

  noteImage(name: string, image: LocalImage): void {
    this.images.set(name, image);
  }

  summary(): Sources {
    return {
      digest: digestOf([...this.facts].sort()),
      images: [...this.images]
        .sort(([a], [b]) => (a < b ? -1 : 1))
        .map(([, { id, diffIds, config, repoDigests }]) => ({
          id,
          digest: digestOf([diffIds, config]),
          isPulled: repoDigests.length > 0,
        })),
    };
  }
}

function digestOf(parts: readonly unknown[]): string {
  return createHash('sha256').update(JSON.stringify(parts)).digest('hex');
}
