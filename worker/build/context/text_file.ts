// Reads the Dockerfile and .dockerignore of a context. Links are followed within the context only.
import { readFile, stat } from 'node:fs/promises';
import { SkeinError } from '../../../shared/errors.ts';
import { NotText, readTypedText } from '../../../shared/formats/typed_text.ts';
import { resolveInRoot } from '../../runtime/bundle/rootfs.ts';

/** A larger file is no Dockerfile. */
export const TEXT_MAX_BYTES = 1024 * 1024;

/** Undefined if there is no such file. @throws SkeinError `bad-dockerfile` */
export async function readTextIn(root: string, name: string): Promise<string | undefined> {
  const path = await resolveInRoot(root, name);
  const status = await stat(path).catch(() => undefined);
  if (status?.isFile() !== true) {
    return undefined;
  }
  if (status.size > TEXT_MAX_BYTES) {
    throw new SkeinError('invalid', 'bad-dockerfile', `${name} has more than ${TEXT_MAX_BYTES} bytes`);
  }
  return decodeText(await readFile(path), name);
}

export function decodeText(bytes: Uint8Array, name: string): string {
  try {
    return readTypedText(bytes);
  } catch (error) {
    throw error instanceof NotText
      ? new SkeinError('invalid', 'bad-dockerfile', `${name} ${error.message}`)
      : error;
  }
}
