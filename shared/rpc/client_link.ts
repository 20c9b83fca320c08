// One attempt to connect, and the channel of grpc-js that it makes. A link never connects twice, so the back-off of grpc-js
// delays no call. A link that is given up closes after its last call.
import { isIPv6, type Socket } from 'node:net';
import { type ChannelOptions, Client, connectivityState } from '@grpc/grpc-js';
import type { Clock, Timer } from '../clock.ts';
import { SkeinError } from '../errors.ts';
import { type Trust, TrustCredentials } from './tls/credentials.ts';
import { connectionLost, unreachable } from './errors.ts';
import { unlessAborted } from './flow.ts';
import { hostAndPort } from './host_and_port.ts';
import {
  BULK_WINDOW_BYTES,
  CONNECT_TIMEOUT_MS,
  KEEPALIVE_PERIOD_MS,
  KEEPALIVE_TIMEOUT_MS,
  MAX_ANSWER_BYTES,
  PATIENT_CONNECT_MS,
  PATIENT_KEEPALIVE_MS,
} from './limits.ts';
import { SocketCredentials } from './tls/socket_credentials.ts';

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
  readonly watchPeerHost?: (socket: Socket, clock: Clock) => void;
}

export interface LinkOptions {
  readonly target: RpcTarget;
  /** It carries much data, so it gets BULK_WINDOW_BYTES. The default for a unix socket, which carries long lists. */
  readonly isBulk?: boolean;
}

/** HTTP/2 has 2^30 numbers for a client's streams. */
const CALLS_MAX = 1_000_000_000;
const CHANNEL_OPTIONS: ChannelOptions = {
  // `https_proxy` is meant for registries.
  'grpc.enable_http_proxy': 0,
  // A name is looked up like any other, without a query for TXT records.
  'grpc.service_config_disable_resolution': 1,
  // Only the caller knows whether a call may be repeated. So no sent message is kept either.
  'grpc.enable_retries': 0,
  'grpc.per_rpc_retry_buffer_size': 0,
  // No link inherits the connection or the back-off of another.
  'grpc.use_local_subchannel_pool': 1,
  'grpc.enable_channelz': 0,
  'grpc.max_receive_message_length': MAX_ANSWER_BYTES,
};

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
  /** A name with several addresses may lead to several sockets. grpc-js keeps one. */
  private readonly sockets: Socket[] = [];
  private client: Client | undefined;
  private timeLimit: Timer | undefined;
  /** grpc-js would keep only the text of this error. */
  private handshakeError: unknown;
  private wasReady = false;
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
    return this.wasReady;
  }

  /** It was connected, and takes no more calls. */
  get isOver(): boolean {
    return this.wasReady && (!this.isReady() || this.calls >= CALLS_MAX);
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

  /** The client for one call. @throws SkeinError `connection-lost` */
  nextCall(): Client {
    if (this.client === undefined || !this.isReady()) {
      throw connectionLost(this.address, 'it closed before the call');
    }
    this.calls += 1;
    return this.client;
  }

  /** No more callers will come. */
  giveUp(): void {
    this.isGivenUp = true;
    this.closeUnused();
  }

  /** Ends it with all its calls. */
  cut(): void {
    this.attempt.abort(connectionLost(this.address, 'it was closed here'));
    this.client?.close();
    // Node.js would wait for the server to close its side, which a dead host never does.
    for (const socket of this.sockets.splice(0)) {
      socket.destroy();
    }
  }

  private isReady(): boolean {
    return this.client?.getChannel().getConnectivityState(false) === connectivityState.READY;
  }

  private closeUnused(): void {
    if (this.isGivenUp && !this.isUsed) {
      // The last frames leave first.
      setImmediate(() => this.cut());
    }
  }

  /**
   * The attempt has its own time limit, even when no caller waits any more. The kernel repeats TCP connects ever
   * more rarely, so a new attempt works sooner.
   */
  private async connect(): Promise<void> {
    this.abortAfter(CONNECT_TIMEOUT_MS);
    try {
      const credentials = new SocketCredentials((socket) => this.secure(socket));
      const client = new Client(uriOf(this.options.target), credentials, this.channelOptions());
      this.client = client;
      await unlessAborted(this.attempt.signal, () => firstAttempt(client));
      this.wasReady = true;
    } catch (error) {
      this.failedAt = this.dependencies.clock.monotonic();
      this.cut();
      const cause = this.handshakeError ?? error;
      throw cause instanceof SkeinError ? cause : unreachable(this.address, 'nothing answers there', cause);
    } finally {
      this.timeLimit?.cancel();
    }
  }

  private channelOptions(): ChannelOptions {
    const { target, isBulk = target.kind === 'unix' } = this.options;
    const options = { ...CHANNEL_OPTIONS };
    if (isBulk) {
      options['grpc-node.flow_control_window'] = BULK_WINDOW_BYTES;
    }
    if (target.kind === 'tcp') {
      const isPatient = this.dependencies.watchPeerHost !== undefined;
      options['grpc.keepalive_time_ms'] = isPatient ? PATIENT_KEEPALIVE_MS : KEEPALIVE_PERIOD_MS;
      options['grpc.keepalive_timeout_ms'] = isPatient ? PATIENT_KEEPALIVE_MS : KEEPALIVE_TIMEOUT_MS;
      options['grpc.keepalive_permit_without_calls'] = 1;
    }
    return options;
  }

  /** grpc-js has connected the socket, and destroys it if this rejects. */
  private async secure(plain: Socket): Promise<Socket> {
    const { clock, watchPeerHost } = this.dependencies;
    plain.on('error', () => undefined);
    if (this.wasReady || this.attempt.signal.aborted) {
      throw new Error('its attempt is over');
    }
    this.sockets.push(plain);
    if (this.credentials === undefined) {
      return plain;
    }
    try {
      if (watchPeerHost !== undefined) {
        watchPeerHost(plain, clock);
        this.abortAfter(PATIENT_CONNECT_MS);
      }
      const secured = await this.credentials.upgrade(plain, { isTimed: false });
      this.sockets.unshift(secured);
      return secured;
    } catch (error) {
      this.handshakeError = error;
      throw error;
    }
  }

  private abortAfter(limitMs: number): void {
    this.timeLimit?.cancel();
    this.timeLimit = this.dependencies.clock.after(limitMs, () =>
      this.attempt.abort(unreachable(this.address, `no answer within ${limitMs / 1000} s`)),
    );
  }
}

/** Unlike `waitForReady`, this rejects at the first failure. */
async function firstAttempt(client: Client): Promise<void> {
  const channel = client.getChannel();
  const { IDLE, CONNECTING, READY } = connectivityState;
  channel.getConnectivityState(true);
  for (const passing of [IDLE, CONNECTING]) {
    if (channel.getConnectivityState(false) === passing) {
      await new Promise((resolve) =>
        channel.watchConnectivityState(passing, Number.POSITIVE_INFINITY, resolve),
      );
    }
  }
  if (channel.getConnectivityState(false) !== READY) {
    throw new Error('the connection failed');
  }
}

/** With its scheme, so that a host named `unix` is still a host. grpc-js looks up no IP address. */
function uriOf(target: RpcTarget): string {
  if (target.kind === 'unix') {
    return `unix:${target.path}`;
  }
  const { host, port } = hostAndPort(target.address);
  return `dns:${isIPv6(host) ? `[${host}]` : host}:${port}`;
}

export function addressOf(target: RpcTarget): string {
  return target.kind === 'tcp' ? target.address : target.path;
}
