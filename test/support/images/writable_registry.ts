// For tests: a registry on this machine that images can be pushed to. It checks digests, and refuses a manifest without its parts, as
// a real one does. Tests make it slow-witted: it can break uploads, refuse large requests, and move clients elsewhere.
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { digestOf } from '../../../worker/image/store/content.ts';

export interface StoredManifest {
  readonly mediaType: string;
  readonly bytes: Buffer;
}

export class WritableRegistry {
  /** `127.0.0.1:PORT` */
  address = '';
  /** `METHOD PATH` of each request, without the query and the ids of uploads. */
  readonly asked: string[] = [];
  /** By `REPOSITORY@DIGEST`. */
  readonly blobs = new Map<string, Buffer>();
  /** By `REPOSITORY@DIGEST` and `REPOSITORY:TAG`. */
  readonly manifests = new Map<string, StoredManifest>();
  /** Breaks the next upload after this many bytes of its request. */
  cutAfter: number | undefined;
  /** A larger request gets status 413. */
  maxRequestBytes = Number.POSITIVE_INFINITY;
  /** Forgets what arrived before a cut, as Debian's registry does. */
  forgetsCuts = false;
  /** Answers the next requests with these statuses. */
  readonly failures: number[] = [];
  /** The user name and password that it wants. */
  password = '';
  private readonly uploads = new Map<string, Buffer>();
  private nextUpload = 1;
  private readonly server = createServer((request, response) => void this.answer(request, response));

  async start(): Promise<void> {
    await new Promise<void>((resolve) => this.server.listen(0, '127.0.0.1', resolve));
    const bound = this.server.address();
    this.address = `127.0.0.1:${typeof bound === 'object' && bound !== null ? bound.port : 0}`;
  }

  close(): Promise<void> {
    return new Promise((resolve) => {
      this.server.closeAllConnections();
      this.server.close(() => resolve());
    });
  }

  private async answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const url = new URL(request.url ?? '', `http://${this.address}`);
    const method = request.method ?? '';
    this.asked.push(`${method} ${url.pathname.replace(/uploads\/\d+$/, 'uploads/ID')}`);
    const say = (
      status: number,
      headers: Record<string, string | number> = {},
      body: Buffer | string = '',
    ) => {
      response.writeHead(status, { 'content-length': Buffer.byteLength(body), ...headers });
      response.end(method === 'HEAD' ? undefined : body);
    };
    const credentials = Buffer.from(this.password).toString('base64');
    if (this.password !== '' && request.headers.authorization !== `Basic ${credentials}`) {
      request.resume();
      return say(401, { 'www-authenticate': 'Basic realm="test"' });
    }
    const failure = this.failures.shift();
    if (failure !== undefined) {
      request.resume();
      return say(failure);
    }
    if (Number(request.headers['content-length'] ?? 0) > this.maxRequestBytes) {
      // Answers at once and goes on reading, as nginx does. A connection that is closed at once could lose the answer.
      response.writeHead(413, { 'content-length': 0 }).flushHeaders();
      request.once('close', () => response.end()).resume();
      return;
    }
    const [, repository = '', kind, target = ''] =
      /^\/v2\/(.+)\/(blobs\/uploads|blobs|manifests)\/(.*)$/.exec(url.pathname) ?? [];
    switch (kind) {
      case 'blobs/uploads':
        return this.upload(request, url, repository, target, say);
      case 'blobs': {
        const blob = this.blobs.get(`${repository}@${target}`);
        return blob === undefined ? say(404) : say(200, {}, blob);
      }
      case 'manifests':
        return method === 'PUT'
          ? this.putManifest(request, repository, target, say)
          : this.giveManifest(repository, target, say);
      default:
        return say(404);
    }
  }

  private async upload(
    request: IncomingMessage,
    url: URL,
    repository: string,
    id: string,
    say: Say,
  ): Promise<void> {
    const there = (location: string, bytes: Buffer) => ({
      location,
      range: `0-${Math.max(0, bytes.length - 1)}`,
    });
    if (request.method === 'POST') {
      request.resume();
      const digest = url.searchParams.get('mount') ?? '';
      const mounted = this.blobs.get(`${url.searchParams.get('from')}@${digest}`);
      if (mounted !== undefined) {
        this.blobs.set(`${repository}@${digest}`, mounted);
        return say(201);
      }
      const opened = String(this.nextUpload++);
      this.uploads.set(opened, Buffer.alloc(0));
      return say(202, there(`/v2/${repository}/blobs/uploads/${opened}?state=a%2Bb`, Buffer.alloc(0)));
    }
    const before = this.uploads.get(id);
    if (before === undefined || url.searchParams.get('state') !== 'a+b') {
      request.resume();
      return say(404);
    }
    const received = Buffer.concat([before, await this.read(request)]);
    this.uploads.set(id, received);
    if (request.destroyed && !request.complete) {
      if (this.forgetsCuts) {
        this.uploads.delete(id);
      }
      return;
    }
    const digest = url.searchParams.get('digest');
    // An absolute place, after the relative one of the first answer.
    const location = `http://${this.address}${url.pathname}?state=a%2Bb`;
    if (request.method === 'GET') {
      return say(204, there(location, received));
    }
    const range = request.headers['content-range'];
    if (range !== undefined && !range.startsWith(`${before.length}-`)) {
      return say(416);
    }
    if (digest === null) {
      return say(202, there(location, received));
    }
    this.uploads.delete(id);
    if (digestOf(received) !== digest) {
      return say(400, {}, '{"errors":[{"message":"provided digest did not match uploaded content"}]}');
    }
    this.blobs.set(`${repository}@${digest}`, received);
    return say(201);
  }

  /** Reads the body, or breaks the connection on the way. */
  private async read(request: IncomingMessage): Promise<Buffer> {
    const chunks: Buffer[] = [];
    let size = 0;
    const body: AsyncIterable<Buffer> = request;
    for await (const chunk of body) {
      const room = this.cutAfter === undefined ? chunk.length : this.cutAfter - size;
      chunks.push(chunk.subarray(0, room));
      size += chunk.length;
      if (this.cutAfter !== undefined && size >= this.cutAfter) {
        this.cutAfter = undefined;
        request.destroy();
        break;
      }
    }
    return Buffer.concat(chunks);
  }

  private async putManifest(
    request: IncomingMessage,
    repository: string,
    target: string,
    say: Say,
  ): Promise<void> {
    const bytes = await this.read(request);
    const { config, layers = [], manifests = [] } = JSON.parse(bytes.toString());
    const blobs = [...(config === undefined ? [] : [config]), ...layers].map(({ digest }) => digest);
    const others = manifests.map(({ digest }: { digest: string }) => digest);
    const isComplete =
      blobs.every((digest) => this.blobs.has(`${repository}@${digest}`)) &&
      others.every((digest: string) => this.manifests.has(`${repository}@${digest}`));
    if (!isComplete) {
      return say(400, {}, '{"errors":[{"message":"blob unknown to registry"}]}');
    }
    const stored = { mediaType: request.headers['content-type'] ?? '', bytes };
    this.manifests.set(`${repository}@${digestOf(bytes)}`, stored);
    if (!target.includes(':')) {
      this.manifests.set(`${repository}:${target}`, stored);
    }
    return say(201);
  }

  private giveManifest(repository: string, target: string, say: Say): void {
    const found = this.manifests.get(`${repository}${target.includes(':') ? '@' : ':'}${target}`);
    if (found === undefined) {
      say(404);
    } else {
      say(200, { 'content-type': found.mediaType }, found.bytes);
    }
  }
}

type Say = (status: number, headers?: Record<string, string | number>, body?: Buffer | string) => void;
