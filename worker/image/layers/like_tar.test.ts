// Compares unpacked layers with the results of GNU tar, for random trees in each of its formats. Both results are packed again:
// equal archives mean equal files. Needs root.
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  archiveOf,
  ATTRIBUTES,
  consistent,
  member,
  packed,
  TOP,
} from '../../../test/support/images/random_trees.ts';
import { unpackLayer } from './unpack.ts';

const { signal } = new AbortController();
const FORMATS = [
  ['--format=gnu'],
  ['--format=gnu', '--sparse'],
  ['--format=posix'],
  ['--format=posix', '--sparse', '--sparse-version=0.0'],
  ['--format=posix', '--sparse', '--sparse-version=0.1'],
  ['--format=posix', '--sparse', '--sparse-version=1.0'],
] as const;

/** The archive in pieces, so that headers and data are cut anywhere. */
async function* inPieces(archive: Buffer, length: number): AsyncGenerator<Buffer> {
  for (let at = 0; at < archive.length; at += length) {
    yield archive.subarray(at, at + length);
  }
}

describe.skipIf(process.getuid?.() !== 0)('a layer', () => {
  let base: string;
  beforeEach(() => {
    base = mkdtempSync(join(tmpdir(), 'skt-like-tar-'));
  });
  afterEach(() => rmSync(base, { recursive: true, force: true }));

  const fresh = (name: string): string => {
    const path = join(base, name);
    rmSync(path, { recursive: true, force: true });
    mkdirSync(path);
    return path;
  };

  // One large tree each: programs cost more than files.
  it.each(FORMATS.map((format, seed) => ({ format, seed })))(
    'unpacks as GNU tar unpacks it ($format)',
    async ({ format, seed }) => {
      const trees = fc.array(member, { minLength: 60, maxLength: 60 }).map(consistent);
      const property = fc.property(trees, fc.integer({ min: 300, max: 70_000 }), async (tree, length) => {
        const [judge, own, again, file] = [fresh('judge'), fresh('own'), fresh('again'), join(base, 'tar')];
        const archive = archiveOf(tree);
        writeFileSync(file, archive);
        execFileSync('tar', ['-C', judge, ...ATTRIBUTES, '-xpf', file], { stdio: 'pipe' });
        const expected = packed(judge);
        await unpackLayer(inPieces(archive, length), own, signal);
        expect(packed(own).equals(expected)).toBe(true);

        execFileSync('tar', ['-C', judge, ...format, ...ATTRIBUTES, '-cf', file, TOP], { stdio: 'pipe' });
        await unpackLayer(inPieces(readFileSync(file), length), again, signal);
        // GNU tar's own format has no attributes and only whole seconds.
        if (format[0] === '--format=posix') {
          expect(packed(again).equals(expected)).toBe(true);
        }
      });
      await fc.assert(property, { seed, numRuns: 1, endOnFailure: true });
    },
  );
});
