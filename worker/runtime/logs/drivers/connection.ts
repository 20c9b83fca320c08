// The connection to a log server, over any transport. It is made when the first frames are sent, and again after it broke.
// Knows nothing of what the frames say.
import { createSocket, Socket as UdpSocket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { connect, isIP, type Socket } from 'node:net';
import { type ConnectionOptions, connect as connectTls, createSecureContext } from 'node:tls';
import { withTimeLimit } from '../../../../shared/async/time_limit.ts';
import { untilAborted } from '../../../../shared/async/until_aborted.ts';
import type { Clock } from '../../../../shared/clock.ts';
import { dial } from '../../../../shared/dial.ts';
import { assert } from '../../../../shared/errors.ts';
import { type HostAddress, type LogAddress, showLogAddress } from '../../../../shared/logging/log_server.ts';
import { connectDatagrams } from '../../../kernel/sockets/datagram_stream.ts';
import { hasErrno } from '../../../../shared/system_calls/errors.ts';

/** For the name, the connection and the TLS handshake together. */
const CONNECT_LIMIT_MS = 10_000;
/** Finds a server that vanished, and keeps firewalls from forgetting a quiet connection. */
const KEEP_ALIVE_MS = 15_000;
/** Only the end of what a server says is kept. An acknowledgement is far shorter. */
const MAX_HEARD_BYTES = 256;

export interface ConnectionSettings {
  readonly address: LogAddress | undefined;
  /** Called for each connection, so that renewed certificates are used. */
  readonly tls?: () => Promise<ConnectionOptions>;
  /** An older connection is replaced before the next frames. */
  readonly maxAgeMs?: number | undefined;
}

export class LogConnection {
  readonly address: LogAddress;
  readonly target: string;
  private readonly clock: Clock;
  private readonly settings: ConnectionSettings;
  private socket: Socket | UdpSocket | undefined;
  private isDatagram = false;
  private openedAt = 0;
  private heard = '';
  /** Why the last connection broke, until a caller was told. */
  private failure: Error | undefined;
  private onNews: (() => void) | undefined;

  constructor({ clock }: { readonly clock: Clock }, settings: ConnectionSettings) {
    assert(settings.address !== undefined, 'a log address is checked before its container is made');
    this.clock = clock;
    this.settings = settings;
    this.address = settings.address;
    this.target = showLogAddress(settings.address);
  }

  /** Resolves when the kernel has taken the frames. Waits as long as a living server does not read. */
  async send(frames: readonly Uint8Array[], signal: AbortSignal): Promise<void> {
    this.throwFailure();
    if (this.clock.monotonic() - this.openedAt > (this.settings.maxAgeMs || Number.POSITIVE_INFINITY)) {
      this.close();
    }
    const limit = { clock: this.clock, limitMs: CONNECT_LIMIT_MS, signal };
    const socket =
      this.socket ?? (await withTimeLimit(limit, (within) => untilAborted(this.open(within), within)));
    await untilAborted(writeEach(socket, this.isDatagram ? frames : [Buffer.concat(frames)]), signal);
    this.throwFailure();
  }

  /** Resolves when the server has said this text. */
  async hear(text: string, signal: AbortSignal): Promise<void> {
    while (!this.heard.includes(text)) {
      if (this.socket === undefined) {
        throw new Error('the server closed the connection without an acknowledgement');
      }
      const news = new Promise<void>((resolve) => {
        this.onNews = resolve;
      });
      await untilAborted(news, signal);
    }
  }

  close(): undefined {
    const { socket } = this;
    this.socket = undefined;
    this.failure = undefined;
    if (socket instanceof UdpSocket) {
      socket.close();
    } else {
      socket?.destroy();
    }
    this.onNews?.();
  }

  private throwFailure(): void {
    if (this.failure !== undefined) {
      throw this.failure;
    }
  }

  private async open(signal: AbortSignal): Promise<Socket | UdpSocket> {
    const { address } = this;
    this.isDatagram = address.transport === 'udp';
    if ('path' in address) {
      return await this.openPath(address.path, signal);
    }
    if (address.transport === 'udp') {
      return await this.openUdp(address, signal);
    }
    const { host, port } = address;
    const isTls = address.transport === 'tls';
    const tls = isTls ? await this.settings.tls?.() : undefined;
    // Made first, so that a bad certificate leaves no connection behind.
    const secureContext = isTls ? createSecureContext(tls) : undefined;
    const socket = (await dial(host, port, this.clock, signal))
      .setKeepAlive(true, KEEP_ALIVE_MS)
      .setNoDelay();
    if (secureContext === undefined) {
      return this.take(socket);
    }
    const secure = connectTls({
      secureContext,
      ...tls,
      socket,
      host,
      ...(isIP(host) === 0 && { servername: host }),
    });
    await once(this.take(secure), 'secureConnect', { signal });
    return secure;
  }

  /** Takes a socket of either type, because hosts differ in the type of /dev/log. */
  private async openPath(path: string, signal: AbortSignal): Promise<Socket> {
    try {
      const socket = this.take(connectDatagrams(path));
      this.isDatagram = true;
      return socket;
    } catch (error) {
      if (!hasErrno(error, 'EPROTOTYPE')) {
        throw error;
      }
    }
    const socket = this.take(connect(path));
    await once(socket, 'connect', { signal });
    return socket;
  }

  private async openUdp({ host, port }: HostAddress, signal: AbortSignal): Promise<UdpSocket> {
    const { address, family } = await lookup(host, { verbatim: false });
    signal.throwIfAborted();
    const socket = this.take(createSocket(family === 6 ? 'udp6' : 'udp4'));
    socket.connect(port, address);
    await once(socket, 'connect', { signal });
    return socket;
  }

  private take<S extends Socket | UdpSocket>(socket: S): S {
    this.socket = socket;
    this.openedAt = this.clock.monotonic();
    const onEnd = (failure?: Error): void => {
      if (this.socket === socket) {
        this.close();
        this.failure = failure;
      }
    };
    socket.on('error', onEnd);
    socket.on('end', onEnd);
    socket.on('data', (bytes: Buffer) => {
      this.heard = (this.heard + bytes.subarray(-MAX_HEARD_BYTES).toString('latin1')).slice(-MAX_HEARD_BYTES);
      this.onNews?.();
    });
    return socket;
  }
}

async function writeEach(socket: Socket | UdpSocket, frames: readonly Uint8Array[]): Promise<void> {
  for (const frame of frames) {
    await new Promise<void>((resolve, reject) => {
      const done = (error?: Error | null): void => (error ? reject(error) : resolve());
      if (socket instanceof UdpSocket) {
        socket.send(frame, done);
      } else {
        // Node reports no error for a write that was waiting when the socket was destroyed.
        socket.write(frame, (error) =>
          done(error ?? (socket.destroyed ? new Error('the server closed the connection') : null)),
        );
      }
    });
  }
}
