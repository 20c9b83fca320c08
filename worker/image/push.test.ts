import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { silentLogger } from '../../shared/log.ts';
import { tarOfFiles } from '../../test/support/images/tar.ts';
import { WritableRegistry } from '../../test/support/images/writable_registry.ts';
import type { PullProgress } from './api.ts';
import { digestOf } from './store/content.ts';
import { MEDIA } from './documents.ts';
import { LocalImageStore } from './local_store.ts';
import { localPlatform } from './platform.ts';
import { EagerClock } from './registry/test/eager_clock.ts';

const { signal } = new AbortController();
const MIB = 1024 * 1024;

describe('a push', () => {
  let directory: string;
  let registry: WritableRegistry;
  let clock: EagerClock;
  let store: LocalImageStore;
  let progress: PullProgress[];

  const open = async (name: string) => {
    const opened = new LocalImageStore(
      { clock, log: silentLogger },
      { directory: join(directory, name), insecure: [], defaultRegistry: '', dockerHub: '127.0.0.1:1' },
    );
    await opened.start();
    return opened;
  };
  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), 'skt-push-'));
    clock = new EagerClock();
    progress = [];
    registry = new WritableRegistry();
    await registry.start();
    store = await open('one');
  });
  afterEach(async () => {
    await registry.close();
    rmSync(directory, { recursive: true, force: true });
  });

  const make = (name: string, content: string | Buffer = 'hello') =>
    store.import(Readable.from([tarOfFiles({ 'etc/motd': content })]), {
      reference: `${registry.address}/${name}`,
      changes: [],
      message: '',
      signal,
    });
  const push = (name: string, options = {}) =>
    store.push(`${registry.address}/${name}`, {
      signal,
      isOnePlatform: false,
      onProgress: (one) => progress.push(one),
      ...options,
    });
  const requests = (method: string) => registry.asked.filter((one) => one.startsWith(method));
  const states = () => progress.filter((one) => one.currentBytes === undefined).map(({ status }) => status);

  it('brings an image to the registry, from which another node gets the same one', async () => {
    const image = await make('team/web:1');
    const pushed = await push('team/web:1');
    expect(states()).toEqual(['Preparing', 'Pushed']);
    const other = await open('other');
    const pulled = await other.pull(`${registry.address}/team/web:1`, { signal });
    expect(pulled).toMatchObject({ id: image.id, digest: pushed.digest });
    expect(store.find(image.id)?.repoDigests).toEqual([`${registry.address}/team/web@${pushed.digest}`]);
    // The layer travels compressed.
    expect(JSON.parse(String(registry.manifests.get('team/web:1')?.bytes)).layers[0].mediaType).toBe(
      MEDIA.ociLayerGzip,
    );
  });

  it('sends nothing that the registry has, and gives the same digest again', async () => {
    await make('web:1');
    const first = await push('web:1');
    registry.asked.length = 0;
    expect(await push('web:1')).toEqual(first);
    expect(states().at(-1)).toBe('Layer already exists');
    expect(requests('POST')).toEqual([]);
    // A node that has lost its compressed layers makes the same ones.
    store = await open('two');
    await make('web:1');
    await push('web:1');
    expect(requests('PATCH')).toEqual([]);
  });

  it('takes layers from another repository of the registry', async () => {
    await make('base:1');
    await push('base:1');
    await store.tag(`${registry.address}/base:1`, `${registry.address}/team/web:1`);
    registry.asked.length = 0;
    await push('team/web:1');
    expect(states().at(-1)).toBe('Mounted from base');
    expect(requests('PATCH')).toEqual([]);
  });

  it('sends a layer when the other repository has lost it', async () => {
    await make('base:1');
    await push('base:1');
    registry.blobs.clear();
    await store.tag(`${registry.address}/base:1`, `${registry.address}/team/web:1`);
    await push('team/web:1');
    expect(states().at(-1)).toBe('Pushed');
  });

  it.each([
    ['goes on where the connection broke', false, 2],
    ['starts over at a registry that has forgotten the first part', true, 2],
  ])('%s', async (_name, forgetsCuts, patches) => {
    await make('web:1', randomBytes(6 * MIB));
    registry.cutAfter = 3 * MIB;
    registry.forgetsCuts = forgetsCuts;
    await push('web:1');
    expect(requests('PATCH').length).toBe(patches);
    expect(requests('POST').filter((one) => one.includes('uploads')).length).toBe(forgetsCuts ? 3 : 2);
    expect(states()).toEqual(['Preparing', 'Retrying in 1 seconds', 'Pushed']);
  });

  it('sends small pieces through a proxy that refuses large requests', async () => {
    await make('web:1', randomBytes(3 * MIB));
    registry.maxRequestBytes = MIB;
    await push('web:1');
    expect(requests('PATCH').length).toBe(4);
    expect(clock.waits).toEqual([]);
  });

  it('ends with an error when all attempts have failed', async () => {
    await make('web:1');
    registry.failures.push(...Array<number>(20).fill(500));
    await expect(push('web:1')).rejects.toMatchObject({ code: 'registry-failed' });
  });

  it('needs a user who may write', async () => {
    await make('web:1');
    registry.password = 'somebody:secret';
    await expect(push('web:1')).rejects.toMatchObject({
      code: 'registry-denied',
      message: expect.stringMatching(/^push access denied for .*web:1: .*docker login/),
    });
    const auth = { username: 'somebody', password: 'secret', serverAddress: '' };
    await push('web:1', { auth });
    expect(registry.manifests.has('web:1')).toBe(true);
  });

  describe('of an image with several platforms', () => {
    /** Publishes an index. @returns its digest */
    const publish = (repository: string): string => {
      const put = (json: object) => {
        const bytes = Buffer.from(JSON.stringify(json));
        registry.manifests.set(`${repository}@${digestOf(bytes)}`, { mediaType: MEDIA.ociManifest, bytes });
        return { mediaType: MEDIA.ociManifest, digest: digestOf(bytes), size: bytes.length };
      };
      const blob = (bytes: Buffer) => {
        registry.blobs.set(`${repository}@${digestOf(bytes)}`, bytes);
        return { mediaType: MEDIA.ociLayer, digest: digestOf(bytes), size: bytes.length };
      };
      const manifests = [localPlatform(), { os: 'linux', architecture: 'riscv64' }].map((platform) => {
        const layer = blob(tarOfFiles({ platform: platform.architecture }));
        const config = blob(
          Buffer.from(JSON.stringify({ ...platform, rootfs: { type: 'layers', diff_ids: [layer.digest] } })),
        );
        return { ...put({ schemaVersion: 2, config, layers: [layer] }), platform };
      });
      const index = Buffer.from(JSON.stringify({ schemaVersion: 2, manifests }));
      registry.manifests.set(`${repository}:1`, { mediaType: MEDIA.ociIndex, bytes: index });
      return digestOf(index);
    };
    const pullAndTag = async (platform?: string) => {
      const pulled = await store.pull(`${registry.address}/base:1`, {
        signal,
        ...(platform && { platform }),
      });
      await store.tag(pulled.id, `${registry.address}/web:1`);
    };

    it('sends this platform alone when the others are gone, and says so', async () => {
      const index = publish('base');
      await pullAndTag();
      registry.blobs.clear();
      const pushed = await push('web:1');
      expect(registry.manifests.has(`base@${pushed.digest}`)).toBe(true);
      expect(pushed.insteadOf?.digest).toBe(index);
    });

    it('sends the whole index when all platforms are here', async () => {
      const index = publish('base');
      await pullAndTag('linux/riscv64');
      await pullAndTag();
      const pushed = await push('web:1');
      expect(pushed).toMatchObject({ digest: index, mediaType: MEDIA.ociIndex });
      const other = await open('other');
      const pulled = await other.pull(`${registry.address}/web:1`, { signal, platform: 'linux/riscv64' });
      expect(pulled.architecture).toBe('riscv64');
    });

    it('sends the whole index when the repository has the other platforms', async () => {
      const index = publish('base');
      await pullAndTag();
      await store.tag(`${registry.address}/web:1`, `${registry.address}/base:2`);
      expect(await push('base:2')).toMatchObject({ digest: index });
      expect(await push('base:2', { isOnePlatform: true })).not.toMatchObject({ digest: index });
    });
  });
});
