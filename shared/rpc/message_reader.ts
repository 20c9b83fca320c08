// Joins the pieces that HTTP/2 delivers into messages. Small pieces are copied at once, because as an object a piece
// of one byte takes 130 bytes.
import { compressionRefused, messageTooLarge, readingTooMuch } from './errors.ts';

/** The memory for messages of one caller until a service has them. All its calls share it. */
export interface ReadBudget {
  /** False when the caller holds as much as it may. */
  take(bytes: number): boolean;
  give(bytes: number): void;
}

export const UNCOUNTED: ReadBudget = { take: () => true, give: () => undefined };

/** Compression flag and length (gRPC over HTTP/2, "Length-Prefixed-Message"). */
export const PREFIX_BYTES = 5;
/** A message of this size is not copied where that can be avoided: the copies would keep the garbage collector busy. */
export const UNCOPIED_BYTES = 32 * 1024;
/** A prefix of this value or more has its compression flag set. The lower 32 bits are the length. */
const COMPRESSED = 2 ** 32;
const NO_BYTES = Buffer.alloc(0);

export class MessageReader {
  private readonly maxBytes: number;
  private readonly firstBytes: number;
  private readonly budget: ReadBudget;
  /** The bytes of the prefix as one number. A small buffer would keep its whole pool alive as long as the call. */
  private prefix = 0;
  private prefixFilled = 0;
  private message: Buffer = NO_BYTES;
  private filled = 0;
  /** Bytes of the message; undefined until its prefix is whole. */
  private wanted: number | undefined;
  /** Bytes of whole messages that are not handed over. */
  private whole = 0;

  /** `firstBytes` is the memory for a new message, whatever length it announces. It doubles when it is full. */
  constructor(
    dependencies: { readonly budget: ReadBudget },
    options: { readonly maxMessageBytes: number; readonly firstBytes: number },
  ) {
    this.budget = dependencies.budget;
    this.maxBytes = options.maxMessageBytes;
    this.firstBytes = options.firstBytes;
  }

  /** True in the middle of a message. */
  get isWithin(): boolean {
    return this.prefixFilled > 0;
  }

  /**
   * The messages that these bytes complete; they count until `handOver` or `release`.
   * Throws `message-too-large`, `reading-too-much` or `compression-refused`.
   */
  write(data: Buffer): readonly Buffer[] {
    const whole: Buffer[] = [];
    let at = 0;
    while (at < data.length) {
      at += this.wanted === undefined ? this.readPrefix(data, at) : this.append(data, at, this.wanted);
      if (this.filled === this.wanted) {
        whole.push(this.message);
        this.whole += this.message.length;
        this.begin();
      }
    }
    return whole;
  }

  /** The service has the complete messages now, so they no longer count. */
  handOver(): void {
    this.budget.give(this.whole);
    this.whole = 0;
  }

  /** Forgets everything. Call this at the end of the call. */
  release(): void {
    this.budget.give(this.message.length);
    this.handOver();
    this.begin();
  }

  private begin(): void {
    this.message = NO_BYTES;
    this.filled = 0;
    this.wanted = undefined;
    this.prefix = 0;
    this.prefixFilled = 0;
  }

  private readPrefix(data: Buffer, at: number): number {
    const copied = Math.min(PREFIX_BYTES - this.prefixFilled, data.length - at);
    for (let index = at; index < at + copied; index += 1) {
      this.prefix = this.prefix * 256 + (data[index] ?? 0);
    }
    this.prefixFilled += copied;
    if (this.prefixFilled === PREFIX_BYTES) {
      const length = this.prefix;
      if (length >= COMPRESSED) {
        throw compressionRefused();
      }
      if (length > this.maxBytes) {
        throw messageTooLarge(`the message has ${length} bytes, this caller may send ${this.maxBytes}`);
      }
      this.wanted = length;
    }
    return copied;
  }

  /** Takes what the data has of the message from `at` on; returns how much that was. */
  private append(data: Buffer, at: number, wanted: number): number {
    if (this.filled === 0 && wanted >= UNCOPIED_BYTES && data.length - at >= wanted) {
      this.reserve(wanted);
      this.message = data.subarray(at, at + wanted);
      this.filled = wanted;
      return wanted;
    }
    const needed = Math.min(wanted, this.filled + data.length - at);
    if (needed > this.message.length) {
      this.grow(Math.min(wanted, Math.max(needed, 2 * this.message.length, this.firstBytes)));
    }
    const copied = data.copy(this.message, this.filled, at, at + needed - this.filled);
    this.filled = needed;
    return copied;
  }

  private reserve(bytes: number): void {
    if (!this.budget.take(bytes - this.message.length)) {
      throw readingTooMuch();
    }
  }

  private grow(bytes: number): void {
    this.reserve(bytes);
    const grown = Buffer.allocUnsafe(bytes);
    this.message.copy(grown, 0, 0, this.filled);
    this.message = grown;
  }
}
