// The client side of an upload (see bare_frames.ts). It has no pings: the server's empty frames show that it lives.
import type { TLSSocket } from 'node:tls';
import type { Clock, Timer } from '../clock.ts';
import { errorMessage, SkeinError } from '../errors.ts';
import { BARE_PROTOCOL, FrameReader } from './bare_frames.ts';
import { TrustCredentials } from './credentials.ts';
import type { DownloadOptions } from './download.ts';
import { connectionLost, unreachable } from './errors.ts';
import { writeAll } from './flow.ts';
import { framed, framedParts } from './incoming_call.ts';
import { UPLOAD_BEAT_MS, UPLOAD_MISSED_BEATS } from './limits.ts';
import type { ClientStreamMethod } from './method.ts';
import { parseCarried } from './status.ts';

type UploadMethod<Request> = Pick<ClientStreamMethod<Request, never>, 'path' | 'encodeRequest'>;

/** The server sends only a few bytes at a time. */
const READ_BYTES = 1024;

/**
 * Sends the messages, and resolves when the server has taken all of them.
 * @returns `unknown` if the server's release has no uploads. The messages are untouched then.
 */
export async function upload<Request>(
  dependencies: { readonly clock: Clock },
  method: UploadMethod<Request>,
  messages: AsyncIterable<Request>,
  options: DownloadOptions,
): Promise<'sent' | 'unknown'> {
  options.signal.throwIfAborted();
  const call = new Upload(dependencies, options);
  try {
    if (!(await call.connect())) {
      return 'unknown';
    }
    await call.send(method, messages);
    return 'sent';
  } finally {
    call.close();
  }
}

class Upload {
  private readonly clock: Clock;
  private readonly options: DownloadOptions;
  private readonly socket: TLSSocket;
  private readonly verified: Promise<unknown>;
  private readonly frames = new FrameReader(() => undefined);
  /** Aborted with the reason for which the call has failed. */
  private readonly failure = new AbortController();
  private readonly onAbort = (): void => this.fail(this.options.signal.reason);
  private missedBeats = 0;
  private timer: Timer | undefined;
  private wake: (() => void) | undefined;

  constructor(dependencies: { readonly clock: Clock }, options: DownloadOptions) {
    const { address, trust, signal } = options;
    this.clock = dependencies.clock;
    this.options = options;
    // Earlier releases choose HTTP/2.
    const { socket, verified } = new TrustCredentials(dependencies, { trust }).dial(address, {
      ALPNProtocols: [BARE_PROTOCOL, 'h2'],
      onread: {
        buffer: Buffer.allocUnsafeSlow(READ_BYTES),
        callback: (length, bytes) => this.read(bytes, length),
      },
    });
    this.socket = socket.setNoDelay(true);
    this.verified = verified;
    socket.once('close', () => this.fail(connectionLost(address, 'the manager closed the connection')));
    signal.addEventListener('abort', this.onAbort, { once: true });
  }

  /** @returns false if the server has no uploads */
  async connect(): Promise<boolean> {
    const { address, signal } = this.options;
    try {
      await this.verified;
    } catch (error) {
      signal.throwIfAborted();
      throw error instanceof SkeinError ? error : unreachable(address, errorMessage(error), error);
    }
    return this.socket.alpnProtocol === BARE_PROTOCOL;
  }

  async send<Request>(method: UploadMethod<Request>, messages: AsyncIterable<Request>): Promise<void> {
    const { socket, failure } = this;
    socket.write(Buffer.concat([Buffer.from(method.path), Buffer.alloc(0)].map(framed)));
    this.countBeats();
    await this.nextEvent();
    const encode = (message: unknown) => framedParts([method.encodeRequest(message as Request)]);
    await writeAll(messages, socket, encode, failure.signal);
    while (this.frames.end?.length !== 0) {
      await this.nextEvent();
    }
  }

  close(): void {
    this.options.signal.removeEventListener('abort', this.onAbort);
    this.timer?.cancel();
    this.socket.destroy();
  }

  /** Waits for bytes of the server, or for a failure. Throws the reason of an earlier failure. */
  private nextEvent(): Promise<void> {
    this.failure.signal.throwIfAborted();
    return new Promise((resolve) => {
      this.wake = resolve;
    });
  }

  private read(bytes: Uint8Array, length: number): boolean {
    this.missedBeats = 0;
    try {
      this.frames.write(Buffer.from(bytes.buffer), length);
    } catch (error) {
      this.fail(error);
    }
    const { end } = this.frames;
    if (end !== undefined && end.length > 0) {
      this.fail(parseCarried(end) ?? connectionLost(this.options.address, 'its last frame is malformed'));
    }
    this.wake?.();
    return true;
  }

  /** Counts periods and not time, so a stall of this process costs only one beat. */
  private countBeats(): void {
    this.timer = this.clock.after(UPLOAD_BEAT_MS, () => {
      this.missedBeats += 1;
      if (this.missedBeats > UPLOAD_MISSED_BEATS) {
        this.fail(connectionLost(this.options.address, 'the manager is silent'));
      } else {
        this.countBeats();
      }
    });
  }

  private fail(reason: unknown): void {
    this.failure.abort(reason);
    this.socket.destroy();
    this.wake?.();
  }
}
