// The messages that one HTTP/2 stream brings, for one reader. The stream is read no faster than the messages are taken.
import type { ByteSource } from './call_stream.ts';
import { type MessageReader, PREFIX_BYTES } from './message_reader.ts';

/** The stream pauses when so many bytes wait. */
const WAITING_MAX_BYTES = 16 * 1024;

export class Inbox {
  private readonly stream: ByteSource;
  private readonly waiting: Buffer[] = [];
  private waitingBytes = 0;
  private ending: { readonly error: unknown } | undefined;
  private wake: (() => void) | undefined;

  /** Its owner says when the messages have ended. */
  constructor(stream: ByteSource, reader: MessageReader) {
    this.stream = stream;
    stream.on('data', (chunk: Buffer) => {
      try {
        this.put(this.ending === undefined ? reader.write(chunk) : []);
        reader.handOver();
      } catch (error) {
        this.end(error);
      }
    });
  }

  get hasEnded(): boolean {
    return this.ending !== undefined;
  }

  /** The reader still gets the waiting messages. Only the first end counts. */
  end(error?: unknown): void {
    this.ending ??= { error };
    this.wake?.();
  }

  /** The reader gets the error in place of the waiting messages. */
  abort(error: unknown): void {
    this.waiting.length = 0;
    this.ending = { error };
    this.wake?.();
  }

  /** @returns undefined at the end. @throws the error of the end */
  async next(): Promise<Buffer | undefined> {
    if (this.waiting.length === 0 && this.ending === undefined) {
      await new Promise<void>((resolve) => {
        this.wake = resolve;
      });
      this.wake = undefined;
    }
    const message = this.waiting.shift();
    if (message === undefined && this.ending?.error !== undefined) {
      throw this.ending.error;
    }
    if (this.waiting.length === 0) {
      this.waitingBytes = 0;
      this.stream.resume();
    }
    return message;
  }

  private put(messages: readonly Buffer[]): void {
    for (const message of messages) {
      this.waiting.push(message);
      this.waitingBytes += PREFIX_BYTES + message.length;
      this.wake?.();
    }
    if (this.waitingBytes >= WAITING_MAX_BYTES) {
      this.stream.pause();
    }
  }
}
