// Reads `x-skein-data`: the paths of a project that hold data. A deploy fills them once, and then leaves them alone.
import { relative, resolve } from 'node:path';
import { isAmong } from '../../../shared/api/shipped_files.ts';
import { ComposeError } from '../compose/errors.ts';
import type { LoadedProject } from '../compose/load.ts';
import { DATA_KEY } from '../compose/project.ts';

/** `./data`, `.` or `../shared`. */
export function projectPath(directory: string, absolute: string): string {
  const path = relative(directory, absolute);
  return path === '' ? '.' : /^\.\.(?:\/|$)/.test(path) ? path : `./${path}`;
}

/** @param written the absolute paths of the relative binds that a service writes */
export function readDataPaths(
  { project, directory, locate }: LoadedProject,
  written: readonly string[],
): { readonly paths: readonly string[]; readonly strays: readonly number[] } {
  const listed = project[DATA_KEY] ?? [];
  if (!Array.isArray(listed)) {
    throw new ComposeError(locate([DATA_KEY]), 'must be a list of paths, such as [./uploads]');
  }
  const absolute = listed.map((path: unknown, index) => {
    if (typeof path !== 'string' || !/^[^/~\n][^\n]*$/.test(path)) {
      throw new ComposeError(locate([DATA_KEY, index]), 'must be a path of the project, such as ./uploads');
    }
    return resolve(directory, path);
  });
  const isBound = (path: string) => isAmong(path, written) || written.some((one) => isAmong(one, [path]));
  return {
    paths: [...new Set(absolute.map((path) => projectPath(directory, path)))].sort(),
    strays: [...absolute.keys()].filter((index) => !isBound(absolute[index] ?? '')),
  };
}
