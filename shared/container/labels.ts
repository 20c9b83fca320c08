// The limit of an object's labels. Only requests are checked, so that stored objects with more still open. Pure.
import { SkeinError } from '../errors.ts';
import type { ContainerSpec } from '../model/container.ts';

type Labels = Readonly<Record<string, string>>;

/** All labels of one object: far above real use, far below the size of a raft entry. */
const MAX_LABELS_BYTES = 256 * 1024;

export function labelsProblem(labels: Labels): string | undefined {
  const bytes = Object.entries(labels).reduce(
    (sum, [key, value]) => sum + Buffer.byteLength(key) + Buffer.byteLength(value),
    0,
  );
  return bytes > MAX_LABELS_BYTES
    ? `labels take ${bytes} bytes: at most ${MAX_LABELS_BYTES} are allowed`
    : undefined;
}

/** @throws SkeinError `bad-field` */
export function limitedLabels(labels: Labels): Labels {
  const problem = labelsProblem(labels);
  if (problem !== undefined) {
    throw new SkeinError('invalid', 'bad-field', problem);
  }
  return labels;
}

/** The labels of a container, and of each volume that it makes. */
export function labelSetsOf({ labels, mounts }: ContainerSpec): readonly Labels[] {
  return [labels, ...mounts.map(({ volume }) => volume?.labels ?? {})];
}
