// One bare call as its connection brings it (see bare_frames.ts): requests in, bytes and the status out. It knows frames, not
// who calls and not what the bytes mean.
import type { Duplex } from 'node:stream';
import type { Clock, Timer } from '../clock.ts';
import { FRAME, framePrefix } from './bare_frames.ts';
import { cancelled, requestIncomplete } from './errors.ts';
import { Inbox } from './inbox.ts';
import { BARE_IDLE_MS, MAX_BARE_REQUEST_BYTES, UPLOAD_BEAT_MS } from './limits.ts';
import { MessageReader, UNCOUNTED } from './message_reader.ts';
import type { Admission } from './quota.ts';
import { errorBytes, type StatusWithTrailer } from './status.ts';

const REQUEST_LIMITS = { maxMessageBytes: MAX_BARE_REQUEST_BYTES, firstBytes: 1024 };

export class BareCall {
  private readonly clock: Clock;
  private readonly socket: Duplex;
  private idle: Timer | undefined;
  private beat: Timer | undefined;

  constructor(dependencies: { readonly clock: Clock }, socket: Duplex) {
    this.clock = dependencies.clock;
    this.socket = socket;
    socket.once('close', () => {
      this.idle?.cancel();
      this.beat?.cancel();
    });
  }

  get cancelled(): boolean {
    return this.socket.destroyed;
  }

  onCancelled(listener: () => void): void {
    this.socket.once('close', listener);
  }

  /** Later bytes are dropped until `messages` is called. @throws SkeinError `request-incomplete`, `message-too-large` */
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

  /** Accepts an upload. It is read no faster than its messages are taken. Call it once. */
  messages(admission: Admission): Inbox {
    const { socket } = this;
    const reader = new MessageReader(admission, admission);
    const inbox = new Inbox(socket, reader);
    // The caller ends its side after its last message, and then waits for the status.
    socket.allowHalfOpen = true;
    socket.once('end', () =>
      inbox.end(reader.isWithin ? requestIncomplete('ends within a message') : undefined),
    );
    socket.once('close', () => {
      reader.release();
      inbox.end(cancelled());
    });
    this.showLife();
    return inbox;
  }

  /** These writes also make the kernel find a caller whose host is gone. */
  private showLife(): void {
    if (this.socket.writable) {
      this.socket.write(framePrefix(FRAME.data, 0));
      this.beat = this.clock.after(UPLOAD_BEAT_MS, () => this.showLife());
    }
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
    this.idle = this.cancelled ? undefined : this.clock.after(BARE_IDLE_MS, () => this.socket.destroy());
  }
}
