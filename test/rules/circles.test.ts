import { posix } from 'node:path';
import { describe, expect, it } from 'vitest';
import { importsOf } from './layering.ts';
import { readSources, type SourceFile } from './sources.ts';

/** Chains of imports that lead back to their first file. Imports of types count. */
function circles(files: readonly SourceFile[]): string[] {
  const unvisited = new Map(files.map((file) => [file.path, importsOf(file)]));
  const visit = (path: string, chain: readonly string[]): string[] => {
    if (chain.includes(path)) {
      return [[...chain.slice(chain.indexOf(path)), path].join(' > ')];
    }
    const imports = unvisited.get(path) ?? [];
    unvisited.delete(path);
    return imports.flatMap((name) => visit(posix.join(posix.dirname(path), name), [...chain, path]));
  };
  return files.flatMap(({ path }) => visit(path, []));
}

describe('imports', () => {
  const file = (name: string, ...imported: string[]): SourceFile => ({
    path: `cli/${name}.ts`,
    text: imported.map((other) => `import type { X } from './${other}.ts';`).join('\n'),
  });

  it('form no circle', () => {
    // The table of commands loads each on demand, and `skein top` runs other commands by that table.
    const files = readSources().filter(({ path }) => path !== 'cli/tree.ts' && !path.includes('/generated/'));
    expect(circles(files)).toEqual([]);
  });

  it('would be found in a circle of types', () => {
    expect(circles([file('a', 'b'), file('b', 'c'), file('c', 'b')])).toEqual([
      'cli/b.ts > cli/c.ts > cli/b.ts',
    ]);
  });

  it('may reach one file in two ways', () => {
    expect(circles([file('a', 'b', 'c'), file('b', 'c'), file('c')])).toEqual([]);
  });
});
