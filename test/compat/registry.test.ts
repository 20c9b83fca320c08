// Pulls from and pushes to a real registry, Debian's docker-registry, on loopback: by tag and by digest, anonymous and with
// basic credentials. Images get there by the distribution API's own upload.
import { randomBytes } from 'node:crypto';
import { getEventListeners } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { digestOf, LocalRegistry } from '../../bench/support/registry.ts';
import { systemClock } from '../../shared/clock.ts';
import { silentLogger } from '../../shared/log.ts';
import { MEDIA } from '../../worker/image/documents.ts';
import { LocalImageStore } from '../../worker/image/local_store.ts';
import { localPlatform } from '../../worker/image/platform.ts';
import { tarOfFiles } from '../support/images/tar.ts';
import { dockerClients } from '../support/api/docker_client.ts';
import { useDockerFace } from '../support/api/docker_face.ts';
import { run } from '../cluster/support/command.ts';

const USER = 'somebody';
const PASSWORD = 'not-a-secret';
const { signal } = new AbortController();

async function freePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const bound = server.address();
  await new Promise((resolve) => server.close(resolve));
  return typeof bound === 'object' && bound !== null ? bound.port : 0;
}

class Registry {
  readonly directory = mkdtempSync(join(tmpdir(), 'skt-registry-'));
  address = '';
  private readonly hasUsers: boolean;
  private registry: LocalRegistry | undefined;

  constructor(hasUsers: boolean) {
    this.hasUsers = hasUsers;
  }

  async start(): Promise<void> {
    this.address = `127.0.0.1:${await freePort()}`;
    const file = join(this.directory, 'htpasswd');
    await run('htpasswd', ['-Bbc', file, USER, PASSWORD]);
    this.registry = new LocalRegistry({
      directory: this.directory,
      address: this.address,
      ...(this.hasUsers && { users: { file, name: USER, password: PASSWORD } }),
    });
    await this.registry.start();
  }

  async stop(): Promise<void> {
    await this.registry?.stop();
    rmSync(this.directory, { recursive: true, force: true });
  }

  /** @returns the manifest's digest */
  async push(name: string, tag: string): Promise<string> {
    const plain = tarOfFiles({ 'etc/motd': 'from the registry' });
    const layer = { zipped: gzipSync(plain), diffId: digestOf(plain) };
    const image = { ...localPlatform(), config: { Cmd: ['/bin/true'] } };
    return (await this.registry?.push(name, tag, [layer], image)) ?? '';
  }
}

/** An OCI layout with an image for this machine and one for RISC-V. */
function twoPlatforms(name: string): { readonly archive: Buffer; readonly digest: string } {
  const files: Record<string, Buffer | string> = {};
  const blob = (mediaType: string, content: object) => {
    const bytes = Buffer.isBuffer(content) ? content : Buffer.from(JSON.stringify(content));
    files[`blobs/${digestOf(bytes).replace(':', '/')}`] = bytes;
    return { mediaType, digest: digestOf(bytes), size: bytes.length };
  };
  const document = (mediaType: string, fields: object) =>
    blob(mediaType, { schemaVersion: 2, mediaType, ...fields });
  const manifests = [localPlatform(), { os: 'linux', architecture: 'riscv64' }].map((platform) => {
    const layer = blob(MEDIA.ociLayer, tarOfFiles({ platform: platform.architecture }));
    const config = blob(MEDIA.ociConfig, {
      ...platform,
      rootfs: { type: 'layers', diff_ids: [layer.digest] },
    });
    return { ...document(MEDIA.ociManifest, { config, layers: [layer] }), platform };
  });
  const index = {
    ...document(MEDIA.ociIndex, { manifests }),
    annotations: { 'io.containerd.image.name': name },
  };
  files['index.json'] = JSON.stringify({ schemaVersion: 2, manifests: [index] });
  return { archive: tarOfFiles(files), digest: index.digest };
}

describe.each([
  ['anonymous', false],
  ['with basic credentials', true],
] as const)('a real registry, %s', (_name, credentials) => {
  const registry = new Registry(credentials);
  let directory: string;
  let store: LocalImageStore;
  let digest: string;
  const auth = credentials ? { auth: { username: USER, password: PASSWORD, serverAddress: '' } } : {};

  beforeAll(async () => {
    await registry.start();
    digest = await registry.push('team/web', '1');
  });
  afterAll(() => registry.stop());
  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), 'skt-image-'));
    store = new LocalImageStore(
      { clock: systemClock, log: silentLogger },
      { directory, insecure: [], defaultRegistry: '', dockerHub: '127.0.0.1:1' },
    );
    await store.start();
  });
  afterEach(() => rmSync(directory, { recursive: true, force: true }));

  it('takes an index whole: from an archive, under another tag, and from another repository', async () => {
    const options = { signal, ...auth };
    const name = `${registry.address}/both/first:1`;
    const states: string[] = [];
    const pushAs = async (path: string) => {
      await store.tag(name, `${registry.address}/${path}`);
      const onProgress = ({ status }: { readonly status: string }) => states.push(status);
      return (
        await store.push(`${registry.address}/${path}`, { ...options, isOnePlatform: false, onProgress })
      ).digest;
    };
    const index = twoPlatforms(name);
    await store.load(Readable.from([index.archive]), options);
    expect(await pushAs('both/first:1')).toBe(index.digest);
    await store.prune(() => true);
    await store.pull(name, options);
    expect([await pushAs('both/first:2'), await pushAs('both/second:1')]).toEqual([
      index.digest,
      index.digest,
    ]);
    expect(states).toContain('Mounted from both/first');
    const other = await store.pull(`${registry.address}/both/second:1`, {
      ...options,
      platform: 'linux/riscv64',
    });
    expect(other.architecture).toBe('riscv64');
    expect(await store.search(`${registry.address}/both`, { ...options, limit: 9 })).toHaveLength(2);
  });

  it('gives an image by its tag', async () => {
    const image = await store.pull(`${registry.address}/team/web:1`, { signal, ...auth });
    expect(image.repoTags).toEqual([`${registry.address}/team/web:1`]);
    expect(image.repoDigests).toEqual([`${registry.address}/team/web@${digest}`]);
    expect(image.config.cmd).toEqual(['/bin/true']);
    // The signal of who asked lives on, and holds nothing of it.
    expect(getEventListeners(signal, 'abort')).toEqual([]);
  });

  it('gives an image by its digest', async () => {
    const image = await store.pull(`${registry.address}/team/web@${digest}`, { signal, ...auth });
    expect(image.repoTags).toEqual([]);
    expect(image.repoDigests).toEqual([`${registry.address}/team/web@${digest}`]);
  });

  it('tells the digest and platform of a tag without a pull', async () => {
    const resolved = await store.resolve(`${registry.address}/team/web:1`, { signal, ...auth });
    expect(resolved).toMatchObject({ digest, platforms: [localPlatform()] });
    expect(store.list()).toEqual([]);
  });

  it('says that a tag is not there', async () => {
    await expect(store.pull(`${registry.address}/team/web:2`, { signal, ...auth })).rejects.toMatchObject({
      code: 'image-not-found',
    });
  });

  it.runIf(credentials)('refuses who has no or wrong credentials', async () => {
    const reference = `${registry.address}/team/web:1`;
    await expect(store.pull(reference, { signal })).rejects.toMatchObject({ code: 'registry-denied' });
    const wrong = { username: USER, password: 'wrong', serverAddress: '' };
    await expect(store.pull(reference, { signal, auth: wrong })).rejects.toMatchObject({
      code: 'registry-denied',
    });
  });
});

describe.each(dockerClients())('docker $version and a registry with passwords', (client) => {
  const face = useDockerFace(client);
  const registry = new Registry(true);
  beforeAll(async () => {
    await registry.start();
    await registry.push('team/web', '1');
  });
  afterAll(() => registry.stop());

  it('logs in, pulls, and logs out', async () => {
    const { docker } = face;
    const login = ['login', '--username', USER, '--password-stdin', registry.address];
    const image = `${registry.address}/team/web:1`;
    expect(await docker.fails(login, 'wrong')).toMatch(/login to registry .* failed/);
    expect(await docker.fails(['pull', image])).toMatch(/pull access denied/);
    expect(await docker.ok(login, PASSWORD)).toContain('Login Succeeded');
    expect(await docker.ok(['pull', image])).toContain(`Downloaded newer image for ${image}`);
    await docker.ok(['logout', registry.address]);
    expect(await docker.fails(['pull', image])).toMatch(/pull access denied/);
  });

  it('pushes', async () => {
    const { docker, bed } = face;
    const repository = `${registry.address}/team/mine`;
    // Too large for one request.
    const large = randomBytes(5 * 1024 * 1024);
    await docker.ok(['import', '-', `${repository}:1`], tarOfFiles({ large }));
    await docker.ok(['tag', `${repository}:1`, `${repository}:2`]);
    expect(await docker.fails(['push', `${repository}:1`])).toMatch(/push access denied/);
    await docker.ok(['login', '--username', USER, '--password-stdin', registry.address], PASSWORD);
    const lines = (await docker.ok(['push', `${repository}:1`])).split('\n');
    expect(lines[0]).toBe(`The push refers to repository [${repository}]`);
    expect(lines.slice(1, 3)).toEqual([
      expect.stringMatching(/^[0-9a-f]{12}: Preparing$/),
      expect.stringMatching(/^[0-9a-f]{12}: Pushed$/),
    ]);
    const digest = /^1: digest: (sha256:[0-9a-f]{64}) size: \d+$/.exec(lines.at(-1) ?? '')?.[1];
    expect(await docker.ok(['push', '--all-tags', repository])).toMatch(
      /Layer already exists[\s\S]*2: digest: /,
    );
    expect(await docker.fails(['push', `${repository}:9`])).toMatch(/tag does not exist: .*mine:9/);
    await docker.ok(['rmi', `${repository}:1`, `${repository}:2`]);
    expect(bed.images.find(`${repository}:1`)).toBeUndefined();
    expect(await docker.ok(['pull', `${repository}:2`])).toContain(`Digest: ${digest}`);
    await docker.ok(['logout', registry.address]);
  });
});
