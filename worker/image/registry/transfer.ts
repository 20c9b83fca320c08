// Fetches one blob. A broken transfer continues where it stopped, from the same host or the next one, because a digest means the
// same bytes everywhere. The caller must check the digest.
import { ChildAbort } from '../../../shared/async/child_abort.ts';
import type { Clock } from '../../../shared/clock.ts';
import { bytesOf, LAYER_FIRST_BYTE_MS, NoAnswer } from './http.ts';
import { Refusal } from './refusal.ts';
import { delayBefore, LAYER_ATTEMPTS } from './retry.ts';
import type { Source } from './source.ts';

export interface Blob {
  readonly digest: string;
  readonly size: number;
  /** Asked without credentials if the registry fails. It need not have a layer that may not be distributed. */
  readonly urls?: readonly string[];
}

export interface TransferParts {
  readonly clock: Clock;
  /** In the order in which they are asked. */
  readonly sources: readonly Source[];
  /** `library/nginx` */
  readonly repository: string;
  readonly blob: Blob;
  readonly signal: AbortSignal;
  /** Called before each wait. */
  readonly onWait: (delayMs: number) => void;
  /** Makes the error for the caller. */
  readonly explain: (error: unknown, source: Source) => unknown;
}

/** Few, because there is another host to ask. */
const MIRROR_ATTEMPTS = 2;
/** Of a blob's own URLs. */
const MAX_URLS = 4;
/** After this progress, a transfer gets all its attempts again. */
const PROGRESS_BYTES = 1024 * 1024;

export class Transfer implements AsyncIterable<Buffer> {
  private readonly parts: TransferParts;
  private received = 0;
  /** False after a host has refused a range, or sent a wrong one. */
  private asksForRanges = true;
  /** False after a host has sent the blob from its start again. Then progress brings no new attempts. */
  private isResumed = true;
  private pieceCount = 0;

  constructor(parts: TransferParts) {
    this.parts = parts;
  }

  /** The number of answers that the blob came in. */
  get pieces(): number {
    return this.pieceCount;
  }

  /** @throws the last error when all attempts have failed, or the signal's reason */
  async *[Symbol.asyncIterator](): AsyncGenerator<Buffer> {
    const work = new ChildAbort(this.parts.signal);
    try {
      yield* this.whole(work.signal);
    } finally {
      work.release();
    }
  }

  private async *whole(signal: AbortSignal): AsyncGenerator<Buffer> {
    const { blob, clock, onWait, explain } = this.parts;
    let sources = this.parts.sources;
    let failures = 0;
    const urls = (blob.urls ?? [])
      .filter((url) => /^https?:/.test(url) && URL.canParse(url))
      .slice(0, MAX_URLS)
      .map((url) => new URL(url));
    let url: URL | undefined;
    for (let source = sources[0]; source !== undefined; source = sources[0]) {
      const before = this.received;
      try {
        yield* this.piece(source, url, signal);
        return;
      } catch (error) {
        signal.throwIfAborted();
        if (this.received > 0 && this.received >= blob.size) {
          return;
        }
        failures = this.isResumed && this.received - before >= PROGRESS_BYTES ? 1 : failures + 1;
        this.asksForRanges &&= !(error instanceof Refusal && error.status === 416);
        const { hasAnswered } = source;
        const limit = sources.length > 1 ? MIRROR_ATTEMPTS : LAYER_ATTEMPTS;
        const delayMs = delayBefore(error, { failures, limit, hasAnswered });
        if (delayMs !== undefined) {
          onWait(delayMs);
          await clock.sleep(delayMs, signal);
        } else if (sources.length > 1) {
          sources = sources.slice(1);
          failures = 0;
          this.asksForRanges = true;
        } else if (urls.length > 0) {
          url = urls.shift();
          failures = 0;
        } else {
          throw explain(error, source);
        }
      }
    }
  }

  /** Fetches the rest of the blob by one request. */
  private async *piece(source: Source, url: URL | undefined, signal: AbortSignal): AsyncGenerator<Buffer> {
    const { blob, repository } = this.parts;
    const from = this.asksForRanges ? this.received : 0;
    const answer = await source.ask(
      {
        path: url ?? `${repository}/blobs/${blob.digest}`,
        headers: from > 0 ? { range: `bytes=${from}-` } : {},
        hasDigest: true,
        firstByteMs: LAYER_FIRST_BYTE_MS,
      },
      signal,
    );
    this.pieceCount += 1;
    if (answer.status === 206 && !startsAt(answer.headers['content-range'], from)) {
      answer.body.destroy();
      this.asksForRanges = false;
      throw new NoAnswer(
        source.host.name,
        new Error('it sent another part of the layer than it was asked for'),
        false,
      );
    }
    // A host without support for ranges sends the whole blob again.
    let known = answer.status === 206 ? this.received - from : this.received;
    this.isResumed &&= known === 0;
    for await (const chunk of bytesOf(answer, signal)) {
      const news = chunk.subarray(Math.min(known, chunk.length));
      known -= chunk.length - news.length;
      if (news.length > 0) {
        this.received += news.length;
        yield news;
      }
    }
    // A host may send less of a range than it was asked for, and an answer without a length may end anywhere.
    if (
      this.received < blob.size &&
      (answer.status === 206 || answer.headers['content-length'] === undefined)
    ) {
      throw new NoAnswer(source.host.name, new Error('the layer ended too early'), false);
    }
  }
}

/** Some servers do not say which range they send. If it is wrong, the digest will be wrong too. */
function startsAt(contentRange: string | undefined, from: number): boolean {
  return contentRange === undefined || Number(/^\s*bytes\s+(\d+)-/.exec(contentRange)?.[1]) === from;
}
