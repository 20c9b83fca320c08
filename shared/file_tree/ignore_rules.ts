// .dockerignore: which files of a folder stay out of a build's context. Docker's rules: patterns of paths from the context's
// root, `**` for any number of folders, `!` for exceptions, the last pattern that fits decides. Pure.
import { posix } from 'node:path';
import { typedLines } from '../formats/typed_text.ts';
import { BadPattern, Glob } from '../formats/glob.ts';

interface Rule {
  readonly pattern: string;
  readonly glob: Glob;
  /** The pattern up to its first wildcard. */
  readonly start: string;
  readonly isException: boolean;
}

export class IgnoreRules {
  private readonly rules: readonly Rule[];

  /** @throws BadPattern with the line */
  constructor(text: string) {
    this.rules = typedLines(text).flatMap((line, at) => {
      try {
        return line.startsWith('#') || line.trim() === '' ? [] : [ruleOf(line.trim())];
      } catch (error) {
        throw error instanceof BadPattern
          ? new BadPattern(`.dockerignore, line ${at + 1}: ${error.message}`)
          : error;
      }
    });
  }

  /** The rules in their plainest form, for a client that applies them itself. */
  patterns(): readonly string[] {
    return this.rules
      .filter(({ pattern }) => pattern !== '')
      .map(({ pattern, isException }) => (isException ? `!${pattern}` : pattern));
  }

  /** @param path from the context's root, with `/`. A file in an ignored folder is ignored too. */
  ignores(path: string): boolean {
    return (
      this.rules.findLast(({ start, glob }) => path.startsWith(start) && glob.covers(path))?.isException ===
      false
    );
  }

  /** Whether an exception may name a file in this ignored folder. */
  mayWantBelow(folder: string): boolean {
    return this.rules.some(
      ({ isException, start }) => isException && (start.startsWith(`${folder}/`) || folder.startsWith(start)),
    );
  }
}

function ruleOf(line: string): Rule {
  if (line === '!') {
    throw new BadPattern('illegal exclusion pattern: "!" needs a path');
  }
  const isException = line.startsWith('!');
  const pattern = posix.normalize(isException ? line.slice(1).trim() : line).replace(/^\/|\/$/g, '');
  return { isException, pattern, glob: new Glob(pattern), start: pattern.replace(/[*?[\\].*/s, '') };
}
