// One download as its connection brings it: the request in, the bytes and the status out. It knows frames, not who calls and
// not what the bytes mean.
import type { Duplex } from 'node:stream';
import type { Clock, Timer } from '../clock.ts';
import { FRAME, framePrefix } from './download_frames.ts';
import { cancelled, requestIncomplete } from './errors.ts';
import { DOWNLOAD_IDLE_MS, MAX_DOWNLOAD_REQUEST_BYTES } from './limits.ts';
import { MessageReader, UNCOUNTED } from './message_reader.ts';
import { errorBytes, type StatusWithTrailer } from './status.ts';

const REQUEST_LIMITS = { maxMessageBytes: MAX_DOWNLOAD_REQUEST_BYTES, firstBytes: 1024 };

export class IncomingDownload {
  private readonly clock: Clock;
  private readonly socket: Duplex;
  private idle: Timer | undefined;

  constructor(dependencies: { readonly clock: Clock }, socket: Duplex) {
    this.clock = dependencies.clock;
    this.socket = socket;
    socket.once('close', () => this.idle?.cancel());
  }

  get cancelled(): boolean {
    return this.socket.destroyed;
  }

  onCancelled(listener: () => void): void {
    this.socket.once('close', listener);
  }

  /** Whatever the caller sends after the request is dropped. @throws SkeinError `request-incomplete`, `message-too-large` */
  request(): Promise<{ readonly path: string; readonly bytes: Buffer }> {
    const reader = new MessageReader({ budget: UNCOUNTED }, REQUEST_LIMITS);
    const messages: Buffer[] = [];
    this.awaitCaller();
    return new Promise((resolve, reject) => {
      const onData = (chunk: Buffer): void => {
        try {
          messages.push(...reader.write(chunk));
        } catch (error) {
          this.socket.off('data', onData);
          reject(error);
        }
        const [path, bytes] = messages;
        if (path !== undefined && bytes !== undefined) {
          this.socket.off('data', onData);
          this.idle?.cancel();
          resolve({ path: path.toString(), bytes });
        }
      };
      this.socket.on('data', onData);
      this.socket.once('close', () => reject(requestIncomplete('ends before its message is whole')));
    });
  }

  /** Resolves when the kernel has the bytes. Their memory may be used again then. */
  send(bytes: Uint8Array): Promise<void> {
    this.awaitCaller();
    return new Promise((resolve, reject) => {
      // Not corked, because TLS would copy both into one buffer.
      this.socket.write(framePrefix(FRAME.data, bytes.length));
      this.socket.write(bytes, (error) => {
        this.idle?.cancel();
        if (error) {
          reject(cancelled());
        } else {
          resolve();
        }
      });
    });
  }

  /** @param status absent: all bytes are sent */
  end(status?: StatusWithTrailer): void {
    if (this.socket.writable) {
      const content = status === undefined ? Buffer.alloc(0) : errorBytes(status);
      this.socket.end(Buffer.concat([framePrefix(FRAME.end, content.length), content]));
      this.awaitCaller();
    }
  }

  private awaitCaller(): void {
    this.idle?.cancel();
    this.idle = this.cancelled ? undefined : this.clock.after(DOWNLOAD_IDLE_MS, () => this.socket.destroy());
  }
}
