// Which paths a source of COPY names. The copy and its key in the cache both ask here, so they cannot disagree. Pure.
import { posix } from 'node:path';
import { Glob, hasWildcard } from '../../../shared/formats/glob.ts';
import { readable, textOf } from '../../../shared/file_tree/names.ts';
import { IgnoreRules } from '../../../shared/file_tree/ignore_rules.ts';
import type { Selection } from './job.ts';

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

/** What `--parents` and `--exclude` leave of a folder. Paths begin below it, and have one character for each byte. */
export class Choice {
  private readonly rules: readonly IgnoreRules[];

  /** @throws BadPattern */
  constructor({ only, excluded = [] }: Omit<Selection, 'pattern'>) {
    // With a space before it, a `#` begins no comment.
    const texts = [only === undefined ? '' : `*\n!${only}`, excluded.map((one) => ` ${one}`).join('\n')];
    this.rules = texts.filter((text) => text !== '').map((text) => new IgnoreRules(text));
  }

  takes(path: string): boolean {
    return this.rules.every((rules) => !rules.ignores(readable(path)));
  }

  mayTakeBelow(folder: string): boolean {
    return this.rules.every(
      (rules) => !rules.ignores(readable(folder)) || rules.mayWantBelow(readable(folder)),
    );
  }
}
