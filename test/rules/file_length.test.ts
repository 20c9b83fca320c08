import { describe, expect, it } from 'vitest';
import { readSources, type SourceFile } from './sources.ts';

const MAX_LINES = 400;

function tooLong(files: readonly SourceFile[]): string[] {
  return files
    .filter(({ path }) => !path.startsWith('shared/wire/generated/'))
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
