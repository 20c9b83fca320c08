// Blobs and layers on a disk without space. Needs root to mount a small tmpfs.
import { execFile } from 'node:child_process';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { ARCHIVE_END, padding, tarEntry, writeHeader } from '../../shared/formats/tar/writer.ts';
import { ContentStore, digestOf } from './store/content.ts';
import { LayerStore } from './layers/layers.ts';

const run = promisify(execFile);

describe.skipIf(process.getuid?.() !== 0)('on a full disk', () => {
  let directory: string;
  let elsewhere: string;

  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'skt-content-'));
    elsewhere = await mkdtemp(join(tmpdir(), 'skt-elsewhere-'));
    await run('mount', ['-t', 'tmpfs', '-o', 'size=256k', 'skt-content', directory]);
  });

  afterEach(async () => {
    await run('umount', ['-l', directory]);
    await rm(directory, { recursive: true, force: true });
    await rm(elsewhere, { recursive: true, force: true });
  });

  it('a blob is refused and leaves nothing behind', async () => {
    const content = new ContentStore(directory);
    await content.open();
    // One chunk that is partly written, and many chunks of which the last ones fail.
    for (const chunks of [
      [Buffer.alloc(300_000, 1)],
      Array.from({ length: 30 }, () => Buffer.alloc(10_000, 2)),
    ]) {
      await expect(content.write(chunks, undefined, 'a layer')).rejects.toThrow(/ENOSPC/);
      expect(await readdir(join(directory, 'incoming'))).toEqual([]);
      expect(await content.list()).toEqual([]);
    }
    await run('mount', ['-o', 'remount,size=2m', directory]);
    const blob = await content.write([Buffer.alloc(300_000, 1)], undefined, 'a layer');
    expect(await content.size(blob.digest)).toBe(300_000);
  });

  it('the last megabytes are reserved for others', async () => {
    await run('mount', ['-o', 'remount,size=280m', directory]);
    const content = new ContentStore(directory);
    await content.open();
    const bomb = Array.from({ length: 280 }, () => Buffer.alloc(1024 * 1024));
    await expect(content.write(bomb, undefined, 'a layer')).rejects.toMatchObject({ code: 'disk-full' });
    expect(await readdir(join(directory, 'incoming'))).toEqual([]);
  });

  it('a layer is refused, and can be unpacked when there is space', async () => {
    const layers = new LayerStore(directory);
    await layers.open();
    const body = Buffer.alloc(300_000, 1);
    const header = writeHeader(tarEntry({ type: 'file', name: 'file', size: body.length }));
    const layer = Buffer.concat([header, body, padding(body.length), ARCHIVE_END]);
    const blob = join(elsewhere, 'layer.tar');
    await writeFile(blob, layer);
    const ensure = () => layers.ensure(digestOf(layer), blob, new AbortController().signal);
    await expect(ensure()).rejects.toThrow(/ENOSPC/);
    expect(await layers.has(digestOf(layer))).toBe(false);
    await run('mount', ['-o', 'remount,size=2m', directory]);
    await ensure();
    expect(await readFile(join(layers.path(digestOf(layer)), 'file'))).toEqual(body);
  });
});
