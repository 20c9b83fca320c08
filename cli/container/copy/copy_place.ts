// Where copied files go, and the name they get there: Docker's rules for `cp`, for both directions. Pure.
import { posix } from 'node:path';
import { CliError } from '../../errors.ts';

export interface CopySource {
  /** The last component of its path, `.` for what a directory has. */
  readonly base: string;
  readonly isDirectory: boolean;
}

export interface CopyDestination {
  readonly path: string;
  /** Undefined if nothing is there. */
  readonly isDirectory: boolean | undefined;
}

export interface CopyPlace {
  /** The directory to unpack into. */
  readonly directory: string;
  /** The name of the copied file or directory in it. */
  readonly name: string;
}

/** The last component of a path. `a/.` is what `a` has, without `a` itself. */
export function baseOf(path: string): string {
  return /(?:^|\/)\.$/.test(path) ? '.' : posix.basename(path);
}

export function copyPlace(source: CopySource, { path, isDirectory }: CopyDestination): CopyPlace {
  if (isDirectory === true) {
    return { directory: path, name: source.base };
  }
  if (isDirectory === false && source.isDirectory) {
    throw new CliError('cannot copy directory');
  }
  if (isDirectory === undefined && !source.isDirectory && /\/\.?$/.test(path)) {
    throw new CliError('no such directory');
  }
  const clean = posix.normalize(path).replace(/(?<=.)\/$/, '');
  return { directory: posix.dirname(clean), name: posix.basename(clean) };
}

/** `CONTAINER:PATH`, or a path of this machine. A local name with a colon is written as `./a:b`. */
export function splitArgument(text: string): { readonly container?: string; readonly path: string } {
  const colon = text.indexOf(':');
  return colon < 1 || /^[/.]/.test(text)
    ? { path: text }
    : { container: text.slice(0, colon), path: text.slice(colon + 1) };
}
