// TLS towards a known peer. It presents this node's certificate and checks that the other end is the right node: by
// root, cluster and role, never by host name. Each new connection uses the present identity.
import type { X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import {
  type ConnectionOptions,
  type SecureContext,
  TLSSocket,
  connect,
  createSecureContext,
} from 'node:tls';
import type { Clock } from '../../clock.ts';
import { SkeinError, errorMessage } from '../../errors.ts';
import { parseCertificates, readFacts, verifyCertificate } from '../../identity/certificate.ts';
import { certificateRefused } from '../../identity/errors.ts';
import type { CurrentIdentity, Identity } from '../../identity/identity.ts';
import type { Id } from '../../model/meta.ts';
import type { NodeRole } from '../../model/node.ts';
import { HANDSHAKE_TIMEOUT_MS } from '../limits.ts';
import { peerChain } from './peer_chain.ts';
import { TLS_SETTINGS } from './tls_settings.ts';

/** How the two ends trust each other. */
export type Trust =
  /** A node of the cluster, with mutual TLS. `nodeId` demands a certain node. `role` is `manager` by default. */
  | {
      readonly kind: 'member';
      readonly identity: CurrentIdentity;
      readonly nodeId?: Id;
      readonly role?: NodeRole | 'any';
    }
  /** A joining node that knows only the root. */
  | { readonly kind: 'pinned-root'; readonly rootPem: string }
  /** A joining node that asks for the root, to check it against its token. */
  | { readonly kind: 'unverified' };

function rootsOf(identity: Identity): readonly X509Certificate[] {
  return parseCertificates(identity.rootPem);
}

/** Reading a certificate and its key costs as much as a handshake, so callers use `CurrentIdentity.derived`. */
export function contextOf(identity: Identity): SecureContext {
  return createSecureContext({ ...TLS_SETTINGS, cert: identity.certificateChainPem, key: identity.keyPem });
}

export class TrustCredentials {
  /** The certificate that the server presented last. */
  private serverCertificate: X509Certificate | undefined;
  private readonly trust: Trust;
  private readonly clock: Clock;

  constructor(dependencies: { readonly clock: Clock }, options: { readonly trust: Trust }) {
    this.clock = dependencies.clock;
    this.trust = options.trust;
  }

  /**
   * Secures a connected socket. Without `isTimed`, the caller must destroy the socket when its own time is over.
   * @throws SkeinError `tls-failed`, or an error about the server's certificate
   */
  async upgrade(socket: Socket, { isTimed } = { isTimed: true }): Promise<TLSSocket> {
    try {
      return await this.handshake(this.secure({ socket, ALPNProtocols: ['h2'] }), 'secureConnect', isTimed);
    } catch (error) {
      throw asTlsError(error);
    }
  }

  /** As `upgrade`, but the other end begins the handshake. */
  answer(socket: Socket): Promise<TLSSocket> {
    const options = { isServer: true, requestCert: true, rejectUnauthorized: false };
    return this.handshake(
      new TLSSocket(socket, { ...options, secureContext: this.secureContext() }),
      'secure',
    );
  }

  private secure(options: ConnectionOptions): TLSSocket {
    // `verify` checks the certificate. Host names and addresses do not matter.
    return connect({ ...options, secureContext: this.secureContext(), rejectUnauthorized: false });
  }

  private handshake(
    secured: TLSSocket,
    done: 'secure' | 'secureConnect' = 'secureConnect',
    isTimed = true,
  ): Promise<TLSSocket> {
    return new Promise((resolve, reject) => {
      const fail = (error: unknown) => {
        timer?.cancel();
        secured.destroy();
        reject(error);
      };
      const onClose = () => fail(new Error('the connection was closed during the TLS handshake'));
      const onLate = () => fail(new Error('the TLS handshake took too long'));
      const timer = isTimed ? this.clock.after(HANDSHAKE_TIMEOUT_MS, onLate) : undefined;
      // It stays for errors that come before the next owner listens.
      secured.on('error', fail);
      secured.once('close', onClose);
      secured.once(done, () => {
        timer?.cancel();
        secured.off('close', onClose);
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
    return this.trust.kind === 'member'
      ? this.trust.identity.derived(contextOf)
      : createSecureContext(TLS_SETTINGS);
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
    const { clusterId } = identity.get();
    const facts = verifyCertificate({ chain, roots: identity.derived(rootsOf), now, clusterId });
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

function checkRole(actual: NodeRole, expected: NodeRole | 'any'): void {
  if (expected !== 'any' && actual !== expected) {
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
