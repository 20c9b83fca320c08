// Tells the images that a pull can bring from those that only the cluster's nodes have. A spec does not show this, because
// an image's id looks like a registry's digest.
import { isImageId, parseNameIfValid, tagOf } from '../../../shared/image_reference.ts';
import type { ImageClaims } from '../../../shared/protocol/images.ts';

/**
 * @param find asks the leader's catalog, once for each image. Undefined: it gave no answer.
 * @returns a filter that drops the images which nodes have and none has pulled
 */
export function pullableFilter(
  find: (name: string) => Promise<Pick<ImageClaims, 'claims'> | undefined>,
): (images: readonly string[]) => Promise<readonly string[]> {
  const answers = new Map<string, Promise<boolean>>();
  const isPullable = async (image: string): Promise<boolean> => {
    const name = isImageId(image) ? undefined : parseNameIfValid(image)?.digest || tagOf(image);
    if (name === undefined) {
      return false;
    }
    const claims = (await find(name))?.claims ?? [];
    return claims.length === 0 || claims.some(({ isPulled }) => isPulled);
  };
  return async (images) => {
    const pullable: string[] = [];
    for (const image of images) {
      const answer = answers.get(image) ?? isPullable(image);
      answers.set(image, answer);
      if (await answer) {
        pullable.push(image);
      }
    }
    return pullable;
  };
}
