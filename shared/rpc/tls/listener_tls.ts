// Listens on TCP with mutual TLS. Client certificates are optional. Each one is checked against the present roots
// when it connects, and again at every call.
import { constants, X509Certificate } from 'node:crypto';
import { createServer as createTcpServer, type Server, type Socket } from 'node:net';
import { type TLSSocket, createServer } from 'node:tls';
import { PassLoop } from '../../async/pass_loop.ts';
import { inSlices, type Sliced } from '../../async/slices.ts';
import type { Clock, Timer } from '../../clock.ts';
import { SkeinError, assert } from '../../errors.ts';
import {
  type CertificateFacts,
  checkValidity,
  parseCertificates,
  verifyCertificate,
} from '../../identity/certificate.ts';
import { certificateRefused } from '../../identity/errors.ts';
import type { CurrentIdentity, Identity } from '../../identity/identity.ts';
import type { Logger } from '../../log.ts';
import type { Id } from '../../model/meta.ts';
import type { Peer } from '../../protocol/peer.ts';
import { Admission, type AdmissionDependencies } from '../guard/admission.ts';
import { Crowd } from '../guard/crowd.ts';
import {
  HANDSHAKE_GRACE_MS,
  HANDSHAKE_TIMEOUT_MS,
  KEEPALIVE_PERIOD_MS,
  MAX_CONNECTIONS,
  MAX_CONNECTIONS_PER_WORKER,
  MAX_HANDSHAKES,
  MAX_STRANGER_CONNECTIONS,
  RECHECK_GAP_MS,
  RECHECK_PERIOD_MS,
  STRANGER_GRACE_MS,
  STRANGER_LIFE_MS,
} from '../limits.ts';
import { listenError } from '../listen_error.ts';
import { type AcceptedConnection, type RpcListener, connectionKey } from '../listener.ts';
import { peerChain } from './peer_chain.ts';
import { TLS_SETTINGS } from './tls_settings.ts';

export interface TlsListenerDependencies extends Pick<AdmissionDependencies, 'handOver'> {
  readonly identity: CurrentIdentity;
  readonly clock: Clock;
  readonly log: Logger;
  /** True when the node was removed from the cluster; asked at every call. */
  readonly isRevoked: (nodeId: Id) => boolean;
}

export interface TlsListenerOptions {
  /** Address to listen on, e.g. `0.0.0.0`. */
  readonly host: string;
  /** 0 lets the kernel choose. */
  readonly port: number;
}

type Accept = (connection: AcceptedConnection) => void;

interface Connection {
  readonly socket: TLSSocket;
  readonly address: string;
  /**
   * Presented certificates, leaf first; empty for a stranger. Accepted ones are kept in DER, because a full collection
   * takes long to free thousands of parsed ones.
   */
  chain: readonly (X509Certificate | Buffer)[];
  /** Result of the last verification, valid for the roots it was made with. */
  verified: { readonly rootPem: string; readonly facts: CertificateFacts } | undefined;
}

export class TlsListener implements RpcListener {
  readonly isLocal = false;
  private readonly dependencies: TlsListenerDependencies;
  private readonly options: TlsListenerOptions;
  private readonly connections = new Map<string, Connection>();
  /** Connections whose TLS handshake is not finished. */
  private readonly handshakes: Crowd;
  /** Connections without an accepted certificate. */
  private readonly strangers: Crowd;
  /** The connections of each worker, oldest first. */
  private readonly ofWorkers = new Map<Id, Set<TLSSocket>>();
  private readonly rechecks: PassLoop;
  private server: Server | undefined;
  private boundAddress = '';
  private unsubscribe: (() => void) | undefined;
  private recheckTimer: Timer | undefined;
  private roots: { readonly pem: string; readonly certificates: readonly X509Certificate[] } | undefined;

  constructor(dependencies: TlsListenerDependencies, options: TlsListenerOptions) {
    this.dependencies = dependencies;
    this.options = options;
    this.handshakes = new Crowd(dependencies, { size: MAX_HANDSHAKES, graceMs: HANDSHAKE_GRACE_MS });
    this.strangers = new Crowd(dependencies, {
      size: MAX_STRANGER_CONNECTIONS,
      graceMs: STRANGER_GRACE_MS,
    });
    const { clock, log } = dependencies;
    this.rechecks = new PassLoop(
      { clock, log, pass: () => inSlices(clock, this.checkAll()) },
      { gapMs: RECHECK_GAP_MS, retryMs: RECHECK_PERIOD_MS },
    );
  }

  get address(): string {
    return this.boundAddress;
  }

  async start(accept: Accept): Promise<void> {
    const { identity, clock, handOver } = this.dependencies;
    const tls = createServer({
      ...secureContextOptions(identity.get()),
      requestCert: true,
      rejectUnauthorized: false,
      // Node.js would copy `ALPNProtocols` for each connection, and each copy keeps a pool of buffers alive.
      ALPNCallback: ({ protocols }) => protocols.find((one) => one === 'h2'),
      handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
    });
    const admission = new Admission({ clock, handOver, begin: (socket) => tls.emit('connection', socket) });
    // The kernel's probes find a dead host long before the server's pings, and a stall of either process does not fail them.
    const server = createTcpServer(
      { noDelay: true, keepAlive: true, keepAliveInitialDelay: KEEPALIVE_PERIOD_MS },
      (socket) => this.onArrival(socket, admission),
    );
    server.maxConnections = MAX_CONNECTIONS;
    tls.on('secureConnection', (socket) => {
      admission.release(connectionKey(socket));
      this.onConnection(socket, accept);
    });
    tls.on('tlsClientError', (error, socket) => {
      this.dependencies.log.debug({ error: error.message }, 'TLS handshake failed');
      socket.destroy();
    });
    const { host, port } = this.options;
    await new Promise<void>((resolve, reject) => {
      server.once('error', (error) => reject(listenError(`${host}:${port}`, error)));
      server.listen({ host, port }, resolve);
    });
    this.server = server;
    const bound = server.address();
    assert(typeof bound === 'object' && bound !== null, 'a TCP server has an address');
    this.boundAddress = `${bound.family === 'IPv6' ? `[${bound.address}]` : bound.address}:${bound.port}`;
    this.unsubscribe = identity.onChange((changed) => {
      tls.setSecureContext(secureContextOptions(changed));
      this.recheck();
    });
    this.scheduleRecheck();
  }

  async stop(): Promise<void> {
    this.unsubscribe?.();
    this.recheckTimer?.cancel();
    this.recheckTimer = undefined;
    this.server?.close();
    this.server = undefined;
    await this.rechecks.stop();
  }

  closeConnections(): void {
    for (const connection of this.connections.values()) {
      connection.socket.destroy();
    }
  }

  authenticate(key: string): Peer {
    const connection = this.connections.get(key);
    if (connection === undefined) {
      throw new SkeinError('unauthenticated', 'connection-gone', 'the connection of this call is closed');
    }
    return this.peerOf(connection);
  }

  /** Closes every connection whose certificate is no longer accepted. Call this when a node was removed. */
  recheck(): void {
    this.rechecks.wake();
  }

  /** Runs in slices, because new roots make it verify the signature of every certificate. */
  private *checkAll(): Sliced<void> {
    for (const [key, connection] of this.connections) {
      if (connection.chain.length > 0 && !this.strangers.has(key) && !this.rechecks.stopped) {
        this.cutUnlessAccepted(connection);
        yield;
      }
    }
  }

  private cutUnlessAccepted(connection: Connection): void {
    try {
      this.peerOf(connection);
    } catch (error) {
      this.logRefusal(connection.address, error);
      connection.socket.destroy();
    }
  }

  private peerOf(connection: Connection): Peer {
    if (connection.chain.length === 0) {
      return { kind: 'stranger', address: connection.address };
    }
    const { identity, clock, isRevoked } = this.dependencies;
    const { rootPem, clusterId } = identity.get();
    if (connection.verified?.rootPem !== rootPem) {
      const chain = connection.chain.map((one) => (Buffer.isBuffer(one) ? new X509Certificate(one) : one));
      connection.chain = chain;
      const facts = verifyCertificate({
        chain,
        roots: this.currentRoots(rootPem),
        now: clock.now(),
        clusterId,
      });
      connection.verified = { rootPem, facts };
      connection.chain = chain.map((one) => one.raw);
    }
    const { facts } = connection.verified;
    checkValidity(facts, clock.now());
    if (isRevoked(facts.nodeId)) {
      throw certificateRefused('certificate-revoked', `node ${facts.nodeId} was removed from the cluster`);
    }
    return {
      kind: 'node',
      nodeId: facts.nodeId,
      role: facts.role,
      clusterId: facts.clusterId,
      address: connection.address,
    };
  }

  private currentRoots(rootPem: string): readonly X509Certificate[] {
    if (this.roots?.pem !== rootPem) {
      this.roots = { pem: rootPem, certificates: parseCertificates(rootPem) };
    }
    return this.roots.certificates;
  }

  /** A silent connection takes one of half the places, so members always find the other half. */
  private onArrival(socket: Socket, admission: Admission): void {
    const key = connectionKey(socket);
    if (this.handshakes.admit(key, socket, socket.remoteAddress ?? '')) {
      admission.add(key, socket);
    } else {
      socket.destroy();
    }
  }

  private onConnection(socket: TLSSocket, accept: Accept): void {
    const key = connectionKey(socket);
    this.handshakes.dismiss(key);
    socket.on('error', () => socket.destroy());
    if (socket.alpnProtocol !== 'h2' || socket.remoteAddress === undefined) {
      socket.destroy();
      return;
    }
    const connection: Connection = {
      socket,
      address: plainAddress(socket.remoteAddress),
      chain: peerChain(socket),
      verified: undefined,
    };
    const peer = this.acceptedPeer(connection);
    if (peer === undefined && !this.limit(key, connection)) {
      return;
    }
    if (peer?.kind === 'node' && peer.role === 'worker') {
      this.countWorker(peer.nodeId, socket);
    }
    this.connections.set(key, connection);
    socket.once('close', () => this.connections.delete(key));
    accept({ socket, isStranger: peer === undefined });
  }

  /** Undefined for peers without an accepted certificate. Their calls get the reason as an answer. */
  private acceptedPeer(connection: Connection): Peer | undefined {
    try {
      const peer = this.peerOf(connection);
      return peer.kind === 'node' ? peer : undefined;
    } catch (error) {
      this.logRefusal(connection.address, error);
      return undefined;
    }
  }

  /**
   * Limits the number and the duration of connections without an accepted certificate. Returns false when there are
   * too many.
   */
  private limit(key: string, { socket, address }: Connection): boolean {
    const { clock, log } = this.dependencies;
    if (!this.strangers.admit(key, socket, address)) {
      log.warn({ address }, 'too many strangers, connection refused');
      socket.destroy();
      return false;
    }
    const timer = clock.after(STRANGER_LIFE_MS, () => socket.destroy());
    socket.once('close', () => timer.cancel());
    return true;
  }

  private countWorker(nodeId: Id, socket: TLSSocket): void {
    const sockets = this.ofWorkers.get(nodeId) ?? new Set();
    const [oldest] = sockets;
    if (oldest !== undefined && sockets.size >= MAX_CONNECTIONS_PER_WORKER) {
      sockets.delete(oldest);
      oldest.destroy();
    }
    sockets.add(socket);
    this.ofWorkers.set(nodeId, sockets);
    socket.once('close', () => {
      sockets.delete(socket);
      if (sockets.size === 0 && this.ofWorkers.get(nodeId) === sockets) {
        this.ofWorkers.delete(nodeId);
      }
    });
  }

  private logRefusal(address: string, error: unknown): void {
    const code = error instanceof SkeinError ? error.code : 'certificate-malformed';
    this.dependencies.log.warn({ address, code }, 'client certificate refused');
  }

  private scheduleRecheck(): void {
    this.recheckTimer = this.dependencies.clock.after(RECHECK_PERIOD_MS, () => {
      this.recheck();
      this.scheduleRecheck();
    });
  }
}

function secureContextOptions(identity: Identity) {
  return {
    cert: identity.certificateChainPem,
    key: identity.keyPem,
    ...TLS_SETTINGS,
    // A resumed session would not present its certificate again.
    secureOptions: constants.SSL_OP_NO_TICKET,
  } as const;
}

/** A socket for IPv4 and IPv6 shows IPv4 callers by their mapped address (RFC 4291, 2.5.5.2). */
function plainAddress(address: string): string {
  return address.replace(/^::ffff:(?=\d+\.)/, '');
}
