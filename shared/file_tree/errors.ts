// Errors of archives that are written into a directory.
//
// unsafe-entry       the name of an entry leads out of the directory
// damaged-archive    the archive is malformed, or ends too early
// kind-differs       a directory would replace another file, or the other way round
// ENOSPC, EROFS …    the file system refuses to write a file
import { type ErrorKind, SkeinError } from '../errors.ts';
import { errnoText } from '../system_calls/errors.ts';
import { readable } from './names.ts';

export function climbsOut(name: string): SkeinError {
  return new SkeinError(
    'invalid',
    'unsafe-entry',
    `refusing the archive: entry '${readable(name)}' climbs out of the directory`,
  );
}

export function damagedArchive(why: string, cause?: unknown): SkeinError {
  return new SkeinError('invalid', 'damaged-archive', `the archive is damaged: ${why}`, { cause });
}

export function kindDiffers(name: string, isDirectory: boolean): SkeinError {
  const [old, other] = isDirectory ? ['directory', 'non-directory'] : ['non-directory', 'directory'];
  return new SkeinError(
    'invalid',
    'kind-differs',
    `cannot overwrite ${old} "${readable(name)}" with ${other} of the archive`,
  );
}

const KIND_OF: Readonly<Record<string, ErrorKind>> = {
  ENOSPC: 'exhausted',
  EDQUOT: 'exhausted',
  EROFS: 'denied',
  EACCES: 'denied',
  EPERM: 'denied',
  ENOTDIR: 'invalid',
  ELOOP: 'invalid',
  ENAMETOOLONG: 'invalid',
};

/** Names the file, because the path of a failed call only has numbers of descriptors. */
export function notWritten(name: string, error: unknown): unknown {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  const text = errnoText(code);
  return text === ''
    ? error
    : new SkeinError(KIND_OF[code] ?? 'internal', code, `cannot write '${readable(name)}': ${text}`, {
        cause: error,
      });
}
