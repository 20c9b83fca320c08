// One connection from the network: Node's HTTP/2 on an accepted socket, with pings that notice a silent peer.
import { performServerHandshake, type ServerHttp2Session } from 'node:http2';
import type { Duplex } from 'node:stream';
import type { Clock } from '../clock.ts';
import type { ConnectionHooks, ServedConnection } from './call_stream.ts';
import { keepAlive } from './keepalive.ts';
import {
  BULK_WINDOW_BYTES,
  KEEPALIVE_PERIOD_MS,
  KEEPALIVE_TIMEOUT_MS,
  MAX_HEADER_BYTES,
  MAX_PINGS_PER_SECOND,
} from './limits.ts';

export interface ServerConnectionHooks extends ConnectionHooks {
  /** Called when the peer begins, feeds or cancels a call, sends or answers a ping, or announces its end. */
  readonly onHeard?: (() => void) | undefined;
}

export interface ServerConnectionDependencies {
  readonly clock: Clock;
  readonly connectionCount: () => number;
  /** A peer may take at least this long to answer a ping. */
  readonly patienceMs?: (() => number) | undefined;
}

export interface ServerConnectionOptions {
  readonly socket: Duplex;
  /** How many calls may be open. The peer is told this limit, and calls beyond it are refused. */
  readonly maxCalls: number;
}

export class ServerConnection implements ServedConnection {
  private readonly connectionCount: () => number;
  private readonly session: ServerHttp2Session;
  private isWide = false;

  constructor(
    dependencies: ServerConnectionDependencies,
    options: ServerConnectionOptions,
    hooks: ServerConnectionHooks,
  ) {
    this.connectionCount = dependencies.connectionCount;
    this.session = performServerHandshake(options.socket, {
      settings: { maxConcurrentStreams: options.maxCalls, maxHeaderListSize: MAX_HEADER_BYTES },
      // Streams, windows and the quota of callers limit the memory. Node's own limit would refuse normal streams.
      maxSessionMemory: Number.MAX_SAFE_INTEGER,
    });
    // What breaks a session or a stream closes it, and that is told.
    this.session.on('error', () => undefined);
    this.session.on('stream', (stream, headers) => {
      stream.on('error', () => undefined);
      hooks.onCall(stream, headers);
    });
    const { onHeard } = hooks;
    if (onHeard !== undefined) {
      this.session.on('goaway', onHeard).on('ping', onHeard);
      this.session.on('stream', (stream) => {
        // Unlike `on`, `prependListener` does not make the stream flow.
        stream.prependListener('data', onHeard).on('aborted', onHeard);
        onHeard();
      });
    }
    this.session.once('close', () => hooks.onClosed());
    const times = () => ({
      periodMs: this.stretched(KEEPALIVE_PERIOD_MS),
      timeoutMs: Math.max(this.stretched(KEEPALIVE_TIMEOUT_MS), dependencies.patienceMs?.() ?? 0),
    });
    keepAlive(dependencies.clock, this.session, times, onHeard);
  }

  widen(): void {
    if (!this.isWide && !this.session.destroyed) {
      this.isWide = true;
      this.session.settings({ initialWindowSize: BULK_WINDOW_BYTES });
      this.session.setLocalWindowSize(BULK_WINDOW_BYTES);
    }
  }

  close(): Promise<void> {
    return new Promise((resolve) => {
      this.session.once('close', resolve);
      this.session.close();
    });
  }

  destroy(): void {
    this.session.destroy();
  }

  private stretched(ms: number): number {
    return Math.max(ms, (1_000 * this.connectionCount()) / MAX_PINGS_PER_SECOND);
  }
}
