// Which paths a source of COPY names. The copy and its key in the cache both ask here, so they cannot disagree. Pure.
import { posix } from 'node:path';
import { Glob, hasWildcard } from '../../../shared/formats/glob.ts';
import { readable, textOf } from '../../../shared/file_tree/names.ts';

/** The path with one character for each byte. */
export function bytePath(text: string): string {
  return textOf(Buffer.from(text));
}

/** The paths in order, with one character for each byte. They need not exist. @throws BadPattern */
export function sourcePaths(
  pattern: string,
  namesAt: (path: string) => readonly string[],
): readonly string[] {
  let paths = ['/'];
  for (const part of posix.resolve('/', pattern).split('/')) {
    const glob = hasWildcard(part) ? Glob.withinFolders(part) : undefined;
    paths = paths.flatMap((path) => {
      const names =
        glob === undefined ? [bytePath(part)] : namesAt(path).filter((name) => glob.matches(readable(name)));
      return names.toSorted().map((name) => posix.join(path, name));
    });
  }
  return paths;
}
