// The image of a container as `docker ps` shows it.
import { familiarName, parseNameIfValid, withDefaultTag } from '../../../../shared/image_reference.ts';
import type { LocalImage } from '../../../../worker/image/api.ts';

/**
 * The short form of the name that the container was made with, or the image's id when another image has the name now.
 * @param image absent when it is no longer on this node
 */
export function shownImage(asked: string, image: LocalImage | undefined): string {
  const name = parseNameIfValid(asked);
  if (name === undefined) {
    return asked;
  }
  const isStillItsName =
    image === undefined ||
    name.digest !== '' ||
    image.repoTags.includes(familiarName(withDefaultTag(name))) ||
    image.id.startsWith(`sha256:${asked}`);
  return isStillItsName ? familiarName(name) : image.id;
}
