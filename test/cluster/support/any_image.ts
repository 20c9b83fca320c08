// A registry that replaces Docker Hub in the lab. Every image is this machine's busybox with a web server, so stack files
// with public images run unchanged.
import { createHash } from 'node:crypto';
import { readFile, rm } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import { gzipSync } from 'node:zlib';
import { run } from './command.ts';
import { labName, machineAddress, projectRoot } from './lab.ts';

const PORT = 5010;
/** For skeind: `--registry-mirror`. */
export const anyImageMirror = `http://${machineAddress}:${PORT}`;
const MANIFEST_TYPE = 'application/vnd.oci.image.manifest.v1+json';
const INDEX_TYPE = 'application/vnd.oci.image.index.v1+json';
/** Ignores the arguments of a stack's `command`. */
const ENTRYPOINT = ['/bin/sh', '-c', 'exec httpd -f -p 80 -h /www', 'serve'];

interface Blob {
  readonly digest: string;
  readonly bytes: Buffer;
}

export class AnyImageRegistry {
  private server: Server | undefined;
  private readonly has: (path: string) => boolean;

  /** @param has limits the images, by the path of a request */
  constructor(has: (path: string) => boolean = () => true) {
    this.has = has;
  }

  /**
   * After the lab is up, which has the address.
   * @param arm64Busybox with this program, every image is an index of two platforms
   */
  async start(arm64Busybox?: string): Promise<void> {
    const own = await webImage(process.arch === 'x64' ? 'amd64' : process.arch);
    const images = arm64Busybox === undefined ? [own] : [own, await webImage('arm64', arm64Busybox)];
    const manifests = images.map(({ manifest, platform }) => ({
      ...descriptor(MANIFEST_TYPE, manifest),
      platform,
    }));
    const index = blob(json({ schemaVersion: 2, mediaType: INDEX_TYPE, manifests }));
    const tagged = images.length === 1 ? own.manifest : index;
    const parts = [index, ...images.flatMap(({ layer, config, manifest }) => [layer, config, manifest])];
    const blobs = new Map(parts.map(({ digest, bytes }) => [digest, bytes]));
    this.server = createServer((request, response) => {
      const [, kind, reference = ''] = /\/(manifests|blobs)\/([^/]+)$/.exec(request.url ?? '') ?? [];
      const bytes = kind === 'manifests' && !reference.includes(':') ? tagged.bytes : blobs.get(reference);
      if (kind === undefined || bytes === undefined || !this.has(request.url ?? '')) {
        response.writeHead(request.url === '/v2/' ? 200 : 404).end();
        return;
      }
      const manifestType = bytes === index.bytes ? INDEX_TYPE : MANIFEST_TYPE;
      response.writeHead(200, {
        'content-type': kind === 'manifests' ? manifestType : 'application/octet-stream',
        'content-length': bytes.length,
        'docker-content-digest': blob(bytes).digest,
      });
      response.end(request.method === 'HEAD' ? undefined : bytes);
    });
    const { server } = this;
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.listen(PORT, machineAddress, resolve);
    });
  }

  async stop(): Promise<void> {
    this.server?.closeAllConnections();
    await new Promise((resolve) => (this.server === undefined ? resolve(0) : this.server.close(resolve)));
  }
}

async function webImage(architecture: string, busybox = '') {
  const file = `/tmp/${labName}-any-image.tar`;
  await run(`${projectRoot}deploy/web-image.sh`, [file, busybox]);
  const tar = await readFile(file);
  await rm(file);
  const platform = { architecture, os: 'linux' };
  const layer = blob(gzipSync(tar, { level: 1 }));
  const config = blob(
    json({
      ...platform,
      config: { Env: ['PATH=/bin'], Entrypoint: ENTRYPOINT },
      rootfs: { type: 'layers', diff_ids: [blob(tar).digest] },
    }),
  );
  const manifest = blob(
    json({
      schemaVersion: 2,
      mediaType: MANIFEST_TYPE,
      config: descriptor('application/vnd.oci.image.config.v1+json', config),
      layers: [descriptor('application/vnd.oci.image.layer.v1.tar+gzip', layer)],
    }),
  );
  return { platform, layer, config, manifest };
}

function blob(bytes: Buffer): Blob {
  return { digest: `sha256:${createHash('sha256').update(bytes).digest('hex')}`, bytes };
}

function json(value: unknown): Buffer {
  return Buffer.from(JSON.stringify(value));
}

function descriptor(mediaType: string, { digest, bytes }: Blob): object {
  return { mediaType, digest, size: bytes.length };
}
