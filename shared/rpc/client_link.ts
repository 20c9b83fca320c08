// One attempt to connect, and the HTTP/2 connection that it makes. A link that is given up closes after its last call.
import { once } from 'node:events';
import { type ClientHttp2Session, connect as connectHttp2, type OutgoingHttpHeaders } from 'node:http2';
import { connect, type Socket } from 'node:net';
import type { Clock, Timer } from '../clock.ts';
import { SkeinError } from '../errors.ts';
import { type Trust, TrustCredentials } from './credentials.ts';
import { connectionLost, unreachable } from './errors.ts';
import { unlessAborted } from './flow.ts';
import { hostAndPort } from './host_and_port.ts';
import { keepAlive } from './keepalive.ts';
import {
  BULK_WINDOW_BYTES,
  CONNECT_TIMEOUT_MS,
  KEEPALIVE_PERIOD_MS,
  KEEPALIVE_TIMEOUT_MS,
  PATIENT_CONNECT_MS,
  PATIENT_KEEPALIVE_MS,
} from './limits.ts';
import { OutgoingCall } from './outgoing_call.ts';

/** `address` is `host:port`. `path` is a unix socket, whose file mode decides who may use it. */
export type RpcTarget =
  | { readonly kind: 'tcp'; readonly address: string; readonly trust: Trust }
  | { readonly kind: 'unix'; readonly path: string };

export interface LinkDependencies {
  readonly clock: Clock;
  /**
   * Makes a socket fail when the server's host is gone. With it, a server that stands still keeps the connection, and
   * an attempt keeps its place in the queue of a busy server (admission.ts).
   */
  readonly watchPeerHost?: (socket: Socket) => void;
}

export interface LinkOptions {
  readonly target: RpcTarget;
  /** It carries much data, so it gets BULK_WINDOW_BYTES. The default for a unix socket, which carries long lists. */
  readonly isBulk?: boolean;
}

/** HTTP/2 has 2^30 numbers for a client's streams. */
const CALLS_MAX = 1_000_000_000;
const PINGS = { periodMs: KEEPALIVE_PERIOD_MS, timeoutMs: KEEPALIVE_TIMEOUT_MS };
const PATIENT_PINGS = { periodMs: PATIENT_KEEPALIVE_MS, timeoutMs: PATIENT_KEEPALIVE_MS };

export class ClientLink {
  /** Undefined for unix sockets. */
  readonly credentials: TrustCredentials | undefined;
  /** Rejects with `unreachable`, or with an error about the server's certificate. */
  readonly connected: Promise<void>;
  /** When the attempt failed, by the monotonic clock. */
  failedAt: number | undefined;
  private readonly dependencies: LinkDependencies;
  private readonly options: LinkOptions;
  private readonly address: string;
  private readonly attempt = new AbortController();
  private session: ClientHttp2Session | undefined;
  private users = 0;
  private calls = 0;
  private isGivenUp = false;

  constructor(dependencies: LinkDependencies, options: LinkOptions) {
    const { target } = options;
    this.dependencies = dependencies;
    this.options = options;
    this.address = addressOf(target);
    this.credentials = target.kind === 'tcp' ? new TrustCredentials(dependencies, target) : undefined;
    this.connected = this.connect();
    // Every caller may have left.
    this.connected.catch(() => undefined);
  }

  get isConnected(): boolean {
    return this.session !== undefined;
  }

  /** It was connected, and takes no more calls. */
  get isOver(): boolean {
    return (
      this.session !== undefined && (this.session.closed || this.session.destroyed || this.calls >= CALLS_MAX)
    );
  }

  get isUsed(): boolean {
    return this.users > 0;
  }

  /** A caller begins to wait or to call. It must `leave` once at its end. */
  enter(): void {
    this.users += 1;
  }

  leave(): void {
    this.users -= 1;
    this.closeUnused();
  }

  /** @throws SkeinError `connection-lost` */
  call(headers: OutgoingHttpHeaders, sendsMany: boolean): OutgoingCall {
    const { session, address } = this;
    if (session === undefined || session.closed || session.destroyed) {
      throw connectionLost(address, 'it closed before the call');
    }
    this.calls += 1;
    const reset = sendsMany ? new AbortController() : undefined;
    return new OutgoingCall(session.request(headers, reset && { signal: reset.signal }), address, reset);
  }

  /** No more callers will come. */
  giveUp(): void {
    this.isGivenUp = true;
    this.closeUnused();
  }

  /** Ends it with all its calls. */
  cut(): void {
    this.attempt.abort(connectionLost(this.address, 'it was closed here'));
    this.session?.destroy();
  }

  private closeUnused(): void {
    if (this.isGivenUp && !this.isUsed) {
      this.attempt.abort(connectionLost(this.address, 'it was closed here'));
      this.session?.close();
    }
  }

  /**
   * The attempt has its own time limit, even when no caller waits any more. The kernel repeats TCP connects ever
   * more rarely, so a new attempt works sooner.
   */
  private async connect(): Promise<void> {
    const { clock, watchPeerHost } = this.dependencies;
    const { target } = this.options;
    const { signal } = this.attempt;
    const isPatient = target.kind === 'tcp' && watchPeerHost !== undefined;
    let timer = this.abortAfter(CONNECT_TIMEOUT_MS);
    let socket: Socket | undefined;
    try {
      const plain = connect(target.kind === 'tcp' ? hostAndPort(target.address) : { path: target.path });
      socket = plain.on('error', () => undefined);
      await once(plain, 'connect', { signal });
      if (isPatient) {
        watchPeerHost(plain);
        timer.cancel();
        timer = this.abortAfter(PATIENT_CONNECT_MS);
      }
      const session = await unlessAborted(signal, () => this.greet(plain));
      if (target.kind === 'tcp') {
        keepAlive(clock, session, () => (isPatient ? PATIENT_PINGS : PINGS));
      }
      this.session = session;
      this.closeUnused();
    } catch (error) {
      socket?.destroy();
      this.failedAt = clock.monotonic();
      signal.throwIfAborted();
      throw error instanceof SkeinError ? error : unreachable(this.address, 'nothing answers there', error);
    } finally {
      timer.cancel();
    }
  }

  private abortAfter(limitMs: number): Timer {
    return this.dependencies.clock.after(limitMs, () =>
      this.attempt.abort(unreachable(this.address, `no answer within ${limitMs / 1000} s`)),
    );
  }

  /** Resolves with the server's settings, because only they show that it has accepted the connection. */
  private async greet(plain: Socket): Promise<ClientHttp2Session> {
    const { target, isBulk = target.kind === 'unix' } = this.options;
    const socket = (await this.credentials?.upgrade(plain, { isTimed: false })) ?? plain;
    const session = connectHttp2(`http${this.credentials === undefined ? '' : 's'}://skein`, {
      createConnection: () => socket,
      settings: { enablePush: false, ...(isBulk && { initialWindowSize: BULK_WINDOW_BYTES }) },
      // Windows limit the memory. Node's own limit would refuse normal streams.
      maxSessionMemory: Number.MAX_SAFE_INTEGER,
    });
    // What breaks a connection closes it and its calls.
    session.on('error', () => undefined);
    await new Promise((resolve, reject) => {
      session.once('remoteSettings', resolve);
      session.once('close', () => reject(new Error('the server closed the connection')));
    });
    if (isBulk && !session.destroyed) {
      session.setLocalWindowSize(BULK_WINDOW_BYTES);
    }
    // Node would wait for the server to close its side, which a dead host never does.
    session.once('close', () => socket.destroy());
    return session;
  }
}

export function addressOf(target: RpcTarget): string {
  return target.kind === 'tcp' ? target.address : target.path;
}
