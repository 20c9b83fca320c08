import { posix } from 'node:path';
import { describe, expect, it } from 'vitest';
import { importsOf } from './layering.ts';
import { readSources, type SourceFile } from './sources.ts';

/** Chains of imports that lead back to their first file. Imports of types count. */
function circles(files: readonly SourceFile[], unitOf = (path: string) => path): string[] {
  const unvisited = new Map<string, Set<string>>();
  for (const file of files) {
    const unit = unitOf(file.path);
    const imported = importsOf(file).map((name) => unitOf(posix.join(posix.dirname(file.path), name)));
    unvisited.set(unit, new Set([...(unvisited.get(unit) ?? []), ...imported.filter((one) => one !== unit)]));
  }
  const visit = (path: string, chain: readonly string[]): string[] => {
    if (chain.includes(path)) {
      return [[...chain.slice(chain.indexOf(path)), path].join(' > ')];
    }
    const imports = [...(unvisited.get(path) ?? [])];
    unvisited.delete(path);
    return imports.flatMap((name) => visit(name, [...chain, path]));
  };
  return files.flatMap(({ path }) => visit(unitOf(path), []));
}

/** A folder of the manager, or of one of its wings. */
function folderOf(path: string): string {
  return /^manager\/(?:data\/|watch\/)?\w+(?=\/)/.exec(path)?.[0] ?? path;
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

  it('form no circle of folders through the wings for data and for watching', () => {
    const files = readSources().filter(({ path }) => /^manager\/(?!.*(?:\.test\.ts|\/test\/))/.test(path));
    expect(circles(files, folderOf).filter((chain) => /manager\/(?:data|watch)\//.test(chain))).toEqual([]);
  });

  it('would be found in a circle of folders', () => {
    const files = [
      { path: 'manager/data/homes/a.ts', text: "import { b } from '../moves/b.ts';" },
      { path: 'manager/data/moves/c.ts', text: "import { d } from '../homes/d.ts';" },
    ];
    expect(circles(files, folderOf)).toEqual([
      'manager/data/homes > manager/data/moves > manager/data/homes',
    ]);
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
