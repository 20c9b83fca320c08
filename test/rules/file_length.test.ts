import { describe, expect, it } from 'vitest';
import { readSources, type SourceFile } from './sources.ts';

const MAX_LINES = 400;

/** Files that are still longer. Split them by subject. This list may only get shorter. */
const LONG: readonly string[] = ['worker/plain_container/containers.test.ts'];

function tooLong(files: readonly SourceFile[]): string[] {
  return files
    .filter(({ path }) => !path.startsWith('shared/wire/generated/') && !LONG.includes(path))
    .filter(({ text }) => text.trimEnd().split('\n').length > MAX_LINES)
    .map(({ path }) => path);
}

describe('source files', () => {
  it(`have at most ${MAX_LINES} lines`, () => {
    expect(tooLong(readSources())).toEqual([]);
  });

  it('would be found with one line more', () => {
    const path = 'manager/store/x.ts';
    expect(tooLong([{ path, text: 'x;\n'.repeat(MAX_LINES) }])).toEqual([]);
    expect(tooLong([{ path, text: 'x;\n'.repeat(MAX_LINES + 1) }])).toEqual([path]);
  });
});
