// Images that no registry has. The leader knows which node keeps which image, and any manager relays their parts. A node gets
// only the images of its own tasks, and the second copies that the leader gives it.
import type { ImagePin, KeptImage } from '../model/image.ts';
import type { Id } from '../model/meta.ts';
import type { ChannelMessage } from './channels.ts';
import type { CallContext } from './peer.ts';

/** Images and names together in one message. With names of the greatest length, it stays below MAX_MESSAGE_BYTES. */
export const MAX_KEPT_ENTRIES = 6_000;
/** Characters of a name that the cluster knows. A path and a tag have 383 at most. */
export const MAX_KEPT_NAME = 600;
/** The part of an image that lists its blobs. Every other part is named by its digest. */
export const CONTENTS = 'contents';

export interface KeptImages {
  readonly images: readonly KeptImage[];
  /** For `review`: the caller removes each image that is not scarce, also one that a service needs. */
  readonly isRemoving?: boolean;
}

export interface ImageVerdict {
  readonly id: string;
  /** A service that runs the image or could roll back to it. Empty: none. */
  readonly service: string;
  /** The service has a pin to it, and so would ask no registry, also if the image was pushed later. */
  readonly isPinned: boolean;
  /** Another node that is up has it. */
  readonly isElsewhere: boolean;
  /** Such a node made it, so its disk policy keeps it. */
  readonly isMadeElsewhere: boolean;
  /** A service needs it, and this is one of its last two copies. */
  readonly isScarce: boolean;
}

export interface WantedImage {
  /** As in the spec of the task. */
  readonly name: string;
  /** Empty for a task without a pin. */
  readonly pinnedId: string;
}

export interface ImageSource {
  readonly nodeId: Id;
  readonly hostname: string;
  /** Address of the manager to fetch at. Empty: the leader. */
  readonly relay: string;
}

export interface ImageLocation {
  /** Empty if the name means no image in the cluster. */
  readonly id: string;
  readonly sources: readonly ImageSource[];
  /** False while nodes that are up have not told this leader of their images. */
  readonly isComplete: boolean;
}

/** A node's word that one of its images has a name. */
export interface ImageClaim {
  readonly pin: ImagePin;
  readonly hostname: string;
  readonly isManager: boolean;
  /** The name came from a registry. */
  readonly isPulled: boolean;
}

export interface ImageClaims {
  /** Of the workers that pulled the name, only one is listed. */
  readonly claims: readonly ImageClaim[];
  /** Host name of a manager whose images are unknown. Empty: none. */
  readonly silentManager: string;
  /** Why services cannot have pins yet. Empty: they can. */
  readonly upgradeProblem: string;
  /** Every manager knows a pin's `ownImageNodeIds`. */
  readonly keepsOwnImages: boolean;
}

/** A needed image that no registry has and only one node has, in a cluster of several. */
export interface LoneImage {
  readonly name: string;
  readonly service: string;
  readonly hostname: string;
  /** Why it has no second copy. Empty while that is on its way. */
  readonly obstacle: string;
  /** Present if the leader will not copy it as things are. The command is for a manager, or for the node with the image. */
  readonly remedy?: { readonly command: string; readonly isForHolder: boolean };
}

/** Served by the leader, from memory. */
export interface ImageCatalogService {
  report(request: KeptImages, context: CallContext): Promise<void>;
  review(request: KeptImages, context: CallContext): Promise<readonly ImageVerdict[]>;
  /** @throws SkeinError `image-not-yours` */
  locate(request: WantedImage, context: CallContext): Promise<ImageLocation>;
  /** @param request a full name with a tag, or an id */
  find(request: { readonly name: string }, context: CallContext): Promise<ImageClaims>;
  /** Images that services run come before those of rollbacks. */
  listLone(context: CallContext): Promise<readonly LoneImage[]>;
}

export interface FetchImageRequest {
  readonly wanted: WantedImage;
  readonly nodeId: Id;
  readonly part: string;
}

/** Served by every manager. */
export interface ImageRelayService {
  /**
   * Yields `data` only: the part in zstd. Its bytes are valid until the next message is taken.
   * @throws SkeinError `image-not-yours`, `image-source-busy`, `image-source-failed`
   */
  fetch(request: FetchImageRequest, context: CallContext): AsyncIterable<ChannelMessage>;
}
