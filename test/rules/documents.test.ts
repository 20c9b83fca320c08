import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readFolder, readSources, ROOT, type SourceFile } from './sources.ts';

const COMMENT = /(?:^|\s)(?:\/\/|\/?\*|#)(.*)$/gm;
/** An address like `docs/design/lab.md`, or a word in capitals before "section". Standards (RFC) are public. */
const DOCUMENT = /[\w./-]*\w\.md\b|\b(?!RFC)[A-Z]{3,} section\b/g;

/** Documents that comments mention and that this repository does not have. */
function missingDocuments(files: readonly SourceFile[]): string[] {
  return files.flatMap(({ path, text }) =>
    [...text.matchAll(COMMENT)]
      .flatMap(([, comment = '']) => comment.match(DOCUMENT) ?? [])
      .filter((name) => ![ROOT, join(ROOT, dirname(path))].some((from) => existsSync(join(from, name))))
      .map((name) => `${path}: ${name}`),
  );
}

describe('documents that comments mention', () => {
  it('are in this repository', () => {
    const scripts = ['deploy', 'test', 'proto'].flatMap((folder) =>
      readFolder(folder, /\.(?:sh|mjs|proto)$/),
    );
    expect(missingDocuments([...readSources(), ...scripts])).toEqual([]);
  });

  it('would be missed', () => {
    // Put together here, so that this file does not mention them.
    const text = ['NOTES', 'SPEC']
      .map((name, at) => `// See ${name}${at === 0 ? '.md' : ' section 5'}.`)
      .join('\n');
    const path = 'manager/x.ts';
    expect(missingDocuments([{ path, text }])).toEqual([`${path}: NOTES.md`, `${path}: SPEC section`]);
    expect(
      missingDocuments([{ path, text: '// README.md, docs/design/lab.md and RFC 7914 section 2' }]),
    ).toEqual([]);
  });
});
