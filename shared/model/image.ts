// What the cluster knows of images that no registry has: which one a service runs, and which ones a node keeps.
import type { Id } from './meta.ts';

/** The image that a name meant when a service was created or updated. It does what the digest of a registry does. */
export interface ImagePin {
  /** `sha256:…` of the image's config, which has the digests of all layers. */
  readonly id: string;
  /** Equal for images with the same files and settings. Two imports of one archive differ only in their times. */
  readonly likeness: string;
  /** As images name it: `amd64`. */
  readonly architecture: string;
  /** The node where the image got the name. */
  readonly nodeId: Id;
  /** When it got the name, epoch ms. 0 for a worker, because its word must not outrank a manager's. */
  readonly namedAt: number;
  /** Nodes with another processor that made an image of this name for it. They run their own. Never empty. */
  readonly ownImageNodeIds?: readonly Id[];
}

/** `made`: built, loaded, imported, committed or tagged on the node. `copied`: it came from another node. */
export type ImageOrigin = 'made' | 'pulled' | 'copied';

export interface ImageName {
  /** In the full form, with a tag or a digest. */
  readonly name: string;
  readonly origin: ImageOrigin;
  /** Epoch ms. */
  readonly namedAt: number;
}

/** An image in the store of a node. */
export interface KeptImage extends Pick<ImagePin, 'id' | 'likeness' | 'architecture'> {
  readonly origin: ImageOrigin;
  readonly names: readonly ImageName[];
}

export function pinOf({ id, likeness, architecture }: KeptImage, nodeId: Id, namedAt: number): ImagePin {
  return { id, likeness, architecture, nodeId, namedAt };
}
