// Which nodes can run an image that no registry has. Such an image is for one processor, which its pin names. Pure.
import type { ImagePin } from '../image.ts';
import type { Node } from '../node.ts';
import type { TaskSpec } from '../service.ts';
import { placementAllows } from './placement_allows.ts';

/** The names that images use, by those of `uname -m`. */
const IMAGE_NAMES: ReadonlyMap<string, string> = new Map([
  ['x86_64', 'amd64'],
  ['x86-64', 'amd64'],
  ['aarch64', 'arm64'],
  ['i386', '386'],
  ['i686', '386'],
  ['armv7l', 'arm'],
  ['armhf', 'arm'],
  ['armel', 'arm'],
]);

/** A 64-bit processor also runs the programs of its 32-bit relative. */
const ALSO_RUNS: ReadonlyMap<string, string> = new Map([
  ['amd64', '386'],
  ['arm64', 'arm'],
]);

/** `amd64` for `x86_64`, and `arm64` for `aarch64`. */
export function processorName(architecture: string): string {
  const lower = architecture.toLowerCase();
  return IMAGE_NAMES.get(lower) ?? lower;
}

/** Empty if the node has not described itself yet. */
export function processorOf({ description }: Node): string {
  return processorName(description?.platform.architecture ?? '');
}

/** True also if the image or the node names no processor, and if the node has made an image of its own. */
export function canRun(
  node: Node,
  image: Pick<ImagePin, 'architecture' | 'ownImageNodeIds'> | undefined,
): boolean {
  if (image === undefined || image.architecture === '') {
    return true;
  }
  const wanted = processorName(image.architecture);
  const own = processorOf(node);
  return (
    own === '' ||
    own === wanted ||
    ALSO_RUNS.get(own) === wanted ||
    image.ownImageNodeIds?.includes(node.id) === true
  );
}

/** True if the node meets the task's constraints and can run its image. */
export function suitsTask({ placement, container }: TaskSpec, node: Node): boolean {
  return placementAllows(placement, node) && canRun(node, container.imagePin);
}
