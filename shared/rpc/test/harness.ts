// For tests: real servers and clients, over TLS on loopback or over a unix socket. They are closed again after each test.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { systemClock } from '../../clock.ts';
import { CurrentIdentity, type Identity } from '../../identity/identity.ts';
import { silentLogger } from '../../log.ts';
import { client } from '../client.ts';
import type { RpcTarget } from '../client_link.ts';
import { RpcConnection } from '../connection.ts';
import type { Trust } from '../tls/credentials.ts';
import { TlsListener, type TlsListenerDependencies } from '../tls/listener_tls.ts';
import { UnixListener } from '../listener_unix.ts';
import { RpcServer } from '../server.ts';
import { type Echo, echoMethods, echoService } from './echo.ts';

export interface RunningServer {
  readonly address: string;
  readonly current: CurrentIdentity;
  readonly listener: TlsListener;
  readonly revoked: Set<string>;
  readonly server: RpcServer;
}

export class Harness {
  private readonly cleanups: (() => Promise<void> | void)[] = [];

  async server(
    identity: Identity,
    service: Echo = echoService(),
    options: Partial<
      Pick<TlsListenerDependencies, 'log' | 'clock' | 'handOver'> & { readonly port: number }
    > = {},
  ): Promise<RunningServer> {
    const current = new CurrentIdentity(identity);
    const revoked = new Set<string>();
    const shared = { clock: options.clock ?? systemClock, log: options.log ?? silentLogger };
    const listener = new TlsListener(
      {
        ...shared,
        handOver: options.handOver,
        identity: current,
        isRevoked: (nodeId) => revoked.has(nodeId),
      },
      { host: '127.0.0.1', port: options.port ?? 0 },
    );
    const server = new RpcServer({ ...shared, listener });
    server.serve(echoMethods, service);
    await server.start();
    this.cleanups.push(() => server.stop());
    return { address: listener.address, current, listener, revoked, server };
  }

  /** A server on a unix socket, and a client of it. */
  async local(service: Echo = echoService()): Promise<{ path: string; server: RpcServer; echo: Echo }> {
    const directory = await mkdtemp(join(tmpdir(), 'skt-rpc-'));
    this.cleanups.push(() => rm(directory, { recursive: true, force: true }));
    const path = join(directory, 'rpc.sock');
    const listener = new UnixListener({}, { path });
    const server = new RpcServer({ listener, clock: systemClock, log: silentLogger });
    server.serve(echoMethods, service);
    await server.start();
    this.cleanups.push(() => server.stop());
    return { path, server, echo: client(echoMethods, this.connect({ kind: 'unix', path })) };
  }

  connect(target: RpcTarget): RpcConnection {
    const connection = new RpcConnection({ clock: systemClock }, { target });
    this.cleanups.push(() => connection.close());
    return connection;
  }

  /** An Echo client at the address with that trust. */
  echo(address: string, trust: Trust, options: { readonly forwardPeer?: boolean } = {}): Echo {
    return client(echoMethods, this.connect({ kind: 'tcp', address, trust }), options);
  }

  /** An Echo client that presents the identity. */
  member(address: string, identity: Identity): Echo {
    return this.echo(address, { kind: 'member', identity: new CurrentIdentity(identity) });
  }

  async close(): Promise<void> {
    for (const cleanup of this.cleanups.splice(0).reverse()) {
      await cleanup();
    }
  }
}
