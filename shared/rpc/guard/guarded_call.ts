// The server's interceptor. It asks the gate before any message is read, and limits what grpc-js buffers for a call.
import type { Duplex } from 'node:stream';
import { type Metadata, ServerInterceptingCall, type ServerInterceptingCallInterface } from '@grpc/grpc-js';
import { SkeinError } from '../../errors.ts';
import { internalsOf } from './call_internals.ts';
import { CallMeter } from './call_meter.ts';
import { compressionRefused } from '../errors.ts';
import type { AllowedCaller, Gate } from './gate.ts';
import { MAX_UNSENT_BYTES } from '../limits.ts';
import { connectionKey } from '../listener.ts';
import { type AnyMethod, sendsMany } from '../method_entries.ts';
import { toStatus } from '../status.ts';

type Listener = Parameters<ServerInterceptingCallInterface['start']>[0];

/** What a waiting write takes besides its bytes. */
const MESSAGE_OVERHEAD_BYTES = 256;

export interface AllowedCall {
  readonly caller: AllowedCaller;
  /** Lets the next message of a stream in, or its end. */
  readonly readNext: () => void;
}

export interface GuardedCallDependencies {
  readonly call: ServerInterceptingCallInterface;
  readonly gate: Gate;
  /** The handler of the call gets the same metadata. */
  readonly onAllowed: (metadata: Metadata, call: AllowedCall) => void;
}

export class GuardedCall extends ServerInterceptingCall {
  private readonly dependencies: GuardedCallDependencies;
  private readonly method: AnyMethod;
  private stream: Duplex | undefined;
  private meter: CallMeter | undefined;
  private unsentBytes = 0;

  constructor(dependencies: GuardedCallDependencies, options: { readonly method: AnyMethod }) {
    super(dependencies.call);
    this.dependencies = dependencies;
    this.method = options.method;
  }

  override start(listener: Listener): void {
    this.dependencies.call.start({
      onReceiveMetadata: (metadata) => {
        if (this.allows(metadata)) {
          listener.onReceiveMetadata(metadata);
        }
      },
      onReceiveMessage: (message) => {
        if (sendsMany(this.method)) {
          this.meter?.release();
        }
        listener.onReceiveMessage(message);
      },
      onReceiveHalfClose: () => listener.onReceiveHalfClose(),
      // grpc-js also calls this after it has sent the status.
      onCancel: () => {
        this.hangUp();
        listener.onCancel();
      },
    });
  }

  /** A stream of grpc-js would read 16 messages ahead, whatever their size. So it waits for `readNext`. */
  override startRead(): void {
    if (!sendsMany(this.method)) {
      super.startRead();
    }
  }

  /** Small messages leave together. Otherwise each would wait for a turn of the event loop. */
  override sendMessage(message: Buffer, onRoom: () => void): void {
    const bytes = message.length + MESSAGE_OVERHEAD_BYTES;
    this.unsentBytes += bytes;
    const hasRoom = this.unsentBytes < MAX_UNSENT_BYTES;
    super.sendMessage(message, () => {
      this.unsentBytes -= bytes;
      if (!hasRoom) {
        onRoom();
      }
    });
    if (hasRoom) {
      onRoom();
    }
  }

  private allows(metadata: Metadata): boolean {
    const { call, gate, onAllowed } = this.dependencies;
    try {
      const { stream, isCompressed } = internalsOf(call);
      this.stream = stream;
      if (isCompressed) {
        throw compressionRefused();
      }
      const caller = gate.allow(connectionKey(call.getConnectionInfo()), metadata, this.method);
      if (caller.allowance !== undefined) {
        this.meter = new CallMeter(
          { stream, allowance: caller.allowance, refuse: (error) => this.refuse(error) },
          { hasOneMessage: !sendsMany(this.method) },
        );
      }
      onAllowed(metadata, { caller, readNext: () => call.startRead() });
      return true;
    } catch (cause) {
      this.refuse(
        cause instanceof SkeinError
          ? cause
          : new SkeinError('internal', 'internal', 'the caller could not be checked', { cause }),
      );
      return false;
    }
  }

  private refuse(error: SkeinError): void {
    this.sendStatus(toStatus(error));
    this.hangUp();
  }

  /**
   * Closes the stream without waiting for the rest of the request (RFC 9113, 8.1). Otherwise a caller that does not
   * end its request could keep the stream and its memory for as long as the connection.
   */
  private hangUp(): void {
    const { stream } = this;
    this.stream = undefined;
    if (stream?.readableEnded === false) {
      // Node.js sends trailers in the next turn. This comes after them.
      setImmediate(() => stream.destroy());
    }
  }
}
