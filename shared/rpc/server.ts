// The server side of RPC. It finds the function for each call, runs it and sends the result. The gate decides who
// may call.
import type { IncomingHttpHeaders } from 'node:http2';
import type { Clock } from '../clock.ts';
import { SkeinError, assert } from '../errors.ts';
import type { Startable } from '../lifecycle.ts';
import type { Logger } from '../log.ts';
import { namedWork } from '../async/stall_alarm.ts';
import type { CallContext } from '../protocol/peer.ts';
import { CallScope, type Cancellable } from './call_scope.ts';
import type { CallStream, ConnectionHooks, ServedConnection } from './call_stream.ts';
import { readAll, unlessAborted, writeAll } from './flow.ts';
import { type AdmittedCaller, Gate } from './gate.ts';
import { framedParts, IncomingCall, isGrpc, turnAway } from './incoming_call.ts';
import { openArrivals } from './arrivals.ts';
import { BareCall } from './bare_call.ts';
import {
  BULK_FIRST_BYTES,
  FEW_CONNECTIONS,
  LIST_BURST_BYTES,
  MAX_CALLS_PER_STRANGER,
  MAX_STREAMS_PER_CONNECTION,
  PIECE_BYTES,
  STOP_GRACE_MS,
} from './limits.ts';
import type { AcceptedConnection, RpcListener } from './listener.ts';
import { LocalConnection } from './local/local_connection.ts';
import type { MethodTable } from './method.ts';
import { type AnyMethod, type MethodEntry, methodEntries } from './method_entries.ts';
import { ReadPace } from './read_pace.ts';
import { ServerConnection } from './server_connection.ts';
import { METHOD_NOT_SERVED, toStatus } from './status.ts';

export interface RpcServerDependencies {
  readonly listener: RpcListener;
  readonly clock: Clock;
  readonly log: Logger;
  /** A peer may take at least this long to answer a ping. */
  readonly patienceMs?: () => number;
}

/** Runs the implementation with (request or messages, context), or with the context alone. */
type Invoke = (request: unknown, context: CallContext) => unknown;

interface Served {
  readonly method: AnyMethod;
  readonly invoke: Invoke;
  readonly run: (call: IncomingCall, caller: AdmittedCaller) => void;
}

export class RpcServer implements Startable {
  private readonly dependencies: RpcServerDependencies;
  private readonly gate: Gate;
  private readonly workerReads: ReadPace;
  private readonly served = new Map<string, Served>();
  private readonly connections = new Set<ServedConnection>();
  private readonly scopes = new Set<CallScope>();
  private idle: (() => void) | undefined;
  private isStopping = false;

  constructor(dependencies: RpcServerDependencies, _options: Readonly<Record<string, never>> = {}) {
    this.dependencies = dependencies;
    this.gate = new Gate(dependencies);
    this.workerReads = new ReadPace({ ...dependencies, openArrivals });
  }

  /** Where it listens, once started. */
  get address(): string {
    return this.dependencies.listener.address;
  }

  /** Offers a service. Call it before `start`, and once for each path. */
  serve<Service extends object>(table: MethodTable<Service>, implementation: Service): void {
    for (const entry of methodEntries(table)) {
      const { method } = entry;
      assert(!this.served.has(method.path), `${method.path} is served once`);
      const invoke = invoker(implementation, entry);
      this.served.set(method.path, { method, invoke, run: this.runner(method, invoke) });
    }
  }

  async start(): Promise<void> {
    await this.dependencies.listener.start((accepted) => this.connect(accepted));
  }

  /**
   * Refuses new connections and ends running calls. Each connection closes when its answers are sent. After
   * STOP_GRACE_MS the rest is cut. A caller that lost its answer would not know whether its write was carried out.
   */
  async stop(): Promise<void> {
    const { clock, listener } = this.dependencies;
    this.isStopping = true;
    await listener.stop();
    const grace = clock.after(STOP_GRACE_MS, () => this.cut());
    await this.endCalls();
    await Promise.all(Array.from(this.connections, (connection) => connection.close()));
    grace.cancel();
    await this.workerReads.stop();
  }

  private cut(): void {
    this.idle?.();
    this.dependencies.listener.closeConnections();
    for (const connection of this.connections) {
      connection.destroy();
    }
  }

  private async endCalls(): Promise<void> {
    for (const scope of this.scopes) {
      scope.stop();
    }
    if (this.scopes.size > 0) {
      await new Promise<void>((resolve) => {
        this.idle = resolve;
      });
    }
  }

  private connect({ socket, key, isStranger, workerId, isBare }: AcceptedConnection): void {
    const { clock, listener, patienceMs } = this.dependencies;
    if (this.isStopping) {
      socket.destroy();
      return;
    }
    if (isBare === true) {
      const call = new BareCall({ clock }, socket);
      this.takeBare(key, call).catch((error: unknown) => call.end(toStatus(asRefusal(error))));
      return;
    }
    const hooks: ConnectionHooks = {
      onCall: (stream, headers) => this.take(connection, key, stream, headers),
      onClosed: () => this.connections.delete(connection),
    };
    const connection: ServedConnection = listener.isLocal
      ? new LocalConnection(socket, hooks)
      : new ServerConnection(
          { clock, patienceMs, connectionCount: () => this.connections.size },
          { socket, maxCalls: isStranger ? MAX_CALLS_PER_STRANGER : MAX_STREAMS_PER_CONNECTION },
          { onHeard: workerId === undefined ? undefined : this.workerReads.add(socket, workerId), ...hooks },
        );
    this.connections.add(connection);
  }

  /** Accepts or refuses a call. Only its headers are read before. */
  private take(
    connection: ServedConnection,
    key: string,
    stream: CallStream,
    headers: IncomingHttpHeaders,
  ): void {
    if (!isGrpc(stream, headers['content-type'])) {
      return;
    }
    const served = this.served.get(headers[':path'] ?? '');
    if (served === undefined) {
      turnAway(stream, METHOD_NOT_SERVED);
      return;
    }
    let caller: AdmittedCaller;
    try {
      caller = this.gate.admit(key, headers, served.method);
    } catch (error) {
      turnAway(stream, toStatus(asRefusal(error)));
      return;
    }
    const isBulk = served.method.kind === 'bidi' && served.method.isBulk === true;
    if (isBulk) {
      connection.widen?.();
    }
    const firstBytes = Math.max(caller.admission.firstBytes, isBulk ? BULK_FIRST_BYTES : 0);
    served.run(new IncomingCall(stream, { ...caller.admission, firstBytes }), caller);
  }

  /** Rejects when the call is refused. */
  private async takeBare(key: string, call: BareCall): Promise<void> {
    const { path, bytes } = await call.request();
    const served = this.served.get(path);
    const run = served && bareRunner(served, call, bytes);
    if (served === undefined || run === undefined) {
      throw new SkeinError('not-implemented', 'download-refused', 'this server has no such download');
    }
    const caller = this.gate.admit(key, {}, served.method);
    const scope = this.open(served.method, call);
    try {
      await run(scope, caller);
      call.end();
    } catch (error) {
      call.end(scope.statusOf(error));
    } finally {
      caller.admission.leave();
      this.close(scope);
    }
  }

  private runner(method: AnyMethod, invoke: Invoke): Served['run'] {
    switch (method.kind) {
      case 'unary':
        return (call, caller) =>
          call.receiveOne(
            (bytes) =>
              void this.answerOnce(method, call, (scope) =>
                invoke(scope.decodeRequest(bytes), scope.contextFor(caller)),
              ),
            (error) => call.refuse(toStatus(asRefusal(error))),
          );
      case 'client-stream':
        return (call, caller) =>
          void this.answerOnce(method, call, (scope) =>
            invoke(messagesOf(scope, call), scope.contextFor(caller)),
          );
      case 'server-stream':
        return (call, caller) =>
          call.receiveOne(
            (bytes) =>
              void this.answerMany(method, call, (scope) =>
                invoke(scope.decodeRequest(bytes), scope.contextFor(caller)),
              ),
            (error) => call.refuse(toStatus(asRefusal(error))),
          );
      case 'bidi':
        return (call, caller) =>
          void this.answerMany(method, call, (scope) =>
            invoke(messagesOf(scope, call), scope.contextFor(caller)),
          );
    }
  }

  /** Never rejects. */
  private async answerOnce(
    method: AnyMethod,
    call: IncomingCall,
    run: (scope: CallScope) => unknown,
  ): Promise<void> {
    const scope = this.open(method, call);
    try {
      call.answer(method.encodeResponse(await run(scope)));
    } catch (error) {
      call.refuse(scope.statusOf(error));
    } finally {
      this.close(scope);
    }
  }

  /** Never rejects. */
  private async answerMany(
    method: AnyMethod,
    call: IncomingCall,
    run: (scope: CallScope) => unknown,
  ): Promise<void> {
    const scope = this.open(method, call);
    try {
      const responses = asIterable(run(scope));
      const partsOf = method.kind === 'bidi' ? method.responseParts : undefined;
      const encode = (one: unknown) => framedParts(partsOf?.(one) ?? [method.encodeResponse(one)]);
      const pieceBytes = () =>
        partsOf !== undefined && this.connections.size > FEW_CONNECTIONS ? PIECE_BYTES : undefined;
      const burstBytes = method.kind === 'server-stream' && method.isList === true ? LIST_BURST_BYTES : 0;
      await writeAll(responses, call.open(), encode, scope.signal, { pieceBytes, burstBytes });
      call.finish();
    } catch (error) {
      if (!call.cancelled) {
        call.refuse(scope.statusOf(error));
      }
    } finally {
      this.close(scope);
    }
  }

  private open(method: AnyMethod, call: Cancellable): CallScope {
    const scope = new CallScope({ log: this.dependencies.log }, { method, call });
    this.scopes.add(scope);
    if (this.isStopping) {
      scope.stop();
    }
    return scope;
  }

  private close(scope: CallScope): void {
    scope.finish();
    this.scopes.delete(scope);
    if (this.scopes.size === 0) {
      this.idle?.();
    }
  }
}

/** Runs a download or an upload. Undefined for a method that allows neither. */
function bareRunner(
  { method, invoke }: Served,
  call: BareCall,
  request: Buffer,
): ((scope: CallScope, caller: AdmittedCaller) => Promise<unknown>) | undefined {
  if (method.kind === 'client-stream' && method.takesUpload === true) {
    return async (scope, caller) =>
      invoke(
        messagesOf(scope, { messages: () => call.messages(caller.admission) }),
        scope.contextFor(caller),
      );
  }
  const bytesOf = method.kind === 'server-stream' ? method.bytesOf : undefined;
  if (bytesOf === undefined) {
    return undefined;
  }
  return async (scope, caller) => {
    for await (const response of asIterable(invoke(scope.decodeRequest(request), scope.contextFor(caller)))) {
      await unlessAborted(scope.signal, () => call.send(bytesOf(response)));
    }
  };
}

function messagesOf(scope: CallScope, call: Pick<IncomingCall, 'messages'>): AsyncIterable<unknown> {
  let iterator: AsyncIterator<unknown> | undefined;
  return {
    [Symbol.asyncIterator]: () => {
      iterator ??= readAll(call.messages(), (bytes) => scope.decodeRequest(bytes), scope.signal);
      return iterator;
    },
  };
}

function asRefusal(error: unknown): SkeinError {
  return error instanceof SkeinError
    ? error
    : new SkeinError('internal', 'internal', 'the caller could not be checked', { cause: error });
}

function invoker<Service extends object>(implementation: Service, entry: MethodEntry): Invoke {
  const member: unknown = Reflect.get(implementation, entry.name);
  assert(typeof member === 'function', `the service implements ${entry.name}`);
  return (request, context) =>
    namedWork(entry.method.path, () =>
      Reflect.apply(member, implementation, entry.takesRequest ? [request, context] : [context]),
    );
}

function asIterable(value: unknown): AsyncIterable<unknown> {
  assert(
    typeof value === 'object' && value !== null && Symbol.asyncIterator in value,
    'a streaming method returns an async iterable',
  );
  return value as AsyncIterable<unknown>;
}
