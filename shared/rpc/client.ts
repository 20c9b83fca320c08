// The client side of RPC: makes an object with the functions of a service, which call it over a connection. Errors
// come back as the SkeinError that the server threw.
import { setMaxListeners } from 'node:events';
import type { OutgoingHttpHeaders } from 'node:http2';
import type { Timer } from '../clock.ts';
import type { CallContext } from '../protocol/peer.ts';
import type { ClientLink } from './client_link.ts';
import type { RpcConnection } from './connection.ts';
import { connectionLost, deadlineExceeded, messageTooLarge } from './errors.ts';
import { writeAll } from './flow.ts';
import { forwardingHeaders } from './forwarded_peer.ts';
import { framed, framedParts } from './incoming_call.ts';
import { MAX_MESSAGE_BYTES } from './limits.ts';
import type { MethodTable } from './method.ts';
import { type AnyMethod, methodEntries } from './method_entries.ts';
import type { OutgoingCall } from './outgoing_call.ts';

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
  const headers = {
    ':method': 'POST',
    ':path': method.path,
    'content-type': 'application/grpc',
    te: 'trailers',
    ...(options.forwardPeer === true && forwardingHeaders(context.peer)),
  };
  // One signal, such as the daemon's own, often ends hundreds of calls. So many listeners are not a leak.
  setMaxListeners(0, context.signal);
  const exchange = new Exchange(connection, method, context.signal);
  return method.kind === 'unary' || method.kind === 'client-stream'
    ? exchange.one(headers, request)
    : exchange.many(headers, request);
}

/** One call from its wait for the connection to its last answer. */
class Exchange {
  private readonly connection: RpcConnection;
  private readonly method: AnyMethod;
  private readonly signal: AbortSignal;
  private link: ClientLink | undefined;
  private call: OutgoingCall | undefined;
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

  async one(headers: OutgoingHttpHeaders, request: unknown): Promise<unknown> {
    try {
      const { answers } = await this.begin(headers, request);
      const answer = await answers.next();
      if (answer === undefined || (await answers.next()) !== undefined) {
        throw connectionLost(this.connection.address, 'the call must have one answer');
      }
      return this.method.decodeResponse(answer);
    } finally {
      this.end();
    }
  }

  async *many(headers: OutgoingHttpHeaders, request: unknown): AsyncGenerator<unknown, void, undefined> {
    try {
      const { answers } = await this.begin(headers, request);
      for (let answer = await answers.next(); answer !== undefined; answer = await answers.next()) {
        yield this.method.decodeResponse(answer);
      }
    } finally {
      this.end();
    }
  }

  /** The time for connecting counts as part of the call. */
  private async begin(headers: OutgoingHttpHeaders, request: unknown): Promise<OutgoingCall> {
    const { connection, method, signal } = this;
    const only =
      method.kind === 'unary' || method.kind === 'server-stream' ? framed(this.encode(request)) : undefined;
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
      await new Promise((resolve, reject) => {
        this.stopWaiting = reject;
        link.connected.then(resolve, reject);
      });
    }
    if (this.failure !== undefined) {
      throw this.failure.reason;
    }
    this.call = link.call(headers, only === undefined);
    if (only === undefined) {
      this.send(this.call, request as AsyncIterable<unknown>);
    } else {
      this.call.stream.end(only);
    }
    return this.call;
  }

  private send({ stream }: OutgoingCall, messages: AsyncIterable<unknown>): void {
    const sending = new AbortController();
    this.sending = sending;
    // The reader may come late, or never. The source must not be read into a closed stream meanwhile.
    stream.once('close', () => sending.abort(OVER));
    writeAll(messages, stream, (message) => framedParts([this.encode(message)]), sending.signal).catch(
      (error: unknown) => (sending.signal.aborted ? undefined : this.abort(error)),
    );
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
    this.call?.answers.abort(reason);
    this.end();
  }

  private end(): void {
    this.signal.removeEventListener('abort', this.onAbort);
    this.deadline?.cancel();
    this.sending?.abort(OVER);
    this.call?.leave();
    this.link?.leave();
    [this.call, this.link] = [undefined, undefined];
  }
}
