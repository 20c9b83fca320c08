// Decides whether a service keeps its image after a build. Two builds of the same sources give different images, unless
// they share a cache. So each service notes the sources of its image in a label. Pure.
import { createHash } from 'node:crypto';
import type { BuildSourcesJson } from '../../shared/api/build_sources.ts';

export interface Recipe {
  /** A digest of all that the build has read, except images from registries. */
  readonly own: string;
  /** A digest of those images. Each manager has the version of the day on which it first needed them. */
  readonly pulled: string;
  /** The manager that has built. */
  readonly nodeId: string;
}

/** @param siblings the recipes of the project's earlier builds, by the ids of their images. An image may begin FROM one */
export function recipeOf(
  { Digest, Images }: BuildSourcesJson,
  nodeId: string,
  siblings: ReadonlyMap<string, Recipe>,
): Recipe {
  const own = [Digest];
  const pulled: string[] = [];
  for (const image of Images) {
    const sibling = siblings.get(image.ID);
    if (sibling !== undefined) {
      own.push(sibling.own);
      pulled.push(sibling.pulled);
    } else {
      (image.Pulled ? pulled : own).push(image.Digest);
    }
  }
  return { own: digestOf(own), pulled: digestOf(pulled), nodeId };
}

function digestOf(parts: readonly string[]): string {
  return createHash('sha256').update(parts.join(' ')).digest('hex').slice(0, 32);
}

/** The label names its image, because `service update --image` leaves it as it is. */
export function recipeLabel(reference: string, { own, pulled, nodeId }: Recipe): string {
  return [reference, own, pulled, nodeId].join(' ');
}

/**
 * `other-base`: the sources are the same, and this manager merely has another version of a base image.
 * @param wantsNewest the file asks for the newest base images
 */
export function compareBuild(
  running: { readonly reference: string; readonly recipe?: string | undefined },
  built: Recipe,
  wantsNewest: boolean,
): 'same' | 'other-base' | 'changed' {
  const [reference, own, pulled, nodeId] = running.recipe?.split(' ') ?? [];
  if (reference !== running.reference || own !== built.own) {
    return 'changed';
  }
  if (pulled === built.pulled) {
    return 'same';
  }
  // On one manager, a base image changes only because somebody has pulled it.
  return wantsNewest || nodeId === built.nodeId ? 'changed' : 'other-base';
}
