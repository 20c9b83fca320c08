// The names that `stack deploy` gives to the images that it makes. Each is derived from the image's content, so it never moves.
import { carrierName } from './shipped_files.ts';

/** Each build has a tag of its own, so that it cannot reach a service before the deploy says so. */
export function builtTag(id: string): string {
  return `build-${id.replace('sha256:', '').slice(0, 12)}`;
}

export function isBuiltImage(reference: string): boolean {
  return /:build-[0-9a-f]{12}$/.test(reference);
}

/** True for the name of a build, or of an image that carries shipped files. */
export function isDeployedName(name: string): boolean {
  return isBuiltImage(name) || name.startsWith(carrierName(''));
}
