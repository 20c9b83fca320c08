import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, lstatSync, existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type TestEntry, tarOf } from '../../../test/support/images/tar.ts';
import { unpackLayer } from './unpack.ts';

describe('unpacking a layer', () => {
  let base: string;
  let root: string;
  const { signal } = new AbortController();

  beforeEach(() => {
    base = mkdtempSync(join(tmpdir(), 'skt-unpack-'));
    root = join(base, 'root');
    execFileSync('mkdir', [root]);
  });
  afterEach(() => rmSync(base, { recursive: true, force: true }));

  async function unpack(entries: readonly TestEntry[]): Promise<void> {
    await unpackLayer(Readable.from([tarOf(entries)]), root, signal);
  }

  it('keeps owners, modes, times and links, and creates missing directories', async () => {
    const mtime = new Date('2020-01-02T03:04:05Z');
    const modified = { seconds: mtime.getTime() / 1000, nanoseconds: 0 };
    await unpack([
      { name: 'bin/', type: 'directory', mode: 0o755, modified },
      { name: 'bin/tool', mode: 0o4755, uid: 7, gid: 8, modified, content: 'hello' },
      { name: 'bin/same', type: 'hard-link', linkName: 'bin/tool' },
      { name: 'deep/er/file', content: 'x' },
      { name: 'lib', type: 'symbolic-link', linkName: 'usr/lib' },
      { name: 'lib/inside', content: 'through the link' },
    ]);
    const tool = statSync(join(root, 'bin/tool'));
    expect([tool.mode & 0o7777, tool.uid, tool.gid, tool.nlink]).toEqual([0o4755, 7, 8, 2]);
    expect(tool.mtime).toEqual(mtime);
    expect(statSync(join(root, 'bin')).mtime).toEqual(mtime);
    expect(readFileSync(join(root, 'usr/lib/inside'), 'utf8')).toBe('through the link');
  });

  it('turns whiteouts into those of overlayfs', async () => {
    await unpack([
      { name: 'dir/', type: 'directory' },
      { name: 'dir/.wh.gone' },
      { name: 'dir/.wh..wh..opq' },
    ]);
    const gone = lstatSync(join(root, 'dir/gone'));
    expect(gone.isCharacterDevice()).toBe(true);
    expect(gone.rdev).toBe(0);
    expect(existsSync(join(root, 'dir/.wh..wh..opq'))).toBe(false);
  });

  it('replaces an earlier entry by a later one', async () => {
    await unpack([
      { name: 'a', content: 'one' },
      { name: 'a', content: 'two' },
    ]);
    expect(readFileSync(join(root, 'a'), 'utf8')).toBe('two');
  });

  it.each([
    ['a name that climbs', [{ name: '../evil', content: 'x' }]],
    ['a name that climbs from within', [{ name: 'a/../../evil', content: 'x' }]],
    ['a whiteout of the directory above the root', [{ name: '.wh...' }]],
    ['a whiteout of the directory that it lies in', [{ name: '.wh..' }]],
    ['a whiteout of nothing', [{ name: '.wh.' }]],
    ['a hard link that climbs', [{ name: 'evil', type: 'hard-link', linkName: '../../etc/passwd' }]],
  ] satisfies [string, TestEntry[]][])('refuses %s', async (_name, entries) => {
    await expect(unpack(entries)).rejects.toMatchObject({ code: 'unsafe-entry' });
    expect([existsSync(root), existsSync(join(base, 'evil'))]).toEqual([true, false]);
  });

  it('drops the attributes that overlayfs would obey', async () => {
    const attributes = new Map([
      ['trusted.overlay.redirect', Buffer.from('/')],
      ['user.kept', Buffer.from('y')],
    ]);
    await unpack([{ name: 'file', attributes, content: 'x' }]);
    const listed = execFileSync('tar', [
      '-C',
      root,
      '--xattrs',
      '--xattrs-include=*',
      '-c',
      'file',
    ]).toString();
    expect(listed).toContain('user.kept');
    expect(listed).not.toContain('redirect');
  });

  it.each([
    ['before', ['.wh.foo', 'foo/', 'foo/own']],
    ['after', ['foo/', 'foo/own', '.wh.foo']],
    ['before a directory that no entry names', ['.wh.foo', 'foo/own']],
    ['between', ['foo/', '.wh.foo', 'foo/own']],
  ])('a whiteout %s a directory of its layer hides what lower layers have in it', async (_name, names) => {
    await unpack(names.map((name): TestEntry => ({ name, type: name.endsWith('/') ? 'directory' : 'file' })));
    expect(existsSync(join(root, 'foo/own'))).toBe(true);
    const attributes = execFileSync('tar', ['-C', root, '--xattrs', '--xattrs-include=*', '-c', 'foo']);
    expect(attributes.toString()).toContain('trusted.overlay.opaque=y');
  });

  it('leaves out internal files of the aufs driver, but keeps hard links to them', async () => {
    await unpack([
      { name: '.wh..wh.aufs' },
      { name: '.wh..wh.plnk/', type: 'directory' },
      { name: '.wh..wh.plnk/12.34', content: 'linked' },
      { name: 'file', type: 'hard-link', linkName: '.wh..wh.plnk/12.34' },
    ]);
    expect(readdirSync(root)).toEqual(['file']);
    expect(readFileSync(join(root, 'file'), 'utf8')).toBe('linked');
  });

  it('follows a link to outside only inside the root', async () => {
    await unpack([
      { name: 'out', type: 'symbolic-link', linkName: '../../../..' },
      { name: 'out/evil', content: 'x' },
    ]);
    expect(existsSync(join(base, 'evil'))).toBe(false);
    expect(readFileSync(join(root, 'evil'), 'utf8')).toBe('x');
  });

  it('refuses an incomplete archive', async () => {
    const whole = tarOf([{ name: 'file', content: 'y'.repeat(5000) }]);
    await expect(unpackLayer(Readable.from([whole.subarray(0, 2000)]), root, signal)).rejects.toMatchObject({
      code: 'image-damaged',
    });
  });
});
