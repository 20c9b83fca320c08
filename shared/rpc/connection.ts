// A connection to one address. It connects when first needed, and again after a loss. When nothing answers, calls
// fail fast with a clear error. A new certificate does not disturb running calls.
import type { Socket } from 'node:net';
import { ChannelCredentials, Client, connectivityState } from '@grpc/grpc-js';
import { type Clock, systemClock } from '../clock.ts';
import { SkeinError } from '../errors.ts';
import { ClientLink } from './client_link.ts';
import { type Trust, TrustCredentials } from './credentials.ts';
import { unreachable } from './errors.ts';
import { unlessAborted } from './flow.ts';
import {
  BULK_WINDOW_BYTES,
  CONNECT_TIMEOUT_MS,
  FIRST_RECONNECT_DELAY_MS,
  KEEPALIVE_PERIOD_MS,
  KEEPALIVE_TIMEOUT_MS,
  LAST_RECONNECT_DELAY_MS,
  MAX_FORMER_CLIENTS,
  MAX_ANSWER_BYTES,
  MAX_MESSAGE_BYTES,
  PATIENT_KEEPALIVE_MS,
} from './limits.ts';

/** `address` is `host:port`. `path` is a unix socket, whose file mode decides who may use it. */
export type RpcTarget =
  | { readonly kind: 'tcp'; readonly address: string; readonly trust: Trust }
  | { readonly kind: 'unix'; readonly path: string };

export interface RpcConnectionDependencies {
  readonly clock: Clock;
  /** Makes a socket fail when the server's host is gone. With it, a server that stands still keeps the connection. */
  readonly watchPeerHost?: (socket: Socket) => void;
}

export interface RpcConnectionOptions {
  readonly target: RpcTarget;
  /** It carries much data, so it gets BULK_WINDOW_BYTES. */
  readonly isBulk?: boolean;
}

export class RpcConnection {
  private readonly dependencies: RpcConnectionDependencies;
  private readonly target: RpcTarget;
  private readonly isBulk: boolean;
  private readonly unsubscribe: (() => void) | undefined;
  private link: ClientLink | undefined;
  /** While it connects. */
  private attempt: { readonly link: ClientLink; readonly done: Promise<void> } | undefined;
  /** Clients that were given up while they had calls, oldest first. */
  private former: readonly ClientLink[] = [];
  private closed = false;

  constructor(dependencies: RpcConnectionDependencies, options: RpcConnectionOptions) {
    this.dependencies = dependencies;
    this.target = options.target;
    this.isBulk = options.isBulk ?? false;
    if (this.target.kind === 'tcp' && this.target.trust.kind === 'member') {
      this.unsubscribe = this.target.trust.identity.onChange(() => this.dropLink());
    }
  }

  get address(): string {
    return this.target.kind === 'tcp' ? this.target.address : this.target.path;
  }

  get clock(): Clock {
    return this.dependencies.clock;
  }

  /**
   * Resolves with a connected client, which the caller must `leave` after its call. Throws `unreachable`, or an
   * error about the server's certificate. Gives up after CONNECT_TIMEOUT_MS or when the signal is aborted.
   */
  async ready(signal: AbortSignal): Promise<ClientLink> {
    signal.throwIfAborted();
    if (this.closed) {
      throw this.closedHere();
    }
    this.link ??= this.open();
    const { link } = this;
    link.enter();
    try {
      if (link.client.getChannel().getConnectivityState(true) !== connectivityState.READY) {
        await unlessAborted(signal, () => this.connected(link));
      }
      return link;
    } catch (error) {
      link.leave();
      throw error;
    }
  }

  /** All waiting callers share one attempt. */
  private connected(link: ClientLink): Promise<void> {
    if (this.attempt?.link !== link) {
      const done = this.connect(link).finally(() => {
        if (this.attempt?.link === link) {
          this.attempt = undefined;
        }
      });
      this.attempt = { link, done };
    }
    return this.attempt.done;
  }

  /**
   * The attempt has its own time limit, even when no caller waits any more. The kernel repeats TCP connects ever
   * more rarely, so a new attempt works sooner.
   */
  private async connect(link: ClientLink): Promise<void> {
    const channel = link.client.getChannel();
    let isLate = false;
    const timer = this.clock.after(CONNECT_TIMEOUT_MS, () => {
      isLate = true;
      if (this.link === link) {
        this.dropLink();
      }
      // Waiting callers count as calls, but none runs on a client that is not connected.
      link.client.close();
    });
    try {
      for (;;) {
        // Only look at the state. A closed channel that is asked to connect would do so.
        const state = channel.getConnectivityState(false);
        switch (state) {
          case connectivityState.READY:
            return;
          case connectivityState.TRANSIENT_FAILURE:
            throw link.credentials?.lastFailure ?? unreachable(this.address, 'nothing answers there');
          case connectivityState.SHUTDOWN:
            throw isLate
              ? unreachable(this.address, `no answer within ${CONNECT_TIMEOUT_MS / 1000} s`)
              : this.closedHere();
          default:
            await stateChange(channel, state);
        }
      }
    } finally {
      timer.cancel();
    }
  }

  /** The facts in the server's newest certificate, verified or not; undefined for unix sockets. */
  serverFacts(): ReturnType<TrustCredentials['serverFacts']> {
    return this.link?.credentials?.serverFacts();
  }

  /** Closes the connection when its running calls have ended. New calls fail. */
  close(): void {
    this.closed = true;
    this.unsubscribe?.();
    this.dropLink();
  }

  private closedHere(): SkeinError {
    return new SkeinError(
      'unavailable',
      'connection-closed',
      `the connection to ${this.address} was closed here`,
    );
  }

  /** Makes the next call connect again. Running calls continue with the certificate with which they began. */
  private dropLink(): void {
    const { link } = this;
    if (link === undefined) {
      return;
    }
    this.link = undefined;
    link.giveUp();
    const used = [...this.former, link].filter(({ isUsed }) => isUsed);
    for (const { client } of used.slice(0, -MAX_FORMER_CLIENTS)) {
      client.close();
    }
    this.former = used.slice(-MAX_FORMER_CLIENTS);
  }

  private open(): ClientLink {
    const window = this.isBulk ? { 'grpc-node.flow_control_window': BULK_WINDOW_BYTES } : {};
    if (this.target.kind === 'unix') {
      const client = new Client(`unix:${this.target.path}`, ChannelCredentials.createInsecure(), {
        ...LOCAL_CHANNEL_OPTIONS,
        ...window,
      });
      return new ClientLink(client);
    }
    const credentials = new TrustCredentials(this.dependencies, { trust: this.target.trust });
    const patience = this.dependencies.watchPeerHost && PATIENT_OPTIONS;
    const client = new Client(`dns:${this.target.address}`, credentials, {
      ...CHANNEL_OPTIONS,
      ...patience,
      ...window,
    });
    return new ClientLink(client, credentials);
  }
}

/** A unix socket needs no keepalive: the kernel reports at once when the other process is gone. */
const LOCAL_CHANNEL_OPTIONS = {
  'grpc.max_receive_message_length': MAX_ANSWER_BYTES,
  'grpc.max_send_message_length': MAX_MESSAGE_BYTES,
  'grpc.initial_reconnect_backoff_ms': FIRST_RECONNECT_DELAY_MS,
  'grpc.max_reconnect_backoff_ms': LAST_RECONNECT_DELAY_MS,
  // Each RpcConnection is a connection of its own, with its own certificate.
  'grpc.use_local_subchannel_pool': 1,
  'grpc.service_config_disable_resolution': 1,
  'grpc.enable_retries': 0,
  'grpc.enable_http_proxy': 0,
  'grpc.enable_channelz': 0,
} as const;

/** A dead host sends nothing, so keepalive must notice it. */
const CHANNEL_OPTIONS = {
  ...LOCAL_CHANNEL_OPTIONS,
  'grpc.keepalive_time_ms': KEEPALIVE_PERIOD_MS,
  'grpc.keepalive_timeout_ms': KEEPALIVE_TIMEOUT_MS,
  'grpc.keepalive_permit_without_calls': 1,
} as const;

const PATIENT_OPTIONS = {
  'grpc.keepalive_time_ms': PATIENT_KEEPALIVE_MS,
  'grpc.keepalive_timeout_ms': PATIENT_KEEPALIVE_MS,
} as const;

/** The time `timeoutMs` from now. It uses the system clock because grpc-js does. */
export function grpcDeadline(timeoutMs: number): number {
  return systemClock.now() + timeoutMs;
}

function stateChange(channel: ReturnType<Client['getChannel']>, from: connectivityState): Promise<void> {
  return new Promise((resolve) => {
    channel.watchConnectivityState(from, Number.POSITIVE_INFINITY, () => resolve());
  });
}
