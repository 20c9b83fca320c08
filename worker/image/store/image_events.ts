// The events of images, with the ids, names and labels that Docker's have. Pure.
import { familiarName, parseReference, repositoryOf } from '../../../shared/image_reference.ts';
import type { NodeEvent } from '../../events/api.ts';
import type { LocalImage } from '../api.ts';

type NamedImage = Pick<LocalImage, 'id' | 'repoTags' | 'repoDigests' | 'config'>;

/** @param name absent: the image's id, as Docker says it for all but `tag` */
export function imageEvent(
  action: 'delete' | 'import' | 'load' | 'save' | 'tag' | 'untag',
  { id, config }: NamedImage,
  name = id,
): NodeEvent {
  return { type: 'image', action, id, attributes: { ...config.labels, name } };
}

/** Events of a transfer from or to a registry go by the reference, not by the image's id. */
export function registryEvent(action: 'pull' | 'push', reference: string, image: NamedImage): NodeEvent {
  const parsed = parseReference(reference);
  const name = familiarName(repositoryOf(parsed));
  return { type: 'image', action, id: familiarName(parsed), attributes: { ...image.config.labels, name } };
}

/**
 * One event for each name that was removed, and one for each deleted image.
 * @param before the images as they were
 */
export function removalEvents(
  before: readonly NamedImage[],
  { untagged, deleted }: { readonly untagged: readonly string[]; readonly deleted: readonly string[] },
): readonly NodeEvent[] {
  const [names, ids] = [new Set(untagged), new Set(deleted)];
  return before.flatMap((image) => [
    ...[...image.repoTags, ...image.repoDigests]
      .filter((name) => names.has(name))
      .map(() => imageEvent('untag', image)),
    ...(ids.has(image.id) ? [imageEvent('delete', image)] : []),
  ]);
}
