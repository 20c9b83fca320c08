// Reads the Dockerfile and .dockerignore of a context. Links are followed within the context only.
import { isUtf8 } from 'node:buffer';
import { readFile, stat } from 'node:fs/promises';
import { SkeinError } from '../../../shared/errors.ts';
import { IgnoreRules } from '../../../shared/file_tree/ignore_rules.ts';
import { bytesOf, textOf } from '../../../shared/file_tree/names.ts';
import { BadPattern } from '../../../shared/formats/glob.ts';
import { NotText, readTypedText } from '../../../shared/formats/typed_text.ts';
import { resolveInRoot } from '../../runtime/bundle/rootfs.ts';

export const IGNORE_FILE = '.dockerignore';
/** A larger file is no Dockerfile. */
export const TEXT_MAX_BYTES = 1024 * 1024;

/** Undefined if there is no such file. @throws SkeinError `bad-dockerfile` */
export async function readTextIn(root: string, name: string): Promise<string | undefined> {
  const path = await resolveInRoot(root, name);
  const status = await stat(path).catch(() => undefined);
  if (status?.isFile() !== true) {
    return undefined;
  }
  checkTextSize(status.size, name);
  return decodeText(await readFile(path), name);
}

export function checkTextSize(sizeBytes: number, name: string): void {
  if (sizeBytes > TEXT_MAX_BYTES) {
    throw new SkeinError('invalid', 'bad-dockerfile', `${name} has more than ${TEXT_MAX_BYTES} bytes`);
  }
}

export function noDockerfile(name: string): SkeinError {
  return new SkeinError('invalid', 'no-dockerfile', `Cannot locate specified Dockerfile: ${name}`);
}

export function readRules(text = ''): IgnoreRules {
  try {
    return new IgnoreRules(text);
  } catch (error) {
    throw error instanceof BadPattern ? new SkeinError('invalid', 'bad-ignore-file', error.message) : error;
  }
}

export function decodeText(bytes: Uint8Array, name: string): string {
  try {
    return readTypedText(withReadableComments(bytes));
  } catch (error) {
    throw error instanceof NotText
      ? new SkeinError('invalid', 'bad-dockerfile', `${name} ${error.message}`)
      : error;
  }
}

/** A comment that is no UTF-8 counts as ISO 8859-1. Lines of UTF-16 have zero bytes, and stay. */
function withReadableComments(bytes: Uint8Array): Uint8Array {
  return bytesOf(
    textOf(bytes).replace(/^[ \t]*#[^\0\r\n]*$/gm, (line) =>
      isUtf8(bytesOf(line)) ? line : textOf(Buffer.from(line)),
    ),
  );
}
