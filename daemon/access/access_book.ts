// This node's copy of the grants and allowances. It follows the node's own manager, and is empty on a worker.
import { grantEnded } from '../../shared/access/errors.ts';
import type { Clock } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import { type Allowance, allowancesAmong, type Grant, grantsAmong } from '../../shared/model/access.ts';
import type { AccessFeedService, AccessState } from '../../shared/protocol/access.ts';
import type { Id } from '../../shared/model/meta.ts';
import { MadeImages } from './made_images.ts';

/** A manager process that ended is back after half a second at the earliest. */
const RETRY_MS = 500;
const NOTHING: AccessState = { records: [], upgradeProblem: '' };

export class AccessBook {
  private readonly dependencies: { readonly clock: Clock; readonly log: Logger };
  private readonly listeners = new Set<() => void>();
  /** By name. Those that have ended are here too. */
  grants: ReadonlyMap<string, Grant> = new Map();
  allowances: readonly Allowance[] = [];
  upgradeProblem = '';
  readonly madeImages = new MadeImages();

  constructor(dependencies: { readonly clock: Clock; readonly log: Logger }) {
    this.dependencies = dependencies;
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

  set({ records, upgradeProblem }: AccessState): void {
    this.grants = new Map(grantsAmong(records).map((grant) => [grant.spec.name, grant]));
    this.allowances = allowancesAmong(records);
    this.upgradeProblem = upgradeProblem;
    for (const listener of this.listeners) {
      listener();
    }
  }

  /** @returns a function that removes the listener */
  onChange(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /** Runs until the signal is aborted. The book is then empty. */
  async follow(feed: AccessFeedService, signal: AbortSignal): Promise<void> {
    const { clock, log } = this.dependencies;
    signal.addEventListener('abort', () => this.set(NOTHING), { once: true });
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
}
