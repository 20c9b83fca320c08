// Lets many nodes share one transfer of a layer from its source. The bytes wait in a file without a name, so each node reads at
// its own pace, and a crash leaves nothing. Without ample room on the disk, each node gets a transfer of its own.
import { constants, type FileHandle, open, statfs } from 'node:fs/promises';
import { untilAborted } from '../../shared/async/until_aborted.ts';
import type { Clock, Timer } from '../../shared/clock.ts';
import { sourceFailed } from './errors.ts';

/** open(2). Node has no name for it. */
const O_TMPFILE = 0o20000000 | constants.O_DIRECTORY;
/** Each has an open file. */
const SPOOLS_MAX = 256;
/** The raft log is on the same disk, and must never lack room because of an image. */
const FREE_MIN_BYTES = 2 * 1024 ** 3;
const CHECK_STEP_BYTES = 8 * 1024 ** 2;
/** Each reader has one. It is also one message, and the receiving grpc-js reads 16 of those ahead. */
const PIECE_BYTES = 256 * 1024;
/** A complete layer waits this long for nodes that come a little later. */
const LINGER_MS = 10_000;
/** After the disk has failed or run short, it is left alone this long. */
const REST_MS = 10 * 60_000;

export type Transfer = (signal: AbortSignal) => AsyncIterable<Uint8Array>;

export interface SpoolOptions {
  readonly directory: string;
  readonly freeMinBytes?: number;
}

interface Spool {
  readonly key: string;
  readonly file: Promise<FileHandle>;
  readonly source: AsyncIterator<Uint8Array>;
  readonly over: AbortController;
  bytes: number;
  readers: number;
  /** The append that readers at the end of the file wait for. */
  growing: Promise<void> | undefined;
  /** Set when the file is complete. */
  lingering: Timer | undefined;
}

export class Spools {
  private readonly clock: Clock;
  private readonly options: SpoolOptions;
  private readonly spools = new Map<string, Spool>();
  private restsUntil = Number.NEGATIVE_INFINITY;

  constructor(dependencies: { readonly clock: Clock }, options: SpoolOptions) {
    this.clock = dependencies.clock;
    this.options = options;
  }

  /**
   * A chunk is valid until the next one is taken.
   * @param key the same for transfers of the same bytes. The fastest reader sets their pace.
   */
  async *read(key: string, transfer: Transfer, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const mayBegin =
      this.clock.monotonic() >= this.restsUntil && (await this.hasRoom()) && this.spools.size < SPOOLS_MAX;
    const spool = this.spools.get(key) ?? (mayBegin ? this.begin(key, transfer) : undefined);
    if (spool === undefined) {
      yield* transfer(signal);
      return;
    }
    spool.readers += 1;
    try {
      yield* this.follow(spool, signal);
    } finally {
      spool.readers -= 1;
      if (spool.readers === 0 && (spool.lingering === undefined || this.spools.get(key) !== spool)) {
        this.retire(spool);
      }
    }
  }

  private async *follow(spool: Spool, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const file = await spool.file;
    const piece = Buffer.allocUnsafeSlow(PIECE_BYTES);
    for (let at = 0; at < spool.bytes || spool.lingering === undefined;) {
      if (at === spool.bytes) {
        spool.growing ??= this.grow(spool, file);
        await untilAborted(spool.growing, signal);
      } else {
        const { bytesRead } = await file.read(piece, 0, Math.min(piece.length, spool.bytes - at), at);
        at += bytesRead;
        yield piece.subarray(0, bytesRead);
      }
    }
  }

  private begin(key: string, transfer: Transfer): Spool {
    const over = new AbortController();
    const spool: Spool = {
      key,
      over,
      bytes: 0,
      readers: 0,
      growing: undefined,
      lingering: undefined,
      file: open(this.options.directory, O_TMPFILE | constants.O_RDWR, 0o600).catch(() => this.rest()),
      source: transfer(over.signal)[Symbol.asyncIterator](),
    };
    this.spools.set(key, spool);
    return spool;
  }

  /** After a failure `growing` stays, so that every reader gets the error. */
  private async grow(spool: Spool, file: FileHandle): Promise<void> {
    try {
      const { done, value } = await spool.source.next();
      if (done === true) {
        spool.lingering = this.clock.after(LINGER_MS, () => this.retire(spool));
        return;
      }
      if ((spool.bytes % CHECK_STEP_BYTES) + value.length >= CHECK_STEP_BYTES && !(await this.hasRoom())) {
        this.rest();
      }
      await file.writeFile(value).catch(() => this.rest());
      spool.bytes += value.length;
      spool.growing = undefined;
    } catch (error) {
      this.retire(spool);
      throw error;
    }
  }

  /** Takes no new readers. Ends with the last one. */
  private retire(spool: Spool): void {
    if (this.spools.get(spool.key) === spool) {
      this.spools.delete(spool.key);
    }
    if (spool.readers === 0 && !spool.over.signal.aborted) {
      spool.over.abort(sourceFailed('no node waits for the layer'));
      spool.source.return?.().catch(() => undefined);
      spool.file.then((file) => file.close()).catch(() => undefined);
    }
  }

  private async hasRoom(): Promise<boolean> {
    const { directory, freeMinBytes = FREE_MIN_BYTES } = this.options;
    const { bavail, bsize } = await statfs(directory);
    return bavail * bsize >= freeMinBytes;
  }

  /** The readers try again, and then get transfers of their own. */
  private rest(): never {
    this.restsUntil = this.clock.monotonic() + REST_MS;
    throw sourceFailed("the manager's disk has no room for the layer");
  }
}
