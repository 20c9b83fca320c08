// Uploads one blob. A small one goes in one request. A large one goes to an upload session of the registry, which can say how much it
// has after a cut. If a proxy refuses large requests, the blob goes in pieces.
import type { Clock } from '../../../shared/clock.ts';
import { type Answer, NoAnswer } from './http.ts';
import { Refusal } from './refusal.ts';
import { delayBefore, LAYER_ATTEMPTS } from './retry.ts';
import type { Source } from './source.ts';

export interface LocalBlob {
  readonly digest: string;
  readonly size: number;
  /** The bytes from one offset to the other, which is not included. */
  readonly read: (from: number, to: number) => AsyncIterable<Buffer>;
}

export interface UploadEvents {
  /** Bytes that have left this node. */
  readonly onProgress: (sentBytes: number) => void;
  /** Called before each wait. */
  readonly onWait: (delayMs: number) => void;
}

export interface UploadDependencies {
  readonly clock: Clock;
  readonly source: Source;
}

export interface UploadOptions {
  readonly repository: string;
  readonly blob: LocalBlob;
  /** Another repository of the registry that may have the blob. */
  readonly mountFrom: string | undefined;
  readonly events: UploadEvents;
  readonly signal: AbortSignal;
}

/** Smaller blobs go in one request. To send them again costs no more than to ask how much arrived. */
const SMALL_BYTES = 4 * 1024 * 1024;
/** Sizes of pieces after a host refused a larger request. Cloudflare takes 100 MB, and nginx 1 MiB unless it is told otherwise. */
const PIECE_BYTES: readonly number[] = [64, 8, 1].map((mebibytes) => mebibytes * 1024 * 1024);
/** After this progress, an upload gets all its attempts again. */
const PROGRESS_BYTES = 1024 * 1024;
/** The registry may copy the whole layer before it answers. */
const STORED_MS = 15 * 60_000;
const BYTES = { 'content-type': 'application/octet-stream' };
/** Answers to an offer to take the blob from a repository that the user may not read, or that is gone. */
const NO_MOUNT = new Set([400, 401, 403, 404]);
/** Answers of a registry that has lost a session, or does not go on with it. */
const BAD_SESSION = new Set([400, 404, 405, 409, 410, 416, 501]);
/** A session is given up after so many failures without progress. */
const SESSION_FAILURES = 3;

export class Upload {
  private readonly dependencies: UploadDependencies;
  private readonly options: UploadOptions;
  /** Where the next request goes. Undefined without an upload session. */
  private session: URL | undefined;
  /** What the registry has. */
  private offset = 0;
  private mountFrom: string | undefined;
  private pieceBytes = Number.POSITIVE_INFINITY;
  /** The registry takes no smaller pieces, except for the last one. */
  private minimumBytes = 1;
  /** The last request was sent, but its answer may be lost. */
  private mayBeComplete = false;
  /** False once the registry's offsets have led nowhere. Each attempt then starts the blob again. */
  private mayResume = true;

  constructor(dependencies: UploadDependencies, options: UploadOptions) {
    this.dependencies = dependencies;
    this.options = options;
    this.mountFrom = options.mountFrom;
  }

  /** @returns whether the registry took the blob from the other repository. @throws the last error, or the signal's reason */
  async run(): Promise<boolean> {
    const { clock, source } = this.dependencies;
    const { events, signal } = this.options;
    let failures = 0;
    let furthest = 0;
    for (;;) {
      try {
        return await this.attempt();
      } catch (error) {
        signal.throwIfAborted();
        if (this.goesOnAtOnce(error)) {
          continue;
        }
        failures = this.offset - furthest >= PROGRESS_BYTES ? 1 : failures + 1;
        furthest = Math.max(furthest, this.offset);
        this.mayResume &&= failures < SESSION_FAILURES || (error instanceof NoAnswer && error.isUnreachable);
        const { hasAnswered } = source;
        const delayMs = delayBefore(error, { failures, limit: LAYER_ATTEMPTS, hasAnswered });
        if (delayMs === undefined) {
          throw error;
        }
        events.onWait(delayMs);
        await clock.sleep(delayMs, signal);
      }
    }
  }

  /** Whether the next attempt can avoid the error. This happens a few times at most. */
  private goesOnAtOnce(error: unknown): boolean {
    if (!(error instanceof Refusal)) {
      return false;
    }
    if (this.session === undefined && this.mountFrom !== undefined && NO_MOUNT.has(error.status)) {
      this.mountFrom = undefined;
      return true;
    }
    if (this.session !== undefined && this.mayResume && BAD_SESSION.has(error.status)) {
      this.mayResume = false;
      return true;
    }
    // Some registries answer 416 to a request that is too large.
    const isTooLarge = error.status === 413 || error.status === 416;
    const smaller = PIECE_BYTES.find((size) => size < Math.min(this.pieceBytes, this.options.blob.size));
    if (!isTooLarge || smaller === undefined || smaller < this.minimumBytes) {
      return false;
    }
    this.pieceBytes = smaller;
    return true;
  }

  private async attempt(): Promise<boolean> {
    const { blob } = this.options;
    if (this.mayBeComplete && (await this.isThere())) {
      return false;
    }
    if (!this.mayResume) {
      this.session = undefined;
    } else if (this.session !== undefined) {
      await this.findOffset(this.session);
    }
    if (this.session === undefined && (await this.open())) {
      return true;
    }
    if (blob.size <= Math.min(SMALL_BYTES, this.pieceBytes) && this.offset === 0) {
      await this.finish(true);
      return false;
    }
    while (this.offset < blob.size) {
      await this.sendPiece();
    }
    await this.finish(false);
    return false;
  }

  private async isThere(): Promise<boolean> {
    const { repository, blob } = this.options;
    try {
      await this.ask({ method: 'HEAD', path: `${repository}/blobs/${blob.digest}` });
      return true;
    } catch (error) {
      if (error instanceof Refusal) {
        return false;
      }
      throw error;
    }
  }

  /** Opens a session. @returns whether the registry needs none, because it took the blob from the other repository */
  private async open(): Promise<boolean> {
    const { repository, blob } = this.options;
    const from = this.mountFrom;
    const mount = from === undefined ? '' : `?${new URLSearchParams({ mount: blob.digest, from })}`;
    const answer = await this.ask({ method: 'POST', path: `${repository}/blobs/uploads/${mount}` });
    if (answer.status === 201) {
      return true;
    }
    this.offset = 0;
    this.minimumBytes = Number(answer.headers['oci-chunk-min-length'] ?? 1) || 1;
    this.session = this.nextStep(answer);
    return false;
  }

  /** Asks how much of the blob arrived. Forgets a session that the registry has forgotten. */
  private async findOffset(session: URL): Promise<void> {
    this.session = undefined;
    try {
      const answer = await this.ask({ path: session });
      const offset = offsetIn(answer);
      if (offset !== undefined && offset <= this.options.blob.size) {
        this.offset = offset;
        this.session = answer.headers.location === undefined ? session : this.nextStep(answer);
      }
    } catch (error) {
      if (!(error instanceof Refusal)) {
        this.session = session;
        throw error;
      }
    }
  }

  private async sendPiece(): Promise<void> {
    const { blob } = this.options;
    const from = this.offset;
    const to = Math.min(blob.size, from + Math.max(this.pieceBytes, this.minimumBytes));
    const isWhole = from === 0 && to === blob.size;
    const answer = await this.ask({
      method: 'PATCH',
      path: this.place(),
      headers: { ...BYTES, ...(!isWhole && { 'content-range': `${from}-${to - 1}` }) },
      body: this.bytes(from, to),
    });
    this.session = this.nextStep(answer);
    const offset = offsetIn(answer) ?? to;
    if (offset !== to && this.mayResume) {
      throw new NoAnswer(answer.url.host, new Error(`it has ${offset} bytes after it got ${to}`), false);
    }
    this.offset = to;
  }

  /** Names the digest, which makes a blob of what was sent. @param isWhole the bytes go along with this request */
  private async finish(isWhole: boolean): Promise<void> {
    const { blob } = this.options;
    const url = new URL(this.place());
    url.search += `${url.search === '' ? '?' : '&'}digest=${encodeURIComponent(blob.digest)}`;
    this.mayBeComplete = true;
    await this.ask({
      method: 'PUT',
      path: url,
      headers: BYTES,
      firstByteMs: STORED_MS,
      body: isWhole ? this.bytes(0, blob.size) : { sizeBytes: 0, open: () => [] },
    });
  }

  private bytes(from: number, to: number) {
    const { blob, events } = this.options;
    return {
      sizeBytes: to - from,
      open: async function* () {
        let sent = from;
        for await (const chunk of blob.read(from, to)) {
          yield chunk;
          sent += chunk.length;
          events.onProgress(sent);
        }
      },
    };
  }

  private async ask(request: Parameters<Source['ask']>[0]): Promise<Answer> {
    const answer = await this.dependencies.source.ask(request, this.options.signal);
    answer.body.destroy();
    return answer;
  }

  private place(): URL {
    if (this.session === undefined) {
      throw new Error('an upload sends bytes to a session');
    }
    return this.session;
  }

  /** Reads the header `Location`, which may be relative. */
  private nextStep({ headers, url }: Answer): URL {
    const location = headers.location ?? '';
    if (location === '' || !URL.canParse(location, url.href)) {
      throw new NoAnswer(url.host, new Error('it does not say where to send the layer'), false);
    }
    const next = new URL(location, url);
    if (url.protocol === 'https:' && next.protocol === 'http:') {
      // A registry behind a proxy often does not know that its clients use TLS.
      if (next.hostname !== url.hostname) {
        throw new NoAnswer(url.host, new Error(`it wants the layer sent to ${next.host} without TLS`), false);
      }
      next.protocol = 'https:';
      next.port = url.port;
    }
    return next;
  }
}

/** Reads the header `Range`. Undefined for `0-0`, which may mean one byte or none. */
function offsetIn({ headers }: Answer): number | undefined {
  const last = /^(?:bytes=)?0-(\d+)$/.exec(String(headers['range'] ?? ''))?.[1];
  return last === undefined || last === '0' ? undefined : Number(last) + 1;
}
