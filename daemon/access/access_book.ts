// This node's copy of the grants and allowances. It follows the node's own manager, and is empty on a worker.
import { grantEnded } from '../../shared/access/errors.ts';
import { untilTrue } from '../../shared/async/until_true.ts';
import type { Clock } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import {
  type Allowance,
  allowancesAmong,
  type Grant,
  grantsAmong,
  hasEnded,
} from '../../shared/model/access.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { AccessFeedService, AccessState } from '../../shared/protocol/access.ts';
import { GrantConnections } from './grant_connections.ts';
import { MadeImages } from './made_images.ts';

/** A manager process that ended is back after half a second at the earliest. */
const RETRY_MS = 500;
/** A manager tells its grants as soon as it runs, and learns of a commit within a tick of raft. */
const CATCH_UP_MS = 2_000;
const NOTHING: AccessState = { records: [], upgradeProblem: '' };

export class AccessBook {
  private readonly dependencies: { readonly clock: Clock; readonly log: Logger };
  private readonly listeners = new Set<() => void>();
  readonly connections: GrantConnections;
  /** `unknown`: this node may be a manager, but one that is locked or has not started. */
  standing: 'unknown' | 'known' | 'no-manager' = 'unknown';
  /** By name. Those that have ended are here too. */
  grants: ReadonlyMap<string, Grant> = new Map();
  allowances: readonly Allowance[] = [];
  upgradeProblem = '';
  readonly madeImages = new MadeImages();

  constructor(dependencies: { readonly clock: Clock; readonly log: Logger }) {
    this.dependencies = dependencies;
    this.connections = new GrantConnections({
      clock: dependencies.clock,
      isLiving: ({ id, spec }) => this.living(spec.name, id) !== undefined,
    });
  }

  now(): number {
    return this.dependencies.clock.now();
  }

  /** @throws SkeinError `grant-ended` if it was removed */
  byId(grantId: Id): Grant {
    const grant = [...this.grants.values()].find(({ id }) => id === grantId);
    if (grant === undefined) {
      throw grantEnded('');
    }
    return grant;
  }

  /** @param id absent: whichever grant has this name now */
  living(name: string, id?: Id): Grant | undefined {
    const grant = this.grants.get(name);
    const isSame = grant !== undefined && (id ?? grant.id) === grant.id;
    return isSame && !hasEnded(grant.spec, this.now()) ? grant : undefined;
  }

  set(state: AccessState): void {
    this.replace(state, 'known');
  }

  /** For a node that is no manager, or no longer. */
  clear(): void {
    this.replace(NOTHING, 'no-manager');
  }

  /** @returns a function that removes the listener */
  onChange(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /** Waits a moment for something that this node's manager is about to tell. */
  async catchUp(hasArrived: () => boolean): Promise<void> {
    const { clock } = this.dependencies;
    await untilTrue({ clock, limitMs: CATCH_UP_MS }, hasArrived, (listener) => this.onChange(listener));
  }

  /** Runs until the signal is aborted. The grants stay, because an admin may be restarting the manager through one. */
  async follow(feed: AccessFeedService, signal: AbortSignal): Promise<void> {
    const { clock, log } = this.dependencies;
    while (!signal.aborted) {
      try {
        for await (const state of feed.watch({ peer: { kind: 'local' }, signal })) {
          signal.throwIfAborted();
          this.set(state);
        }
      } catch (error) {
        log.debug({ error: errorMessage(error) }, 'the feed of grants stopped');
      }
      await clock.sleep(RETRY_MS, signal).catch(() => undefined);
    }
  }

  private replace({ records, upgradeProblem }: AccessState, standing: AccessBook['standing']): void {
    this.standing = standing;
    this.grants = new Map(grantsAmong(records).map((grant) => [grant.spec.name, grant]));
    this.allowances = allowancesAmong(records);
    this.upgradeProblem = upgradeProblem;
    this.connections.review();
    for (const listener of this.listeners) {
      listener();
    }
  }
}
