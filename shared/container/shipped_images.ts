// The images that carry a container's large shipped files. They travel between nodes like the container's own image. Pure.
import { FILES_IMAGE_LABEL } from '../api/shipped_files.ts';
import type { ContainerSpec, Mount } from '../model/container.ts';

type Image = Pick<ContainerSpec, 'image' | 'imagePin'>;

/** It has a pin, so that no registry is asked for it. */
export function shippedImageOf({ volume }: Mount): Required<Image> | undefined {
  const [image, id] = /^\S+@(sha256:[0-9a-f]{64})$/.exec(volume?.labels[FILES_IMAGE_LABEL] ?? '') ?? [];
  return image === undefined || id === undefined
    ? undefined
    : { image, imagePin: { id, likeness: id, architecture: '', nodeId: '', namedAt: 0 } };
}

/** All that a node needs to start the container. */
export function imagesOf(spec: ContainerSpec): readonly Image[] {
  return [spec, ...spec.mounts.flatMap((mount) => shippedImageOf(mount) ?? [])];
}
