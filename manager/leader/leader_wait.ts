// Hides elections from callers. A unary call that finds no leader waits for the next one. A call that only reads is
// also retried when its leader is lost.
import { ChildAbort } from '../../shared/async/child_abort.ts';
import type { Clock } from '../../shared/clock.ts';
import { SkeinError } from '../../shared/errors.ts';
import { leaderMoved } from '../../shared/rpc/errors.ts';
import { methodEntries } from '../../shared/rpc/method_entries.ts';
import type { MethodTable } from '../../shared/rpc/method.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import type { RaftNode, RaftStatus } from '../raft/api.ts';

/** Somewhat longer than an election that needs two rounds (2 x 2 s). */
const ELECTION_WAIT_MS = 5_000;
/** Raft may still name a leader that cannot be reached. Look again after this time. */
const LOST_RETRY_MS = 200;
/** A leader that was just elected refuses calls until its first commit, which takes about this long. */
const FIRST_COMMIT_MS = 25;
/**
 * With these errors the call was certainly not carried out. `raft-starting` comes from a leader that restarted before
 * the others missed it.
 */
const UNDONE_CODES: readonly string[] = ['no-leader', 'leader-moved', 'raft-starting'];
/** With these errors the call may have been carried out, so only reading calls are retried. */
const LOST_CODES: readonly string[] = ['connection-lost', 'unreachable', 'not-leader', 'raft-stopped'];

export interface LeaderWaitDependencies {
  readonly raft: Pick<RaftNode, 'status' | 'onStatus' | 'onLeadership'>;
  readonly clock: Clock;
}

/**
 * Wraps a service. Calls that found no leader are retried when raft names one, within ELECTION_WAIT_MS. Calls that
 * change nothing (`isRead`) are also retried when the leader is lost or replaced
 * while they wait.
 */
export function waitingForLeader<Service extends object>(
  table: MethodTable<Service>,
  service: Service,
  dependencies: LeaderWaitDependencies,
): Service {
  const functions: Record<string, unknown> = {};
  for (const { name, method } of methodEntries(table)) {
    const call = (...args: readonly unknown[]): unknown => {
      const member: unknown = Reflect.get(service, name);
      return typeof member === 'function' ? Reflect.apply(member, service, args) : undefined;
    };
    functions[name] =
      method.kind === 'unary'
        ? (...args: readonly unknown[]) => {
            // The manager that forwarded this call is responsible for retrying it.
            if ((args.at(-1) as CallContext).forwarded === true) {
              return retried(() => call(...args), ['no-leader'], dependencies);
            }
            return method.isRead === true
              ? retried(
                  () => unlessReplaced(call, args, dependencies.raft),
                  [...UNDONE_CODES, ...LOST_CODES],
                  dependencies,
                )
              : retried(() => call(...args), UNDONE_CODES, dependencies);
          }
        : call;
  }
  return functions as Service;
}

async function retried(
  call: () => unknown,
  codes: readonly string[],
  { raft, clock }: LeaderWaitDependencies,
): Promise<unknown> {
  const deadline = clock.monotonic() + ELECTION_WAIT_MS;
  let retryMs = LOST_RETRY_MS;
  for (;;) {
    const asked = raft.status().leaderId;
    try {
      return await call();
    } catch (error) {
      const leftMs = deadline - clock.monotonic();
      if (!(error instanceof SkeinError) || !codes.includes(error.code) || leftMs <= 0) {
        throw error;
      }
      const { leaderId } = raft.status();
      if (leaderId !== 0 && leaderId !== asked) {
        retryMs = FIRST_COMMIT_MS;
        continue;
      }
      await leaderNamed(raft, clock, error.code === 'no-leader' ? leftMs : Math.min(leftMs, retryMs));
      retryMs = raft.status().leaderId === asked ? Math.min(2 * retryMs, LOST_RETRY_MS) : FIRST_COMMIT_MS;
    }
  }
}

/**
 * Makes the call, and gives it up with `leader-moved` when raft names another leader. A dead host does not answer,
 * and its broken connection is noticed only seconds after the election.
 */
async function unlessReplaced(
  call: (...args: readonly unknown[]) => unknown,
  args: readonly unknown[],
  raft: LeaderWaitDependencies['raft'],
): Promise<unknown> {
  const context = args.at(-1) as CallContext;
  const { leaderId: leader, raftId } = raft.status();
  if (leader === 0 || leader === raftId) {
    return await call(...args);
  }
  const replaced = new ChildAbort(context.signal);
  const follow = ({ leaderId }: RaftStatus): void => {
    if (leaderId !== 0 && leaderId !== leader) {
      replaced.abort(leaderMoved(''));
    }
  };
  const unsubscribe = raft.onStatus(follow);
  try {
    return await call(...args.slice(0, -1), { ...context, signal: replaced.signal });
  } catch (error) {
    throw replaced.signal.aborted && !context.signal.aborted ? replaced.signal.reason : error;
  } finally {
    unsubscribe();
    replaced.release();
  }
}

/** Resolves when raft names a leader, or when the time is over. */
function leaderNamed(raft: LeaderWaitDependencies['raft'], clock: Clock, withinMs: number): Promise<void> {
  return new Promise((resolve) => {
    const done = () => {
      unsubscribeStatus();
      unsubscribeLeadership();
      timer.cancel();
      resolve();
    };
    const unsubscribeStatus = raft.onStatus((status) => {
      if (status.leaderId !== 0 && status.leaderId !== status.raftId) {
        done();
      }
    });
    const unsubscribeLeadership = raft.onLeadership((event) => {
      if (event.leader) {
        done();
      }
    });
    const timer = clock.after(withinMs, done);
  });
}
