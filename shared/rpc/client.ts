// The client side of RPC: makes an object with the functions of a service, which call it by grpc-js. Errors
// come back as the SkeinError that the server threw.
import { setMaxListeners } from 'node:events';
import type { Writable } from 'node:stream';
import { type Client, type Metadata, type requestCallback, type StatusObject, status } from '@grpc/grpc-js';
import type { Timer } from '../clock.ts';
import type { CallContext } from '../protocol/peer.ts';
import type { ClientLink } from './client_link.ts';
import type { RpcConnection } from './connection.ts';
import { deadlineExceeded, messageTooLarge } from './errors.ts';
import { sameBytes, writeAll } from './flow.ts';
import { forwardingMetadata, grantMetadata } from './forwarded_peer.ts';
import { MAX_MESSAGE_BYTES } from './limits.ts';
import type { MethodTable } from './method.ts';
import { type AnyMethod, answersMany, methodEntries, sendsMany } from './method_entries.ts';
import { errorOfStatus } from './status.ts';

/** Nobody sees this reason. Without one, each abort would make an error with a stack. */
const OVER = 'the call is over';

export interface ClientOptions {
  /** Sends `context.peer` as the original caller, for a manager that forwards calls. */
  readonly forwardPeer?: boolean;
}

/**
 * Makes a client of the service. `context.signal` ends a call. Unary calls also end at the time-out of their
 * method. A stream begins when it is first read, and ends when the reader leaves the loop.
 */
export function client<Service>(
  table: MethodTable<Service>,
  connection: RpcConnection,
  options: ClientOptions = {},
): Service {
  const functions: Record<string, unknown> = {};
  for (const { name, method, takesRequest } of methodEntries(table)) {
    functions[name] = takesRequest
      ? (request: unknown, context: CallContext) => call(method, connection, request, context, options)
      : (context: CallContext) => call(method, connection, {}, context, options);
  }
  return functions as Service;
}

function call(
  method: AnyMethod,
  connection: RpcConnection,
  request: unknown,
  context: CallContext,
  options: ClientOptions,
): unknown {
  const metadata =
    options.forwardPeer === true ? forwardingMetadata(context.peer) : grantMetadata(context.peer);
  // One signal, such as the daemon's own, often ends hundreds of calls. So many listeners are not a leak.
  setMaxListeners(0, context.signal);
  const exchange = new Exchange(connection, method, context.signal);
  return answersMany(method) ? exchange.many(metadata, request) : exchange.one(metadata, request);
}

/** One call from its wait for the connection to its last answer. */
class Exchange {
  private readonly connection: RpcConnection;
  private readonly method: AnyMethod;
  private readonly signal: AbortSignal;
  private link: ClientLink | undefined;
  /** Until it has its status. */
  private call: { cancel(): void } | undefined;
  private deadline: Timer | undefined;
  private sending: AbortController | undefined;
  private stopWaiting: ((reason: unknown) => void) | undefined;
  private failure: { readonly reason: unknown } | undefined;
  private readonly onAbort = (): void => this.abort(this.signal.reason);

  constructor(connection: RpcConnection, method: AnyMethod, signal: AbortSignal) {
    this.connection = connection;
    this.method = method;
    this.signal = signal;
  }

  async one(metadata: Metadata, request: unknown): Promise<unknown> {
    const { method, connection } = this;
    try {
      const only = sendsMany(method) ? undefined : this.encode(request);
      const client = await this.connect();
      const answer = await this.wait<Buffer>((resolve, reject) => {
        const onAnswer: requestCallback<Buffer> = (error, bytes) => {
          this.call = undefined;
          return error === null ? resolve(bytes as Buffer) : reject(errorOfStatus(error, connection.address));
        };
        this.call =
          only === undefined
            ? this.send(
                request,
                client.makeClientStreamRequest(method.path, sameBytes, sameBytes, metadata, onAnswer),
              )
            : client.makeUnaryRequest(method.path, sameBytes, sameBytes, only, metadata, onAnswer);
      });
      return method.decodeResponse(answer);
    } finally {
      this.end();
    }
  }

  async *many(metadata: Metadata, request: unknown): AsyncGenerator<unknown, void, undefined> {
    const { method, connection } = this;
    try {
      const only = sendsMany(method) ? undefined : this.encode(request);
      const client = await this.connect();
      this.throwIfAborted();
      const call =
        only === undefined
          ? this.send(request, client.makeBidiStreamRequest(method.path, sameBytes, sameBytes, metadata))
          : client.makeServerStreamRequest(method.path, sameBytes, sameBytes, only, metadata);
      this.call = call;
      let outcome: StatusObject | undefined;
      let wake: (() => void) | undefined;
      // The stream's own iterator would throw an error before the answers that came earlier.
      call.on('error', () => undefined);
      call.on('readable', () => wake?.());
      call.once('status', (received: StatusObject) => {
        this.call = undefined;
        outcome = received;
        wake?.();
      });
      while (outcome === undefined || call.readableLength > 0) {
        const answer: Buffer | null = call.read();
        if (answer === null) {
          await this.wait<void>((resolve) => {
            wake = resolve;
          });
        } else {
          yield method.decodeResponse(answer);
        }
        this.throwIfAborted();
      }
      if (outcome.code !== status.OK) {
        throw errorOfStatus(outcome, connection.address);
      }
    } finally {
      this.end();
    }
  }

  /** The time for connecting counts as part of the call. A deadline of gRPC would follow the wall clock, which can jump. */
  private async connect(): Promise<Client> {
    const { connection, method, signal } = this;
    signal.throwIfAborted();
    const link = connection.enter();
    this.link = link;
    signal.addEventListener('abort', this.onAbort, { once: true });
    if (method.kind === 'unary') {
      this.deadline = connection.clock.after(method.timeoutMs, () =>
        this.abort(deadlineExceeded(connection.address)),
      );
    }
    if (!link.isConnected) {
      await this.wait<void>((resolve, reject) => link.connected.then(resolve, reject));
    }
    this.throwIfAborted();
    return link.nextCall();
  }

  /** A promise that `abort` rejects. */
  private wait<T>(
    begin: (resolve: (value: T) => void, reject: (reason: unknown) => void) => void,
  ): Promise<T> {
    return new Promise((resolve, reject) => {
      this.throwIfAborted();
      this.stopWaiting = reject;
      begin(resolve, reject);
    });
  }

  private throwIfAborted(): void {
    if (this.failure !== undefined) {
      throw this.failure.reason;
    }
  }

  private send<Call extends Writable>(messages: unknown, call: Call): Call {
    const sending = new AbortController();
    this.sending = sending;
    // The reader may come late, or never. The source must not be read into a closed stream meanwhile.
    call.once('status', () => sending.abort(OVER));
    writeAll(
      messages as AsyncIterable<unknown>,
      call,
      (message) => this.encode(message),
      sending.signal,
    ).catch((error: unknown) => (sending.signal.aborted ? undefined : this.abort(error)));
    return call;
  }

  private encode(message: unknown): Buffer {
    const bytes = this.method.encodeRequest(message);
    if (bytes.length > MAX_MESSAGE_BYTES) {
      throw messageTooLarge(
        `the request has ${bytes.length} bytes, at most ${MAX_MESSAGE_BYTES} can be sent`,
      );
    }
    return bytes;
  }

  /** Ends the call now, also if nobody reads its answers at the moment. */
  private abort(reason: unknown): void {
    this.failure ??= { reason };
    this.stopWaiting?.(reason);
    this.end();
  }

  private end(): void {
    this.signal.removeEventListener('abort', this.onAbort);
    this.deadline?.cancel();
    this.sending?.abort(OVER);
    this.call?.cancel();
    this.link?.leave();
    [this.call, this.link] = [undefined, undefined];
  }
}
