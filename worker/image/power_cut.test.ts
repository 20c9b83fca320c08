// An image and a power cut right after it was taken in. What the disk holds at that moment is what the next start
// finds: here the disk is a file, and a copy of it is mounted anew. Needs root to mount.
import { execFile } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { promisify } from 'node:util';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../shared/clock.ts';
import { silentLogger } from '../../shared/log.ts';
import { tarOfFiles } from '../../test/support/images/tar.ts';
import { LocalImageStore } from './local_store.ts';

const run = promisify(execFile);
const { signal } = new AbortController();

describe.skipIf(process.getuid?.() !== 0)('an image and a power cut', () => {
  let base: string;
  const mounted: string[] = [];

  beforeEach(() => {
    base = mkdtempSync(join(tmpdir(), 'skt-power-'));
  });
  afterEach(async () => {
    for (const directory of mounted.splice(0)) {
      await run('umount', ['-l', directory]);
    }
    rmSync(base, { recursive: true, force: true });
  });

  async function storeOn(disk: string): Promise<LocalImageStore> {
    const directory = `${disk}-mounted`;
    mkdirSync(directory);
    await run('mount', ['-o', 'loop', disk, directory]);
    mounted.push(directory);
    const store = new LocalImageStore(
      { clock: systemClock, log: silentLogger },
      { directory: join(directory, 'image'), insecure: [], defaultRegistry: '', dockerHub: '127.0.0.1:1' },
    );
    await store.start();
    return store;
  }

  it('its files are whole afterwards', async () => {
    const disk = join(base, 'disk');
    await run('mkfs.ext4', ['-q', disk, '16M']);
    const store = await storeOn(disk);
    await store.import(Readable.from([tarOfFiles({ 'etc/motd': 'hello' })]), {
      reference: 'web:1',
      changes: [],
      message: '',
      signal,
    });

    const after = join(base, 'after');
    copyFileSync(disk, after);
    const restarted = await storeOn(after);
    const { lowerDirs } = await restarted.hold(restarted.find('web:1')?.id ?? '', 'task1');
    expect(lowerDirs.map((layer) => readFileSync(join(layer, 'etc/motd'), 'utf8'))).toEqual(['hello']);
  });
});
