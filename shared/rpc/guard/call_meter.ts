// Charges a stranger or a worker for the memory that grpc-js holds for one of its calls. It changes no byte.
import type { Duplex } from 'node:stream';
import type { SkeinError } from '../../errors.ts';
import { readingTooMuch, tooManyMessages } from '../errors.ts';
import type { Allowance } from './quota.ts';

/** grpc-js keeps each piece of an unfinished message as an object of at most this size. */
const PIECE_OVERHEAD_BYTES = 512;
/** A flag and the length stand before each message of gRPC. */
const PREFIX_BYTES = 5;

export interface CallMeterDependencies {
  readonly stream: Duplex;
  readonly allowance: Allowance;
  readonly refuse: (error: SkeinError) => void;
}

export class CallMeter {
  private readonly dependencies: CallMeterDependencies;
  private readonly hasOneMessage: boolean;
  private chargedBytes = 0;
  private lastRead: ArrayBufferLike | undefined;
  private receivedBytes = 0;
  private readonly prefix = Buffer.alloc(PREFIX_BYTES);

  constructor(dependencies: CallMeterDependencies, options: { readonly hasOneMessage: boolean }) {
    const { stream, allowance } = dependencies;
    this.dependencies = dependencies;
    this.hasOneMessage = options.hasOneMessage;
    // It runs before the listener of grpc-js, and does not make the stream flow.
    stream.prependListener('data', (piece: Buffer) => this.charge(piece));
    stream.once('close', () => {
      this.release();
      allowance.leave();
    });
  }

  /** The service has taken what came so far. */
  release(): void {
    this.dependencies.allowance.give(this.chargedBytes);
    this.chargedBytes = 0;
    this.lastRead = undefined;
  }

  private charge(piece: Buffer): void {
    const { allowance, refuse } = this.dependencies;
    // A piece keeps the whole read of the socket alive, however small it is.
    const bytes = PIECE_OVERHEAD_BYTES + (piece.buffer === this.lastRead ? 0 : piece.buffer.byteLength);
    this.lastRead = piece.buffer;
    if (this.hasOneMessage && this.passesFirstMessage(piece)) {
      refuse(tooManyMessages());
    } else if (allowance.take(bytes)) {
      this.chargedBytes += bytes;
    } else {
      refuse(readingTooMuch());
    }
  }

  /** grpc-js refuses a second message too. But first it makes objects of all in the piece, which may be thousands. */
  private passesFirstMessage(piece: Buffer): boolean {
    piece.copy(this.prefix, Math.min(this.receivedBytes, PREFIX_BYTES));
    this.receivedBytes += piece.length;
    return this.receivedBytes > PREFIX_BYTES + this.prefix.readUInt32BE(1);
  }
}
