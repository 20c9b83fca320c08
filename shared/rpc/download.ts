// The client side of a download (see bare_frames.ts). All bytes pass through two blocks of memory, because a buffer for
// each TLS record would cost as much as decrypting it.
import type { TLSSocket } from 'node:tls';
import type { Clock } from '../clock.ts';
import { errorMessage, SkeinError } from '../errors.ts';
import { type Trust, TrustCredentials } from './credentials.ts';
import { BARE_PROTOCOL, FrameReader } from './bare_frames.ts';
import { connectionLost } from './errors.ts';
import { framed } from './incoming_call.ts';
import { KEEPALIVE_PERIOD_MS } from './limits.ts';
import type { ServerStreamMethod } from './method.ts';
import { parseCarried } from './status.ts';

/** The reader gets a block from this size on, so that it is not woken for every record. */
const BLOCK_MIN_BYTES = 256 * 1024;
/** Reading pauses at this size. */
const BLOCK_FULL_BYTES = 768 * 1024;
/** Leaves room for records that TLS has already taken from the kernel. */
const BLOCK_BYTES = 1024 * 1024;
/** RFC 8446, 5.1. */
const RECORD_BYTES = 16 * 1024;

export interface DownloadOptions {
  /** `host:port` */
  readonly address: string;
  readonly trust: Trust;
  /** The caller must end a download that stalls, because only the kernel asks whether the server's host lives. */
  readonly signal: AbortSignal;
}

/**
 * Yields the bytes of a method's answers. A chunk is valid until the next one is taken.
 * @throws SkeinError `download-refused` if the server sent nothing: its release may have no downloads, or it has too many
 */
export async function* download<Request, Response>(
  dependencies: { readonly clock: Clock },
  method: ServerStreamMethod<Request, Response>,
  request: Request,
  options: DownloadOptions,
): AsyncGenerator<Buffer> {
  const { address, trust, signal } = options;
  signal.throwIfAborted();
  const receiver = new Receiver(address);
  const { socket, verified } = new TrustCredentials(dependencies, { trust }).dial(address, {
    ALPNProtocols: [BARE_PROTOCOL],
    onread: { buffer: Buffer.allocUnsafeSlow(RECORD_BYTES), callback: receiver.take },
  });
  const onAbort = (): void => receiver.fail(signal.reason);
  signal.addEventListener('abort', onAbort, { once: true });
  socket.on('error', (error) => receiver.lose(errorMessage(error)));
  socket.once('close', () => receiver.lose('the manager closed the connection'));
  verified
    .then(() => {
      socket.setKeepAlive(true, KEEPALIVE_PERIOD_MS);
      socket.write(Buffer.concat([Buffer.from(method.path), method.encodeRequest(request)].map(framed)));
    })
    .catch((error: unknown) => receiver.lose(errorMessage(error)));
  try {
    yield* receiver.blocks(socket);
  } finally {
    signal.removeEventListener('abort', onAbort);
    socket.destroy();
  }
}

class Receiver {
  private readonly address: string;
  private readonly frames = new FrameReader((bytes, from, to) => this.append(bytes, from, to));
  private block = Buffer.allocUnsafeSlow(BLOCK_BYTES);
  private filled = 0;
  private hasHeard = false;
  private failure: { readonly error: unknown } | undefined;
  private wake: (() => void) | undefined;

  constructor(address: string) {
    this.address = address;
  }

  /** @returns false to pause the socket */
  readonly take = (length: number, bytes: Buffer): boolean => {
    this.hasHeard = true;
    try {
      this.frames.write(bytes, length);
    } catch (error) {
      this.fail(error);
    }
    if (this.isReady) {
      this.wake?.();
    }
    return this.filled < BLOCK_FULL_BYTES && this.failure === undefined;
  };

  fail(error: unknown): void {
    this.failure ??= { error };
    this.wake?.();
  }

  /** The connection has ended, which is no failure after the last frame. */
  lose(reason: string): void {
    if (!this.hasHeard) {
      this.fail(
        new SkeinError('unavailable', 'download-refused', `no download from ${this.address}: ${reason}`),
      );
    } else if (this.frames.end === undefined) {
      this.fail(connectionLost(this.address, reason));
    }
  }

  async *blocks(socket: TLSSocket): AsyncGenerator<Buffer> {
    let other = Buffer.allocUnsafeSlow(BLOCK_BYTES);
    do {
      if (!this.isReady) {
        await new Promise<void>((resolve) => {
          this.wake = resolve;
        });
      }
      if (this.failure !== undefined) {
        throw this.failure.error;
      }
      const taken = this.block.subarray(0, this.filled);
      [this.block, other, this.filled] = [other, this.block, 0];
      socket.resume();
      yield taken;
    } while (this.frames.end === undefined || this.filled > 0);
    if (this.frames.end.length > 0) {
      throw parseCarried(this.frames.end) ?? connectionLost(this.address, 'its last frame is malformed');
    }
  }

  private get isReady(): boolean {
    return this.filled >= BLOCK_MIN_BYTES || this.frames.end !== undefined || this.failure !== undefined;
  }

  private append(bytes: Buffer, from: number, to: number): void {
    if (this.filled + to - from > this.block.length) {
      this.block = Buffer.concat([this.block], 2 * this.block.length);
    }
    this.filled += bytes.copy(this.block, this.filled, from, to);
  }
}
