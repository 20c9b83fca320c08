// The codec of an image's pin. Specs and the catalog of images share it.
import type { ImagePin } from '../../model/image.ts';
import { decodeTime, encodeTime } from '../fields.ts';
import type { ImagePin__Output } from '../generated/skein/v1/ImagePin.ts';
import type { Encoded } from '../schema.ts';

export function encodeImagePin({
  namedAt,
  ownImageNodeIds = [],
  ...pin
}: ImagePin): Encoded<ImagePin__Output> {
  return { ...pin, ownImageNodeIds, namedAtUs: encodeTime(namedAt) };
}

export function decodeImagePin({
  id,
  likeness,
  architecture,
  nodeId,
  namedAtUs,
  ownImageNodeIds,
}: ImagePin__Output): ImagePin {
  return {
    id,
    likeness,
    architecture,
    nodeId,
    namedAt: decodeTime(namedAtUs, 'ImagePin.named_at_us'),
    ...(ownImageNodeIds.length > 0 && { ownImageNodeIds }),
  };
}
