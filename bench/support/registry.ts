// A registry for benches and tests: Debian's docker-registry as a process of its own, on loopback, and the uploads that
// bring images there by the distribution API.
import { type ChildProcess, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';

const PROGRAM = 'docker-registry';
const READY_MS = 15_000;
const MANIFEST = 'application/vnd.docker.distribution.manifest.v2+json';
const CONFIG = 'application/vnd.docker.container.image.v1+json';
const LAYER = 'application/vnd.docker.image.rootfs.diff.tar.gzip';

export interface RegistryOptions {
  /** Its images and settings; several registries may serve one folder in turn. */
  readonly directory: string;
  /** `127.0.0.1:PORT` */
  readonly address: string;
  /** A network namespace by name, whose loopback it is. Absent: that of this process. */
  readonly namespace?: string;
  /** A file of htpasswd, and who uploads. Absent: anybody may do anything. */
  readonly users?: { readonly file: string; readonly name: string; readonly password: string };
}

/** A layer as it travels, and the digest of its tar. */
export interface PackedLayer {
  readonly zipped: Buffer;
  readonly diffId: string;
}

export function digestOf(bytes: Uint8Array): string {
  return `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
}

export class LocalRegistry {
  readonly address: string;
  private readonly options: RegistryOptions;
  private process: ChildProcess | undefined;

  constructor(options: RegistryOptions) {
    this.options = options;
    this.address = options.address;
  }

  /**
   * @param tls paths of PEM files. `push` only works without them.
   * @throws Error with its last words when it does not listen in time
   */
  async start(tls?: { readonly certificate: string; readonly key: string }): Promise<void> {
    const { directory, address, namespace, users } = this.options;
    const path = join(directory, `${namespace ?? 'registry'}.yml`);
    // YAML takes JSON.
    await writeFile(
      path,
      JSON.stringify({
        version: 0.1,
        log: { level: 'info' },
        storage: { filesystem: { rootdirectory: join(directory, 'data') } },
        http: { addr: address, tls },
        ...(users !== undefined && { auth: { htpasswd: { realm: 'registry', path: users.file } } }),
      }),
    );
    const inside = namespace === undefined ? [] : ['nsenter', `--net=/run/netns/${namespace}`];
    const [program = PROGRAM, ...words] = [...inside, PROGRAM, 'serve', path];
    const child = spawn(program, words, { stdio: ['ignore', 'ignore', 'pipe'] });
    this.process = child;
    await new Promise<void>((resolve, reject) => {
      let said = '';
      const fail = (why: string) => reject(new Error(`${PROGRAM} ${why}: ${said.slice(-1000)}`));
      const timer = setTimeout(() => fail('does not listen'), READY_MS);
      child.once('error', (error) => fail(error.message));
      child.once('exit', () => fail('ended'));
      // Read to its end: a full pipe would stop the registry.
      child.stderr.on('data', (chunk: Buffer) => {
        said = `${said}${chunk}`.slice(-4000);
        if (said.includes('listening on')) {
          clearTimeout(timer);
          resolve();
        }
      });
    });
  }

  async stop(): Promise<void> {
    const { process } = this;
    this.process = undefined;
    if (process !== undefined && process.exitCode === null && process.signalCode === null) {
      const ended = new Promise((resolve) => process.once('exit', resolve));
      process.kill('SIGKILL');
      await ended;
    }
  }

  /** @returns the manifest's digest */
  async push(
    name: string,
    tag: string,
    layers: readonly PackedLayer[],
    image: Readonly<Record<string, unknown>>,
  ): Promise<string> {
    const rootfs = { type: 'layers', diff_ids: layers.map(({ diffId }) => diffId) };
    const config = Buffer.from(JSON.stringify({ ...image, rootfs }));
    for (const blob of [...layers.map(({ zipped }) => zipped), config]) {
      await this.upload(name, blob);
    }
    const describe = (mediaType: string, blob: Buffer) => ({
      mediaType,
      digest: digestOf(blob),
      size: blob.length,
    });
    const manifest = Buffer.from(
      JSON.stringify({
        schemaVersion: 2,
        mediaType: MANIFEST,
        config: describe(CONFIG, config),
        layers: layers.map(({ zipped }) => describe(LAYER, zipped)),
      }),
    );
    await this.put(`http://${this.address}/v2/${name}/manifests/${tag}`, MANIFEST, manifest);
    return digestOf(manifest);
  }

  private async upload(name: string, blob: Buffer): Promise<void> {
    const begun = await fetch(`http://${this.address}/v2/${name}/blobs/uploads/`, {
      method: 'POST',
      headers: this.credentials(),
    });
    const location = new URL(begun.headers.get('location') ?? '', `http://${this.address}`);
    location.searchParams.set('digest', digestOf(blob));
    await this.put(location.href, 'application/octet-stream', blob);
  }

  private async put(url: string, type: string, body: Buffer): Promise<void> {
    const headers = { ...this.credentials(), 'content-type': type };
    const { status } = await fetch(url, { method: 'PUT', headers, body: new Uint8Array(body) });
    if (status !== 201) {
      throw new Error(`the registry answered ${status} to an upload`);
    }
  }

  private credentials(): Record<string, string> {
    const { users } = this.options;
    const pair = `${users?.name}:${users?.password}`;
    return users === undefined ? {} : { authorization: `Basic ${Buffer.from(pair).toString('base64')}` };
  }
}
