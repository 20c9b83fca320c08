// The client side of TLS. It presents this node's certificate and checks that the server is the right manager: by
// root, cluster and role, never by host name. Each new connection uses the present identity.
import type { X509Certificate } from 'node:crypto';
import type { OnReadOpts, Socket } from 'node:net';
import {
  type ConnectionOptions,
  type SecureContext,
  type TLSSocket,
  connect,
  createSecureContext,
} from 'node:tls';
import { CallCredentials, ChannelCredentials, type experimental } from '@grpc/grpc-js';
import type { Clock } from '../clock.ts';
import { SkeinError, errorMessage } from '../errors.ts';
import { parseCertificates, readFacts, verifyCertificate } from '../identity/certificate.ts';
import { certificateRefused } from '../identity/errors.ts';
import type { CurrentIdentity, Identity } from '../identity/identity.ts';
import type { Id } from '../model/meta.ts';
import type { NodeRole } from '../model/node.ts';
import { HANDSHAKE_TIMEOUT_MS } from './limits.ts';
import { peerChain } from './peer_chain.ts';
import { TLS_SETTINGS } from './tls_settings.ts';

/** How the two ends trust each other. */
export type Trust =
  /** A node of the cluster, with mutual TLS. `nodeId` demands a certain node. `role` is `manager` by default. */
  | {
      readonly kind: 'member';
      readonly identity: CurrentIdentity;
      readonly nodeId?: Id;
      readonly role?: NodeRole;
    }
  /** A joining node that knows only the root. */
  | { readonly kind: 'pinned-root'; readonly rootPem: string }
  /** A joining node that asks for the root, to check it against its token. */
  | { readonly kind: 'unverified' };

/** Cached, because reading a certificate and its key costs as much as a handshake. */
const contexts = new WeakMap<Identity, SecureContext>();

export class TrustCredentials extends ChannelCredentials {
  /** Why the newest connection attempt failed in TLS, in words of certificates. */
  lastFailure: SkeinError | undefined;
  /** The certificate that the server presented last. */
  serverCertificate: X509Certificate | undefined;
  private readonly trust: Trust;
  private readonly clock: Clock;
  private readonly watchPeerHost: ((socket: Socket) => void) | undefined;

  constructor(
    dependencies: { readonly clock: Clock; readonly watchPeerHost?: (socket: Socket) => void },
    options: { readonly trust: Trust },
  ) {
    super();
    this.clock = dependencies.clock;
    this.watchPeerHost = dependencies.watchPeerHost;
    this.trust = options.trust;
  }

  override _isSecure(): boolean {
    return true;
  }

  override _equals(other: ChannelCredentials): boolean {
    return this === other;
  }

  override _createSecureConnector(): experimental.SecureConnector {
    return {
      waitForReady: async () => {
        // Each attempt begins here, so forget the error of the one before.
        this.lastFailure = undefined;
      },
      connect: async (socket: Socket) => {
        try {
          this.watchPeerHost?.(socket);
          return {
            socket: await this.handshake(this.secure({ socket, ALPNProtocols: ['h2'] })),
            secure: true,
          };
        } catch (error) {
          this.lastFailure = asTlsError(error);
          throw this.lastFailure;
        }
      },
      getCallCredentials: () => CallCredentials.createEmpty(),
      destroy: () => undefined,
    };
  }

  /**
   * Connects without grpc-js. Nothing may be sent before `verified` has resolved.
   * @param address `host:port`
   */
  dial(address: string, options: { readonly ALPNProtocols: string[]; readonly onread: OnReadOpts }) {
    const colon = address.lastIndexOf(':');
    const [host, port] = [address.slice(0, colon).replace(/^\[|\]$/g, ''), Number(address.slice(colon + 1))];
    const socket = this.secure({ ...options, host, port });
    return { socket, verified: this.handshake(socket) };
  }

  private secure(options: ConnectionOptions): TLSSocket {
    // `verify` checks the certificate. Host names and addresses do not matter.
    return connect({ ...options, secureContext: this.secureContext(), rejectUnauthorized: false });
  }

  private handshake(secured: TLSSocket): Promise<TLSSocket> {
    return new Promise((resolve, reject) => {
      const fail = (error: unknown) => {
        timer.cancel();
        secured.destroy();
        reject(error);
      };
      const onError = (error: Error) => fail(error);
      const onClose = () => fail(new Error('the connection was closed during the TLS handshake'));
      const timer = this.clock.after(HANDSHAKE_TIMEOUT_MS, () =>
        fail(new Error('the TLS handshake took too long')),
      );
      secured.once('error', onError);
      secured.once('close', onClose);
      secured.once('secureConnect', () => {
        timer.cancel();
        secured.off('close', onClose);
        secured.off('error', onError);
        try {
          this.verify(secured);
          resolve(secured);
        } catch (error) {
          fail(error);
        }
      });
    });
  }

  private secureContext(): SecureContext {
    if (this.trust.kind !== 'member') {
      return createSecureContext(TLS_SETTINGS);
    }
    const identity = this.trust.identity.get();
    const context =
      contexts.get(identity) ??
      createSecureContext({ ...TLS_SETTINGS, cert: identity.certificateChainPem, key: identity.keyPem });
    contexts.set(identity, context);
    return context;
  }

  private verify(socket: TLSSocket): void {
    const chain = peerChain(socket);
    this.serverCertificate = chain[0];
    if (this.trust.kind === 'unverified') {
      return;
    }
    const now = this.clock.now();
    if (this.trust.kind === 'pinned-root') {
      checkRole(
        verifyCertificate({ chain, roots: parseCertificates(this.trust.rootPem), now }).role,
        'manager',
      );
      return;
    }
    const { identity, nodeId, role } = this.trust;
    const { rootPem, clusterId } = identity.get();
    const facts = verifyCertificate({ chain, roots: parseCertificates(rootPem), now, clusterId });
    checkRole(facts.role, role ?? 'manager');
    if (nodeId !== undefined && facts.nodeId !== nodeId) {
      throw certificateRefused(
        'certificate-unexpected',
        `node ${facts.nodeId} answered in the place of node ${nodeId}`,
        { expected: nodeId, actual: facts.nodeId },
      );
    }
  }

  /** The facts in the server's certificate, without any check; undefined before the first handshake. */
  serverFacts(): ReturnType<typeof readFacts> | undefined {
    return this.serverCertificate === undefined ? undefined : readFacts(this.serverCertificate);
  }
}

function checkRole(actual: NodeRole, expected: NodeRole): void {
  if (actual !== expected) {
    throw certificateRefused('certificate-unexpected', `a ${actual} answered where a ${expected} should`);
  }
}

function asTlsError(error: unknown): SkeinError {
  if (error instanceof SkeinError) {
    return error;
  }
  return new SkeinError('unavailable', 'tls-failed', `TLS handshake failed: ${errorMessage(error)}`, {
    cause: error,
  });
}
