import { describe, expect, it } from 'vitest';
import { isProduct, readSources, type SourceFile } from './sources.ts';

/** A field or first constructor parameter that has the dependencies of a class, or its log. */
const DECLARATION = /(?:readonly |constructor\(\s*)(\w+)\??: (?:\w*Dependencies|(Logger))\b(?!\[)/g;

function misnamed(files: readonly SourceFile[]): string[] {
  return files
    .filter(isProduct)
    .flatMap(({ path, text }) =>
      [...text.matchAll(DECLARATION)]
        .filter(([, name, logger]) => name !== (logger === undefined ? 'dependencies' : 'log'))
        .map(([, name]) => `${path}: ${name}`),
    );
}

describe('what a class gets from outside', () => {
  it('is called `dependencies`, and its logger `log`', () => {
    expect(misnamed(readSources())).toEqual([]);
  });

  it.each([
    ['private readonly deps: StoreDependencies', 'deps'],
    ['constructor(on: StoreDependencies) {}', 'on'],
    ['readonly logger: Logger', 'logger'],
  ])('would be found in %s', (text, name) => {
    expect(misnamed([{ path: 'manager/store/x.ts', text }])).toEqual([`manager/store/x.ts: ${name}`]);
  });

  it('may have these names', () => {
    const text = 'constructor(dependencies: StoreDependencies) {} readonly log: Logger;';
    expect(misnamed([{ path: 'manager/store/x.ts', text }])).toEqual([]);
  });
});
