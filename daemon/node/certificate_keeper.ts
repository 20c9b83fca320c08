// Renews this node's certificate: before it expires, and at once when the node's role or its roots should change.
import type { Clock, Timer } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { CurrentIdentity, Identity } from '../../shared/identity/identity.ts';
import type { Logger } from '../../shared/log.ts';
import type { NodeRole } from '../../shared/model/node.ts';

export interface Renewals {
  renew(identity: Identity, addresses: readonly string[]): Promise<Identity>;
  /** Epoch ms at which the identity is to be renewed. */
  renewAt(identity: Identity): number;
}

export interface CertificateKeeperDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly renewals: Renewals;
  readonly identity: CurrentIdentity;
  /** Saves a renewed identity. */
  readonly save: (identity: Identity) => Promise<void>;
  /** The managers to ask, as the node knows them now. */
  readonly managers: () => readonly string[];
  /**
   * Called when the new certificate has another role. Also called with the same role if raft has removed this
   * manager: then the node must take up its role again. The next renewal waits for it.
   */
  readonly onRole: (role: NodeRole) => Promise<void>;
}

/** A failed renewal is tried again after this long, doubling up to the greatest. */
const RETRY_FIRST_MS = 500;
const RETRY_LAST_MS = 60_000;
/**
 * The longest wait while the role or the roots should change. The managers refuse the new role until raft has
 * removed this manager, which may happen at any moment.
 */
const RETRY_URGENT_LAST_MS = 5_000;
/**
 * A manager that has just joined is in the list of managers within a second of its first session. If it is not there
 * after this time, raft removed it before this process began.
 */
const UNLISTED_LIMIT_MS = 20_000;
/**
 * A manager that joins twice drops out of the list for a moment, and may hear of that when it already votes. Joining again
 * would then delete a voter's log, which can cost the quorum. So it waits this long for a newer list.
 */
const DROPPED_LIMIT_MS = 3_000;

export class CertificateKeeper {
  private readonly dependencies: CertificateKeeperDependencies;
  private timer: Timer | undefined;
  private retryMs = RETRY_FIRST_MS;
  private desiredRole: NodeRole | undefined;
  /** Empty while no session names them. */
  private desiredRoots = '';
  /** The role that this node took up last. Undefined after a failed attempt. */
  private taken: NodeRole | undefined;
  /**
   * True until the node has taken up the role of its new certificate. Two renewals at once could end with a role that
   * nobody took up.
   */
  private renewing = false;
  /** Raft has removed this manager, but its certificate still has the role manager. */
  private outside = false;
  /** The last list of managers had this node. False after a change of the role, until the next list. */
  private listed: boolean;
  /** Runs while the list of managers lacks this manager. */
  private unlisted: Timer | undefined;
  private stopped = false;

  /** @param options.listed this node was among the managers that it last heard of */
  constructor(dependencies: CertificateKeeperDependencies, options: { readonly listed: boolean }) {
    this.dependencies = dependencies;
    this.listed = options.listed;
    this.taken = dependencies.identity.get().role;
  }

  start(): void {
    this.planNext(this.dependencies.identity.get());
  }

  /** Ignores the answer to a renewal under way. */
  stop(): void {
    this.stopped = true;
    this.timer?.cancel();
    this.endWait();
  }

  /**
   * Takes the role that the managers want for this node.
   * @param listed whether their list of managers has this node; undefined until the leader has stored the first managers
   */
  noteDesiredRole(role: NodeRole, listed: boolean | undefined): void {
    if (listed !== undefined) {
      this.noteListed(listed);
    }
    if (role === this.desiredRole) {
      return;
    }
    this.desiredRole = role;
    if (role !== this.dependencies.identity.get().role) {
      this.renewNow();
    }
  }

  /** Takes the roots that the managers want this node to trust. A renewal brings them, with a certificate that fits. */
  noteDesiredRoots(rootPem: string): void {
    const isNews = rootPem !== this.desiredRoots;
    this.desiredRoots = rootPem;
    if (isNews && this.awaitsRoots) {
      this.renewNow();
    }
  }

  /**
   * Only the list shows that raft has removed this manager. A demotion may be reversed before that, and then the
   * manager must stay.
   */
  private noteListed(listed: boolean): void {
    const dropped = this.listed && !listed;
    this.listed = listed;
    if (listed) {
      this.endWait();
      this.outside = false;
    } else if (this.isManager) {
      const limitMs = dropped ? DROPPED_LIMIT_MS : UNLISTED_LIMIT_MS;
      this.unlisted ??= this.dependencies.clock.after(limitMs, () => this.noteOutside());
    }
    if (dropped && this.awaitsRole) {
      this.renewNow();
    }
  }

  private get isManager(): boolean {
    return this.dependencies.identity.get().role === 'manager';
  }

  /** Ends the wait for a list that has this manager. */
  private endWait(): void {
    this.unlisted?.cancel();
    this.unlisted = undefined;
  }

  private noteOutside(): void {
    this.endWait();
    if (!this.stopped && this.isManager) {
      this.outside = true;
      this.renewNow();
    }
  }

  private renewNow(): void {
    this.retryMs = RETRY_FIRST_MS;
    this.plan(0);
  }

  private planNext(identity: Identity): void {
    const { clock, renewals } = this.dependencies;
    this.plan(this.isUrgent ? RETRY_FIRST_MS : renewals.renewAt(identity) - clock.now());
  }

  private get isUrgent(): boolean {
    return this.awaitsRole || this.awaitsRoots;
  }

  private get awaitsRoots(): boolean {
    return this.desiredRoots !== '' && this.desiredRoots !== this.dependencies.identity.get().rootPem;
  }

  private get awaitsRole(): boolean {
    return this.outside || (this.desiredRole !== undefined && this.desiredRole !== this.taken);
  }

  /** During a renewal this does nothing, because the renewal plans the next one when it ends. */
  private plan(delayMs: number): void {
    this.timer?.cancel();
    if (this.stopped || this.renewing) {
      return;
    }
    this.timer = this.dependencies.clock.after(Math.max(0, delayMs), () => {
      void this.renew();
    });
  }

  private async renew(): Promise<void> {
    const { identity, log } = this.dependencies;
    this.renewing = true;
    let failure: unknown;
    try {
      await this.renewOnce();
    } catch (error) {
      failure = error;
    }
    this.renewing = false;
    if (failure === undefined) {
      this.retryMs = RETRY_FIRST_MS;
      this.planNext(identity.get());
      return;
    }
    log.warn({ error: errorMessage(failure), retryMs: this.retryMs }, 'cannot renew the certificate yet');
    this.plan(this.retryMs);
    this.retryMs = Math.min(this.retryMs * 2, this.isUrgent ? RETRY_URGENT_LAST_MS : RETRY_LAST_MS);
  }

  private async renewOnce(): Promise<void> {
    const { identity, renewals, managers, save, log, onRole } = this.dependencies;
    const renewed = await renewals.renew(identity.get(), managers());
    if (this.stopped) {
      return;
    }
    await save(renewed);
    identity.set(renewed);
    if (this.stopped) {
      // The next daemon begins with the saved role.
      return;
    }
    if (renewed.role !== this.taken || this.outside) {
      log.info({ role: renewed.role }, "this node's role changes");
      this.taken = undefined;
      this.outside = false;
      this.listed = false;
      this.endWait();
      await onRole(renewed.role);
      this.taken = renewed.role;
    }
  }
}
