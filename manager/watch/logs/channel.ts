// A bounded queue of log lines from many nodes to one reader. When it is full, the senders wait. No line is dropped.
import type { LogMessage } from '../../../shared/protocol/logs.ts';

/** With this many lines in the queue, the senders wait. It holds a screenful from each of many nodes. */
export const CHANNEL_MESSAGES = 4_096;
const CHANNEL_BYTES = 4 * 1024 * 1024;

export class LogChannel implements AsyncIterable<LogMessage> {
  private items: LogMessage[] = [];
  private bytes = 0;
  private isClosed = false;
  private failure: unknown;
  private wakeReader: (() => void) | undefined;
  /** The senders that wait for room, in the order of their arrival. */
  private readonly senders = new Set<() => void>();

  get isFull(): boolean {
    return this.items.length >= CHANNEL_MESSAGES || this.bytes >= CHANNEL_BYTES;
  }

  /**
   * Takes a sender's lines when there is room. Resolves with false when the reader or the sender is gone.
   * @param lines called only then, so that the next sender finds the room that is left
   */
  send(sender: AbortSignal, lines: () => readonly LogMessage[]): Promise<boolean> {
    return new Promise((resolve) => {
      const serve = (): void => {
        this.senders.delete(serve);
        sender.removeEventListener('abort', serve);
        const isOpen = !this.isClosed && !sender.aborted;
        if (isOpen) {
          this.push(lines());
        }
        resolve(isOpen);
      };
      if (this.isFull && !this.isClosed && !sender.aborted) {
        this.senders.add(serve);
        sender.addEventListener('abort', serve, { once: true });
      } else {
        serve();
      }
    });
  }

  /** Waits behind the present senders until there is room. Resolves with false when the reader is gone. */
  turn(): Promise<boolean> {
    return this.send(new AbortController().signal, () => []);
  }

  push(messages: readonly LogMessage[]): void {
    if (this.isClosed) {
      return;
    }
    for (const message of messages) {
      this.items.push(message);
      this.bytes += message.data.length;
    }
    this.wake();
  }

  /** Ends the iteration after the queued lines. */
  close(): void {
    this.isClosed = true;
    this.wake();
    this.releaseSenders();
  }

  /** Ends the iteration at once with an error. */
  fail(error: unknown): void {
    if (!this.isClosed) {
      this.failure = error;
      this.items = [];
      this.close();
    }
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<LogMessage, void, undefined> {
    try {
      while (true) {
        const batch = this.items;
        this.items = [];
        this.bytes = 0;
        this.releaseSenders();
        for (const message of batch) {
          if (this.failure !== undefined) {
            break;
          }
          yield message;
        }
        if (this.failure !== undefined) {
          throw this.failure;
        }
        if (this.items.length === 0) {
          if (this.isClosed) {
            return;
          }
          await new Promise<void>((resolve) => {
            this.wakeReader = resolve;
          });
        }
      }
    } finally {
      this.items = [];
      this.close();
    }
  }

  private wake(): void {
    this.wakeReader?.();
    this.wakeReader = undefined;
  }

  private releaseSenders(): void {
    for (const serve of this.senders) {
      if (this.isFull && !this.isClosed) {
        return;
      }
      serve();
    }
  }
}
