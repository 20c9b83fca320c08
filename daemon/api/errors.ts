// The one place where an error becomes an HTTP status.
import { type ErrorKind, SkeinError } from '../../shared/errors.ts';
import { isDiskFull } from '../../worker/kernel/files/full_disk.ts';

const STATUS: Readonly<Record<ErrorKind, number>> = {
  invalid: 400,
  unauthenticated: 401,
  denied: 403,
  'not-found': 404,
  'already-exists': 409,
  conflict: 409,
  exhausted: 507,
  internal: 500,
  'not-implemented': 501,
  unavailable: 503,
  timeout: 503,
};

export function httpStatus(error: unknown): number {
  return error instanceof SkeinError ? STATUS[error.kind] : 500;
}

/** Any call may meet a full disk, and that is no defect of skein. Other errors stay as they are. */
export function nameFullDisk<T>(error: T): T | SkeinError {
  if (error instanceof SkeinError || !isDiskFull(error)) {
    return error;
  }
  const message = "no space left on device: 'skein system df --verbose' shows what fills the disk";
  return new SkeinError('exhausted', 'disk-full', message, { cause: error });
}

export function notImplemented(what: string): SkeinError {
  return new SkeinError('not-implemented', 'not-implemented', `not implemented: ${what}`);
}
