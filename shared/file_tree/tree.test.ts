// Random trees go into a directory and out of it again. GNU tar says whether files, owners, times and attributes are the same.
// Needs root.
import { execFileSync } from 'node:child_process';
import {
  closeSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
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
} from '../../test/support/images/random_trees.ts';
import { type TestEntry, tarOf } from '../../test/support/images/tar.ts';
import { TarReader } from '../formats/tar/reader.ts';
import { TreePacker } from './tree_packer.ts';
import { TreeWriter, type WriteOptions } from './tree_writer.ts';

describe.skipIf(process.getuid?.() !== 0)('a tree of files', () => {
  let base: string;
  beforeEach(() => {
    base = mkdtempSync(join(tmpdir(), 'skt-tree-'));
  });
  afterEach(() => rmSync(base, { recursive: true, force: true }));

  const fresh = (name: string): string => {
    const path = join(base, name);
    rmSync(path, { recursive: true, force: true });
    mkdirSync(path);
    return path;
  };

  function unpack(archive: Buffer, root: string, directory = '/', options: Partial<WriteOptions> = {}): void {
    const descriptor = openSync(root, 'r');
    const writer = new TreeWriter(descriptor, directory, { keepsKinds: false, owner: 'archive', ...options });
    try {
      const reader = new TarReader(writer);
      for (let at = 0; at < archive.length; at += 70_001) {
        reader.write(archive.subarray(at, at + 70_001));
      }
      reader.finish();
      writer.finish();
    } finally {
      writer.close();
      closeSync(descriptor);
    }
  }

  function pack(root: string): Buffer {
    const descriptor = openSync(root, 'r');
    try {
      const packer = new TreePacker();
      const chunks = [packer.add(descriptor, TOP, TOP), packer.finish()].flatMap((part) =>
        Array.from(part, (chunk) => Buffer.from(chunk)),
      );
      return Buffer.concat(chunks);
    } finally {
      closeSync(descriptor);
    }
  }

  it('is the same after it went in and out', async () => {
    const trees = fc.array(member, { minLength: 60, maxLength: 60 }).map(consistent);
    const property = fc.property(trees, (tree) => {
      const [judge, own, again, file] = [fresh('judge'), fresh('own'), fresh('again'), join(base, 'tar')];
      const archive = archiveOf(tree);
      writeFileSync(file, archive);
      execFileSync('tar', ['-C', judge, ...ATTRIBUTES, '-xpf', file], { stdio: 'pipe' });
      const expected = packed(judge);
      unpack(archive, own);
      expect(packed(own).equals(expected)).toBe(true);
      writeFileSync(file, pack(own));
      execFileSync('tar', ['-C', again, ...ATTRIBUTES, '-xpf', file], { stdio: 'pipe' });
      expect(packed(again).equals(expected)).toBe(true);
    });
    await fc.assert(property, { seed: 8, numRuns: 3, endOnFailure: true });
  });

  it('stays inside the root, wherever links lead', () => {
    const root = fresh('root');
    symlinkSync('../../..', join(root, 'up'));
    symlinkSync(base, join(root, 'host'));
    mkdirSync(join(root, base), { recursive: true });
    unpack(tarOf([{ name: 'up/one', content: '1' }]), root);
    unpack(tarOf([{ name: 'host/two', content: '2' }]), root);
    expect([existsSync(join(base, 'one')), existsSync(join(base, 'two'))]).toEqual([false, false]);
    expect(readFileSync(join(root, 'one'), 'utf8')).toBe('1');
    expect(readFileSync(join(root, base, 'two'), 'utf8')).toBe('2');
  });

  it('replaces a link, and not the file that it leads to', () => {
    const root = fresh('root');
    writeFileSync(join(root, 'old'), 'old');
    symlinkSync('old', join(root, 'link'));
    unpack(tarOf([{ name: 'link', content: 'new' }]), root);
    expect(readFileSync(join(root, 'old'), 'utf8')).toBe('old');
    expect(readFileSync(join(root, 'link'), 'utf8')).toBe('new');
  });

  it('sets owner and time of a link itself', () => {
    const root = fresh('root');
    writeFileSync(join(root, 'file'), '');
    unpack(tarOf([{ name: 'link', type: 'symbolic-link', linkName: 'file', uid: 7 }]), root);
    expect(readlinkSync(join(root, 'link'))).toBe('file');
    const owners = execFileSync('stat', ['-c', '%u', join(root, 'link'), join(root, 'file')]).toString();
    expect(owners).toBe('7\n0\n');
  });

  it.each([
    ['a directory by a file', 'dir', 'file', 'cannot overwrite directory "dir" with non-directory'],
    ['a file by a directory', 'old', 'directory', 'cannot overwrite non-directory "old" with directory'],
  ] satisfies [string, string, TestEntry['type'], string][])(
    'does not replace %s if that is forbidden',
    (_what, name, type, message) => {
      const root = fresh('root');
      mkdirSync(join(root, 'dir/below'), { recursive: true });
      writeFileSync(join(root, 'old'), 'old');
      const archive = tarOf([{ name, type }]);
      expect(() => unpack(archive, root, '/', { keepsKinds: true })).toThrow(message);
      expect([existsSync(join(root, 'dir/below')), existsSync(join(root, 'old'))]).toEqual([true, true]);
      unpack(archive, root);
      expect(existsSync(join(root, 'dir/below'))).toBe(type === 'directory');
    },
  );

  it('refuses a name that climbs out, and an archive that ends too early', () => {
    const root = fresh('root');
    expect(() => unpack(tarOf([{ name: '../evil', content: 'x' }]), root)).toThrow('climbs out');
    const whole = tarOf([{ name: 'file', content: 'y'.repeat(5000) }]);
    expect(() => unpack(whole.subarray(0, 2000), root)).toThrow('ends in the middle');
  });
});
