// The certificate authority, which runs on the leader. Nodes join with a token and renew with their certificate.
// The store must have committed a node before that node gets its certificate.
import { Semaphore } from '../../shared/async/semaphore.ts';
import { ownTurn } from '../../shared/async/slices.ts';
import { SkeinError } from '../../shared/errors.ts';
import { newId } from '../../shared/ids.ts';
import { roleOfToken } from '../../shared/identity/token.ts';
import type { Logger } from '../../shared/log.ts';
import { type Cluster, isRevoked, trustedRoots } from '../../shared/model/cluster.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { Node, NodeRole } from '../../shared/model/node.ts';
import type {
  CaService,
  IssueCertificateRequest,
  IssueCertificateResponse,
} from '../../shared/protocol/ca.ts';
import type { CallContext, Peer } from '../../shared/protocol/peer.ts';
import { leaderMoved } from '../../shared/rpc/errors.ts';
import type { ReadView, Store } from '../store/api.ts';
import { clusterOf } from '../store/the_cluster.ts';
import { WriteBudget } from '../store/commit/write_budget.ts';
import {
  demotionPending,
  noCluster,
  nodeRemoved,
  renewalUnderWay,
  roleChanging,
  tokenMissing,
  tokenRefused,
  tooManyRequests,
} from './errors.ts';
import {
  beginOfRenewed,
  type CertificateRequest,
  type IssueDependencies,
  type IssuedCertificate,
  issueNodeCertificate,
} from './issue.ts';
import { joinedNode } from './joined_node.ts';
import { decideRole } from './role.ts';

/** Signing takes some milliseconds of one core, so more requests at a time would only wait. */
const MAX_CONCURRENT_REQUESTS = 64;
/**
 * Certificates for one node: a burst, then a number per second. All managers write each one to disk. A normal node
 * that cannot change its role yet renews every 5 s, after some quicker tries, and is never refused.
 */
const RENEWALS = { burst: 20, perSecond: 0.25 };
/** How often a renewal is tried when the role or the root changes between signing and commit. */
const MAX_RENEWAL_TRIES = 3;

export interface CaServerDependencies extends IssueDependencies {
  readonly store: Store;
  readonly log: Logger;
}

export class CaServer implements CaService {
  private readonly dependencies: CaServerDependencies;
  private running = 0;
  /**
   * Nodes whose request is not answered yet, or that had too many certificates. Each node gets one at a time, so
   * that none blocks the others.
   */
  private readonly renewing = new Set<Id>();
  private readonly renewals: WriteBudget;
  /** Only one request waits for a turn, so that other long work does not queue behind all of them. */
  private readonly line = new Semaphore(1);

  constructor(dependencies: CaServerDependencies) {
    this.dependencies = dependencies;
    this.renewals = new WriteBudget(dependencies.clock, RENEWALS);
  }

  async getRootCertificate(_context: CallContext): Promise<{ readonly certPem: string }> {
    return { certPem: theCluster(this.dependencies.store.view).rootCa.certPem };
  }

  /** With a token, a new node joins. Without one, the calling node renews its certificate. */
  async issueCertificate(
    request: IssueCertificateRequest,
    context: CallContext,
  ): Promise<IssueCertificateResponse> {
    if (this.running >= MAX_CONCURRENT_REQUESTS) {
      throw tooManyRequests(MAX_CONCURRENT_REQUESTS);
    }
    this.running += 1;
    try {
      if (request.token !== '') {
        return await this.join(request, context.peer);
      }
      if (context.peer.kind !== 'node') {
        throw tokenMissing();
      }
      return await this.renewAlone(request.csrPem, context.peer.nodeId);
    } catch (error) {
      // A request makes one commit, and raft has refused it. So the manager that was asked may repeat it.
      throw error instanceof SkeinError && error.code === 'not-leader' ? leaderMoved('') : error;
    } finally {
      this.running -= 1;
    }
  }

  private async join(request: IssueCertificateRequest, peer: Peer): Promise<IssueCertificateResponse> {
    const { store, clock, random, log } = this.dependencies;
    const cluster = theCluster(store.view);
    const role = roleFor(request.token, cluster);
    const nodeId = newId(random);
    const { csrPem } = request;
    const issued = await this.issue(cluster, { csrPem, nodeId, role, now: clock.now() });
    const address = peer.kind === 'local' ? '' : peer.address;
    const node = joinedNode(nodeId, role, request.availability, address, issued);
    await store.update((tx) => {
      // The token may have been rotated while the certificate was made.
      roleFor(request.token, theCluster(tx));
      tx.create('node', node);
    });
    log.info({ nodeId, role, address }, 'node joined');
    return response(nodeId, role, issued);
  }

  /** One certificate begins in each turn of the event loop, so the costly steps of several do not fall together. */
  private async issue(cluster: Cluster, request: CertificateRequest): Promise<IssuedCertificate> {
    await this.line.run(() => ownTurn(this.dependencies.clock));
    return issueNodeCertificate(cluster, request, this.dependencies);
  }

  private async renewAlone(csrPem: string, nodeId: Id): Promise<IssueCertificateResponse> {
    if (this.renewing.has(nodeId)) {
      throw renewalUnderWay(nodeId);
    }
    this.renewing.add(nodeId);
    let written = 0;
    try {
      const renewed = await this.renew(csrPem, nodeId);
      written = 1;
      return renewed;
    } finally {
      void this.release(nodeId, written);
    }
  }

  /** Lets the node ask again: at once, unless it had too many certificates. */
  private async release(nodeId: Id, written: number): Promise<void> {
    await this.renewals.spend(nodeId, written);
    this.renewing.delete(nodeId);
  }

  private async renew(csrPem: string, nodeId: Id): Promise<IssueCertificateResponse> {
    const { store, clock, log } = this.dependencies;
    let role: NodeRole = 'worker';
    for (let tries = 0; tries < MAX_RENEWAL_TRIES; tries += 1) {
      const cluster = theCluster(store.view);
      const now = clock.now();
      role = roleOfRenewal(store.view, nodeId, now);
      const notBefore = beginOfRenewed(cluster, now);
      const issued = await this.issue(cluster, { csrPem, nodeId, role, now, notBefore });
      const signedRole = role;
      const committed = await store.update((tx) => {
        if (
          roleOfRenewal(tx, nodeId, now) !== signedRole ||
          trustedRoots(theCluster(tx).rootCa) !== issued.rootPem
        ) {
          return false;
        }
        tx.update('node', { ...liveNode(tx, nodeId), role: signedRole, certificate: issued.facts });
        return true;
      });
      if (committed) {
        log.info({ nodeId, role, expiresAt: issued.facts.expiresAt }, 'certificate renewed');
        return response(nodeId, role, issued);
      }
    }
    throw roleChanging(nodeId, role);
  }
}

function theCluster(view: ReadView): Cluster {
  const cluster = clusterOf(view);
  if (cluster === undefined) {
    throw noCluster();
  }
  return cluster;
}

function roleFor(token: string, cluster: Cluster): NodeRole {
  const role = roleOfToken(token, cluster.rootCa.joinTokens);
  if (role === undefined) {
    throw tokenRefused();
  }
  return role;
}

function liveNode(view: ReadView, nodeId: Id): Node {
  const node = view.get('node', nodeId);
  if (node === undefined || isRevoked(theCluster(view), nodeId)) {
    throw nodeRemoved(nodeId);
  }
  return node;
}

function roleOfRenewal(view: ReadView, nodeId: Id, now: number): NodeRole {
  const decision = decideRole(liveNode(view, nodeId), now);
  if (decision.kind === 'wait') {
    throw demotionPending(nodeId);
  }
  return decision.role;
}

function response(nodeId: Id, role: NodeRole, issued: IssuedCertificate): IssueCertificateResponse {
  return { nodeId, role, certificateChainPem: issued.chainPem, rootCertPem: issued.rootPem };
}
