// The query parameter `platform` of image calls: a JSON platform of the OCI specification. An image here has one
// platform, so the parameter can only confirm it.
import { SkeinError } from '../../../shared/errors.ts';
import { fieldOf } from '../../../shared/json_fields.ts';
import type { LocalImage } from '../../../worker/image/api.ts';
import { localPlatform } from '../../../worker/image/platform.ts';
import { notImplemented } from '../errors.ts';

/** @param platform as sent, or empty. @throws SkeinError `bad-platform`, `image-not-found` */
export function requirePlatform(image: LocalImage, reference: string, platform: string): void {
  if (platform === '') {
    return;
  }
  const wanted = parsePlatform(platform);
  if (wanted.os !== image.os || wanted.architecture !== image.architecture) {
    throw new SkeinError(
      'not-found',
      'image-not-found',
      `image ${reference} is for ${image.os}/${image.architecture}, not for ${wanted.os}/${wanted.architecture}`,
    );
  }
}

/** An archive of several platforms gives this node's image. @throws SkeinError `bad-platform`, `not-implemented` */
export function requireLocalPlatform(platform: string): void {
  const [wanted, local] = [parsePlatform(platform), localPlatform()];
  if (wanted.os !== local.os || wanted.architecture !== local.architecture) {
    throw notImplemented(`loading images for another platform (${wanted.os}/${wanted.architecture})`);
  }
}

function parsePlatform(text: string): { readonly os: string; readonly architecture: string } {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    json = undefined;
  }
  const field = (name: string): unknown => fieldOf(json, name);
  const [os, architecture] = [field('os'), field('architecture')];
  if (typeof os !== 'string' || typeof architecture !== 'string') {
    throw new SkeinError(
      'invalid',
      'bad-platform',
      `invalid platform '${text}': it takes JSON such as {"os":"linux","architecture":"arm64"}`,
    );
  }
  return { os, architecture };
}
