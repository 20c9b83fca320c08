// Listens to a second manager while a session lasts, and ends the session when that manager names a new leader.
// Without this, the node would wait three heartbeats for a leader whose host is dead.
import { BackOff } from '../../shared/async/back_off.ts';
import type { Clock } from '../../shared/clock.ts';
import { errorMessage, SkeinError } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import type { ManagerPeer } from '../../shared/protocol/dispatcher.ts';
import { type ElectionService, QUICK_FAILOVER_PERIOD_MS } from '../../shared/protocol/elections.ts';
import type { Random } from '../../shared/random.ts';
import type { DispatcherSession } from './session.ts';

/** Pauses before a manager is asked. The first one keeps the new connection out of the work after an election. */
const RETRY = { firstMs: 1_000, lastMs: 4_000 };
/** The leader varies the period that it asks for by a tenth. */
const LONGEST_PERIOD_MS = 1.1 * QUICK_FAILOVER_PERIOD_MS;

export interface ElectionListenerDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly dial: (address: string) => ElectionService;
}

export interface GuardedSession {
  readonly session: Pick<DispatcherSession, 'periodMs' | 'abandon'>;
  /** The address of the session's manager. */
  readonly address: string;
  readonly book: { readonly managers: readonly ManagerPeer[] };
}

export class ElectionListener {
  private readonly dependencies: ElectionListenerDependencies;

  constructor(dependencies: ElectionListenerDependencies) {
    this.dependencies = dependencies;
  }

  /** Runs until aborted. Never rejects. */
  async guard(guarded: GuardedSession, signal: AbortSignal): Promise<void> {
    const { clock, log } = this.dependencies;
    const backOff = new BackOff(RETRY);
    while (!signal.aborted) {
      try {
        await clock.sleep(backOff.next(), signal);
        await this.listen(guarded, signal);
      } catch (error) {
        // Also for a manager of a release before 1.0.0, which does not serve the call.
        log.debug({ error: errorMessage(error) }, 'the stream of elections ended');
      }
    }
  }

  private async listen({ session, address, book }: GuardedSession, signal: AbortSignal): Promise<void> {
    const { dial, random } = this.dependencies;
    const others = book.managers.filter((manager) => manager.address !== address);
    const other = others[Math.floor(random.next() * others.length)];
    if (other === undefined || session.periodMs > LONGEST_PERIOD_MS) {
      return;
    }
    for await (const leader of dial(other.address).watch({ peer: { kind: 'local' }, signal })) {
      if (leader.address !== address) {
        session.abandon(leaderReplaced(leader.address));
      }
    }
  }
}

function leaderReplaced(leaderAddress: string): SkeinError {
  return new SkeinError('unavailable', 'leader-replaced', `the manager at ${leaderAddress} leads now`, {
    data: { leaderAddress },
  });
}
