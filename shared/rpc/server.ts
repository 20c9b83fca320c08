// The server side of RPC, on grpc-js. The listener hands over each accepted socket, and the gate decides who may call.
// This file runs the function for each call and sends the result.
import type { Duplex } from 'node:stream';
import {
  type Metadata,
  Server,
  ServerCredentials,
  type ServerDuplexStream,
  type ServerInterceptingCallInterface,
  type ServerOptions,
  logVerbosity,
  type sendUnaryData,
  setLogVerbosity,
} from '@grpc/grpc-js';
import { namedWork } from '../async/stall_alarm.ts';
import { endsWithin } from '../async/time_limit.ts';
import type { Clock } from '../clock.ts';
import { assert } from '../errors.ts';
import type { Startable } from '../lifecycle.ts';
import type { Logger } from '../log.ts';
import type { CallContext, Peer } from '../protocol/peer.ts';
import { CallScope } from './call_scope.ts';
import { readAll, sameBytes, writeAll } from './flow.ts';
import { Gate } from './guard/gate.ts';
import { type AllowedCall, GuardedCall } from './guard/guarded_call.ts';
import {
  MAX_CALLS_PER_STRANGER,
  MAX_MESSAGE_BYTES,
  MAX_STRANGER_MESSAGE_BYTES,
  MAX_STREAMS_PER_CONNECTION,
  PATIENT_KEEPALIVE_MS,
  STOP_GRACE_MS,
} from './limits.ts';
import type { RpcListener } from './listener.ts';
import type { MethodTable } from './method.ts';
import { type AnyMethod, answersMany, type MethodEntry, methodEntries, sendsMany } from './method_entries.ts';

export interface RpcServerDependencies {
  readonly listener: RpcListener;
  readonly clock: Clock;
  readonly log: Logger;
  /** Runs before each call that the gate lets in, and throws if the caller's grant does not allow it. */
  readonly authorize?: (path: string, peer: Peer) => void;
}

/** Runs the implementation with (request or messages, context), or with the context alone. */
type Invoke = (request: unknown, context: CallContext) => unknown;

/** What grpc-js gives a handler. Only a call with one message has `request`, and only the others can be read. */
type Call = ServerDuplexStream<Buffer, Buffer> & { readonly request?: Buffer };

/** They need no pings, because the listener cuts them after a short time. */
const STRANGERS: ServerOptions = {
  'grpc.max_concurrent_streams': MAX_CALLS_PER_STRANGER,
  'grpc.max_receive_message_length': MAX_STRANGER_MESSAGE_BYTES,
};
const MEMBERS: ServerOptions = {
  'grpc.max_concurrent_streams': MAX_STREAMS_PER_CONNECTION,
  'grpc.max_receive_message_length': MAX_MESSAGE_BYTES,
};
/** Slow, because grpc-js counts a stall of this process against the peer. */
const PINGS: ServerOptions = {
  'grpc.keepalive_time_ms': PATIENT_KEEPALIVE_MS,
  'grpc.keepalive_timeout_ms': PATIENT_KEEPALIVE_MS,
};

export class RpcServer implements Startable {
  private readonly dependencies: RpcServerDependencies;
  private readonly gate: Gate;
  private readonly members: Server;
  private readonly strangers: Server;
  /** By path. */
  private readonly methods = new Map<string, AnyMethod>();
  /** Calls on their way from the interceptor to their handler. */
  private readonly allowed = new WeakMap<Metadata, AllowedCall>();
  private readonly scopes = new Set<CallScope>();
  private readonly sockets = new Set<Duplex>();
  private idle: (() => void) | undefined;
  private isStopping = false;

  constructor(dependencies: RpcServerDependencies, _options: Readonly<Record<string, never>> = {}) {
    this.dependencies = dependencies;
    this.gate = new Gate(dependencies);
    this.members = this.newServer(dependencies.listener.isLocal ? MEMBERS : { ...MEMBERS, ...PINGS });
    this.strangers = this.newServer(STRANGERS);
  }

  /** Where it listens, once started. */
  get address(): string {
    return this.dependencies.listener.address;
  }

  /** Offers a service. Call it before `start`, and once for each path. */
  serve<Service extends object>(table: MethodTable<Service>, implementation: Service): void {
    for (const entry of methodEntries(table)) {
      const { name, method } = entry;
      assert(!this.methods.has(method.path), `${method.path} is served once`);
      this.methods.set(method.path, method);
      const definition = {
        path: method.path,
        requestStream: sendsMany(method),
        responseStream: answersMany(method),
        requestSerialize: sameBytes,
        requestDeserialize: sameBytes,
        responseSerialize: sameBytes,
        responseDeserialize: sameBytes,
      };
      const invoke = invoker(implementation, entry);
      const handle = (call: Call, answer?: sendUnaryData<Buffer>) =>
        void this.run(method, invoke, call, answer);
      for (const server of [this.members, this.strangers]) {
        server.addService({ [name]: definition }, { [name]: handle });
      }
    }
  }

  async start(): Promise<void> {
    // grpc-js would print every malformed header, so a stranger could fill the log.
    setLogVerbosity(logVerbosity.NONE);
    // The listener has done TLS already.
    const members = this.members.createConnectionInjector(ServerCredentials.createInsecure());
    const strangers = this.strangers.createConnectionInjector(ServerCredentials.createInsecure());
    await this.dependencies.listener.start(({ socket, isStranger }) => {
      if (this.isStopping) {
        socket.destroy();
      } else {
        this.sockets.add(socket.once('close', () => this.sockets.delete(socket)));
        (isStranger ? strangers : members).injectConnection(socket);
      }
    });
  }

  /**
   * Refuses new connections and ends running calls. Each connection closes when its answers are sent. After
   * STOP_GRACE_MS the rest is cut. A caller that lost its answer would not know whether its write was carried out.
   */
  async stop(): Promise<void> {
    const { clock, listener } = this.dependencies;
    this.isStopping = true;
    await listener.stop();
    await endsWithin(clock, STOP_GRACE_MS, this.drain());
    listener.closeConnections();
  }

  private async drain(): Promise<void> {
    for (const scope of this.scopes) {
      scope.stop();
    }
    if (this.scopes.size > 0) {
      await new Promise<void>((resolve) => {
        this.idle = resolve;
      });
    }
    // The callback comes before the last answers have left. So this waits for the sockets.
    this.members.tryShutdown(() => undefined);
    this.strangers.tryShutdown(() => undefined);
    await Promise.all(
      Array.from(this.sockets, (socket) => new Promise((resolve) => socket.once('close', resolve))),
    );
  }

  private newServer(options: ServerOptions): Server {
    return new Server({
      ...options,
      'grpc.enable_channelz': 0,
      interceptors: [({ path }, call) => this.guard(path, call)],
    });
  }

  private guard(path: string, call: ServerInterceptingCallInterface): GuardedCall {
    const method = this.methods.get(path);
    assert(method !== undefined, 'grpc-js refuses unknown paths itself');
    return new GuardedCall(
      { call, gate: this.gate, onAllowed: (metadata, allowed) => this.allowed.set(metadata, allowed) },
      { method },
    );
  }

  /** Never rejects. @param answer absent if the answers are a stream */
  private async run(
    method: AnyMethod,
    invoke: Invoke,
    call: Call,
    answer?: sendUnaryData<Buffer>,
  ): Promise<void> {
    const scope = this.open(method, call);
    try {
      const allowed = this.allowed.get(call.metadata);
      assert(allowed !== undefined, 'the gate has seen every call');
      this.allowed.delete(call.metadata);
      this.dependencies.authorize?.(method.path, allowed.caller.peer);
      const request =
        call.request === undefined
          ? readAll(call, allowed.readNext, (bytes) => scope.decodeRequest(bytes), scope.signal)
          : scope.decodeRequest(call.request);
      const result = invoke(request, scope.contextFor(allowed.caller));
      if (answer === undefined) {
        await writeAll(asIterable(result), call, (one) => scope.encodeResponse(one), scope.signal);
      } else {
        answer(null, scope.encodeResponse(await result));
      }
    } catch (error) {
      if (answer !== undefined) {
        answer(scope.statusOf(error));
      } else if (!call.cancelled) {
        call.emit('error', scope.statusOf(error));
      }
    } finally {
      this.close(scope);
    }
  }

  private open(method: AnyMethod, call: Call): CallScope {
    const scope = new CallScope({ log: this.dependencies.log }, { method });
    call.once('cancelled', () => scope.cancel());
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
