import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { type TestEntry, tarOf } from '../../../test/support/images/tar.ts';
import { wasUnpackedWrongly } from './old_damage.ts';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'skt-damage-'));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const attribute = (value: Buffer) => new Map([['security.capability', value]]);

it.each<[string, boolean, readonly TestEntry[]]>([
  [
    'plain files, a link, an attribute of ASCII bytes and a whiteout',
    false,
    [
      { name: './', type: 'directory' },
      { name: 'etc/', type: 'directory' },
      { name: 'etc/ü', content: 'x', uid: 1000, attributes: attribute(Buffer.from([1, 0, 0, 2])) },
      { name: 'etc/.wh.gone' },
    ],
  ],
  ['an attribute that is no text', true, [{ name: 'a', attributes: attribute(Buffer.from([0x80])) }]],
  ['a large owner', true, [{ name: 'a', uid: 2_097_152 }]],
  [
    'a whiteout and a directory of its name',
    true,
    [{ name: 'a/.wh.b' }, { name: 'a/b/', type: 'directory' }],
  ],
  ['a root that only its owner can read', true, [{ name: './', type: 'directory', mode: 0o700 }]],
])('finds in a layer with %s that it was damaged: %s', async (_name, expected, entries) => {
  const blob = join(directory, 'layer.tar');
  writeFileSync(blob, tarOf(entries));
  expect(await wasUnpackedWrongly(blob, new AbortController().signal)).toBe(expected);
});
