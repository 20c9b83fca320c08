// Codecs of the catalog and the relay of images. What a node tells of its images stays in the leader's memory and may enter
// specs, so its form and size are checked here.
import type { ImageOrigin, KeptImage } from '../../model/image.ts';
import {
  type FetchImageRequest,
  type ImageClaims,
  type ImageLocation,
  type ImageVerdict,
  type KeptImages,
  type LoneImage,
  MAX_KEPT_ENTRIES,
  MAX_KEPT_NAME,
  type WantedImage,
} from '../../protocol/images.ts';
import { decodeTime, encodeTime, enumCodec, malformed, nonEmpty, required } from '../fields.ts';
import type { ImageOrigin__Output } from '../generated/skein/v1/ImageOrigin.ts';
import type { KeptImage__Output } from '../generated/skein/v1/KeptImage.ts';
import { decodeImagePin, encodeImagePin } from '../objects/image_pin.ts';
import { messages } from '../messages.ts';
import { bytesCodec, type Encoded } from '../schema.ts';

const DIGEST = /^sha256:[0-9a-f]{64}$/;
/** It becomes a part of a path. */
const PART = /^(?:contents|sha256:[0-9a-f]{64})$/;
const WORD = /^[\w-]{0,64}$/;
const NAME = new RegExp(`^[!-~]{1,${MAX_KEPT_NAME}}$`);

const origins = enumCodec<ImageOrigin__Output, ImageOrigin>()({
  IMAGE_ORIGIN_UNSPECIFIED: undefined,
  IMAGE_ORIGIN_MADE: 'made',
  IMAGE_ORIGIN_PULLED: 'pulled',
  IMAGE_ORIGIN_COPIED: 'copied',
});

function matching(text: string, form: RegExp, field: string): string {
  if (!form.test(text)) {
    throw malformed(field, 'has a wrong form');
  }
  return text;
}

function encodeKept(image: KeptImage): Encoded<KeptImage__Output> {
  return {
    ...image,
    origin: origins.encode(image.origin),
    names: image.names.map(({ name, origin, namedAt }) => ({
      name,
      origin: origins.encode(origin),
      namedAtUs: encodeTime(namedAt),
    })),
  };
}

function decodeKept(wire: KeptImage__Output): KeptImage {
  return {
    id: matching(wire.id, DIGEST, 'KeptImage.id'),
    likeness: matching(wire.likeness, WORD, 'KeptImage.likeness'),
    // An image may name any processor. A strange one must not hide the other images of its node.
    architecture: WORD.test(wire.architecture) ? wire.architecture : '',
    origin: origins.decode(wire.origin, 'KeptImage.origin'),
    names: wire.names.map(({ name, origin, namedAtUs }) => ({
      name: matching(name, NAME, 'ImageName.name'),
      origin: origins.decode(origin, 'ImageName.origin'),
      namedAt: decodeTime(namedAtUs, 'ImageName.named_at_us'),
    })),
  };
}

function wantedOf({ name, pinnedId }: WantedImage): WantedImage {
  return { name, pinnedId };
}

export const keptImages = bytesCodec(
  messages.message('KeptImages'),
  ({ images, isRemoving = false }: KeptImages) => ({ images: images.map(encodeKept), isRemoving }),
  ({ images, isRemoving }): KeptImages => {
    if (images.reduce((sum, { names }) => sum + 1 + names.length, 0) > MAX_KEPT_ENTRIES) {
      throw malformed('KeptImages.images', `has more than ${MAX_KEPT_ENTRIES} images and names`);
    }
    return { images: images.map(decodeKept), ...(isRemoving && { isRemoving }) };
  },
);

export const imageVerdicts = bytesCodec(
  messages.message('ImageVerdicts'),
  (verdicts: readonly ImageVerdict[]) => ({ verdicts }),
  ({ verdicts }): readonly ImageVerdict[] =>
    verdicts.map(({ id, service, isPinned, isElsewhere, isMadeElsewhere, isScarce }) => ({
      id,
      service,
      isPinned,
      isElsewhere,
      isMadeElsewhere,
      isScarce,
    })),
);

export const wantedImage = bytesCodec(messages.message('WantedImage'), wantedOf, wantedOf);

export const imageLocation = bytesCodec(
  messages.message('ImageLocation'),
  (location: ImageLocation) => location,
  ({ id, sources, isComplete }): ImageLocation => ({
    id: id === '' ? '' : matching(id, DIGEST, 'ImageLocation.id'),
    sources: sources.map(({ nodeId, hostname, relay }) => ({ nodeId, hostname, relay })),
    isComplete,
  }),
);

export const findImageRequest = bytesCodec(
  messages.message('FindImageRequest'),
  ({ name }: { readonly name: string }) => ({ name }),
  ({ name }) => ({ name }),
);

export const imageClaims = bytesCodec(
  messages.message('ImageClaims'),
  (found: ImageClaims) => ({
    ...found,
    claims: found.claims.map((claim) => ({ ...claim, pin: encodeImagePin(claim.pin) })),
  }),
  ({ claims, silentManager, upgradeProblem, keepsOwnImages }): ImageClaims => ({
    claims: claims.map(({ pin, hostname, isManager, isPulled }) => ({
      pin: decodeImagePin(required(pin, 'ImageClaim.pin')),
      hostname,
      isManager,
      isPulled,
    })),
    silentManager,
    upgradeProblem,
    keepsOwnImages,
  }),
);

export const loneImages = bytesCodec(
  messages.message('LoneImages'),
  (images: readonly LoneImage[]) => ({
    images: images.map(({ remedy, ...image }) => ({
      ...image,
      command: remedy?.command ?? '',
      isForHolder: remedy?.isForHolder ?? false,
    })),
  }),
  ({ images }): readonly LoneImage[] =>
    images.map(({ name, service, hostname, obstacle, command, isForHolder }) => ({
      name,
      service,
      hostname,
      obstacle,
      ...(command !== '' && { remedy: { command, isForHolder } }),
    })),
);

export const fetchImageRequest = bytesCodec(
  messages.message('FetchImageRequest'),
  (request: FetchImageRequest) => request,
  (wire): FetchImageRequest => ({
    wanted: wantedOf(required(wire.wanted, 'FetchImageRequest.wanted')),
    nodeId: nonEmpty(wire.nodeId, 'FetchImageRequest.node_id'),
    part: matching(wire.part, PART, 'FetchImageRequest.part'),
  }),
);
