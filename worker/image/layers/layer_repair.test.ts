// The first start after an upgrade, with layers that the earlier release unpacked wrongly.
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../../shared/clock.ts';
import { silentLogger } from '../../../shared/log.ts';
import { type TestEntry, tarOf } from '../../../test/support/images/tar.ts';
import { MNT, mount, unmountAside } from '../../kernel/mounts/mount.ts';
import { LocalImageStore } from '../local_store.ts';

const { signal } = new AbortController();
const CAPABILITY = Buffer.from('0100000200208000000000000000000000000000', 'hex');

describe.skipIf(process.getuid?.() !== 0)('layers of an earlier version', () => {
  let base: string;
  let directory: string;
  let merged: string;

  beforeEach(() => {
    base = mkdtempSync(join(tmpdir(), 'skt-repair-'));
    directory = join(base, 'image');
    merged = join(base, 'merged');
    for (const name of ['upper', 'work', 'merged']) {
      mkdirSync(join(base, name));
    }
  });
  afterEach(async () => {
    await unmountAside(merged, MNT.DETACH).catch(() => undefined);
    rmSync(base, { recursive: true, force: true });
  });

  async function start(): Promise<LocalImageStore> {
    const store = new LocalImageStore(
      { clock: systemClock, log: silentLogger },
      { directory, insecure: [], defaultRegistry: '', dockerHub: '127.0.0.1:1' },
    );
    await store.start();
    return store;
  }

  /** @returns the directory of the image's only layer */
  async function importAs(store: LocalImageStore, reference: string, entry: TestEntry): Promise<string> {
    const rootfs = Readable.from([tarOf([entry])]);
    const { id } = await store.import(rootfs, { reference, changes: [], message: '', signal });
    return (await store.hold(id, reference)).lowerDirs[0] ?? '';
  }

  it('are unpacked again if they are wrong, and running containers keep the old files', async () => {
    const before = await start();
    const attributes = new Map([['security.capability', CAPABILITY]]);
    const wrong = await importAs(before, 'wrong:1', { name: 'ping', content: 'new', attributes });
    const right = await importAs(before, 'right:1', { name: 'file', content: 'as it was' });
    // As an earlier version left it: another file, and no list of what is to be checked.
    writeFileSync(join(wrong, 'ping'), 'old');
    rmSync(join(directory, 'unchecked-layers.json'));
    const inode = statSync(right).ino;
    mount('overlay', merged, 'overlay', 0, `lowerdir=${wrong},upperdir=${base}/upper,workdir=${base}/work`);

    const after = await start();
    await after.repairLayers(signal);
    expect(readFileSync(join(wrong, 'ping'), 'utf8')).toBe('new');
    expect(readFileSync(join(merged, 'ping'), 'utf8')).toBe('old');
    expect(readdirSync(merged)).toEqual(['ping']);
    expect(statSync(right).ino).toBe(inode);

    // The next start has nothing to do, and leaves the container's files.
    writeFileSync(join(wrong, 'ping'), 'looked at once');
    const later = await start();
    await later.repairLayers(signal);
    expect(readFileSync(join(wrong, 'ping'), 'utf8')).toBe('looked at once');
    expect(readFileSync(join(merged, 'ping'), 'utf8')).toBe('old');
  });
});
