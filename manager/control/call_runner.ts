// Runs the reads and writes of all control calls. Reads see everything committed before the call, and writes have a deadline.
import type { Sliced } from '../../shared/async/slices.ts';
import type { Clock } from '../../shared/clock.ts';
import type { Move } from '../../shared/model/service_progress.ts';
import type { Random } from '../../shared/random.ts';
import type { Cluster, ClusterSpec, SigningCa } from '../../shared/model/cluster.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { Service } from '../../shared/model/service.ts';
import type { Task } from '../../shared/model/task.ts';
import type { Forecast, TaskExplanation } from '../../shared/protocol/advice.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import type { RaftMember } from '../../shared/protocol/raft.ts';
import { CallEnd, whenEnded } from '../../shared/rpc/call_end.ts';
import { guardedTransaction } from '../access/guarded_transaction.ts';
import { type Warden, wardenOf } from '../access/warden.ts';
import type { OperationProgress } from '../operations/progress.ts';
import type { ReadView, Store, TableName, Tables, WriteTransaction } from '../store/api.ts';
import { type ErrorKind, SkeinError } from '../../shared/errors.ts';
import type { VolumePlaces } from '../store/volume_places.ts';
import { deadlineExceeded, notFound } from './errors.ts';

/** The part of raft that the control API needs. */
export interface Membership {
  /** Resolves when this member has applied everything that was committed before the call. */
  readBarrier(signal?: AbortSignal): Promise<void>;
  status(): {
    readonly members: readonly RaftMember[];
    /** Raft ids of members that answered recently. Only the leader knows them. */
    readonly active: readonly number[];
  };
}

/** The part of the scheduler that answers questions. */
export interface PlacementAdvisor {
  /** Resolves when answers and forecasts are cheap. */
  ready(view: ReadView, signal: AbortSignal): Promise<void>;
  /** The moves that even out the replicas, or why there can be none now. */
  rebalance(service: Service, store: Store): Sliced<readonly Move[] | string>;
  explain(task: Task, view: ReadView): TaskExplanation;
  /** The first service that the node could not run beside the tasks before it, with the reason. */
  obstacle(tasks: readonly Task[], nodeId: Id, view: ReadView): string | undefined;
}

export interface ControlDependencies {
  readonly store: Store;
  readonly membership: Membership;
  readonly advisor: PlacementAdvisor;
  /** What would happen to the tasks if this service were stored. */
  readonly forecast: (service: Service, tasks: Iterable<Task>, view: ReadView) => Sliced<Forecast>;
  readonly clock: Clock;
  readonly random: Random;
  /** A new join token that carries the digest of the root certificate. */
  readonly makeToken: (rootDigest: string) => string;
  /** The cluster with the root and the spec that an update asks for. Writes nothing. */
  readonly prepareRoot: (
    cluster: Cluster,
    request: { readonly spec: ClusterSpec; readonly signingCa?: SigningCa },
    signal: AbortSignal,
  ) => Promise<Cluster>;
  /** Which nodes have which volumes. */
  readonly volumes: VolumePlaces;
  readonly progress: OperationProgress;
}

const REFUSALS: ReadonlySet<ErrorKind> = new Set([
  'invalid',
  'not-found',
  'conflict',
  'already-exists',
  'denied',
]);

/** Longest wait for a majority, ms. Docker's engine allows a swarm request the same. */
const REQUEST_TIMEOUT_MS = 20_000;

export class CallRunner {
  readonly clock: Clock;
  readonly random: Random;
  readonly store: Store;
  readonly membership: Membership;

  constructor(dependencies: ControlDependencies) {
    this.clock = dependencies.clock;
    this.random = dependencies.random;
    this.store = dependencies.store;
    this.membership = dependencies.membership;
  }

  /** Reads a state that has everything committed before the call. The function must be synchronous. */
  async read<R>(context: CallContext, query: (view: ReadView) => R): Promise<R> {
    await this.within(context, (end) => this.membership.readBarrier(end.signal));
    return query(this.store.view);
  }

  /** For what a call does besides writing, such as a dry run. Undefined for a caller with all rights. */
  wardenOf({ peer }: CallContext, view: ReadView): Warden | undefined {
    return wardenOf(view, peer, this.store.timeOfDay());
  }

  /** Runs a transaction; rejects with `deadline` when it is not committed in time, or when the caller left. */
  write<R>(context: CallContext, asked: (tx: WriteTransaction) => R): Promise<R> {
    const change = (tx: WriteTransaction): R => {
      const warden = this.wardenOf(context, tx);
      return asked(warden === undefined ? tx : guardedTransaction(tx, warden));
    };
    return this.within(context, async (end) => {
      try {
        return await this.store.update(change);
      } catch (error) {
        if (!isRefusal(error)) {
          throw error;
        }
        // A refusal commits nothing, so it does not prove that this manager still leads. A replaced leader may refuse because
        // of an old state. So the change runs again after a barrier.
        await this.membership.readBarrier(end.signal);
        return await this.store.update(change);
      }
    });
  }

  /**
   * Runs a transaction that writes one object and returns its id. Resolves with the committed object, with its version and
   * times. If the same commit also removed the object, it is returned as it was written.
   */
  async writeObject<T extends TableName>(
    context: CallContext,
    table: T,
    change: (tx: WriteTransaction) => Id,
  ): Promise<Tables[T]> {
    const { id, written } = await this.write(context, (tx) => {
      const id = change(tx);
      return { id, written: tx.get(table, id) };
    });
    const object = this.store.view.get(table, id) ?? written;
    if (object === undefined) {
      throw notFound(table, id);
    }
    return object;
  }

  private within<R>(context: CallContext, work: (end: CallEnd) => Promise<R>): Promise<R> {
    return new Promise<R>((resolve, reject) => {
      const end = new CallEnd();
      const timer = this.clock.after(REQUEST_TIMEOUT_MS, () => end.end(deadlineExceeded(REQUEST_TIMEOUT_MS)));
      const stopListening = whenEnded(context, (reason) => end.end(reason));
      const finish = () => {
        timer.cancel();
        stopListening();
      };
      end.whenEnded((reason) => {
        finish();
        reject(reason);
      });
      if (end.isOver) {
        return;
      }
      work(end).then(
        (result) => {
          finish();
          resolve(result);
        },
        (error) => {
          finish();
          reject(error);
        },
      );
    });
  }
}

/** True when the change itself refused. Raft's failures have other kinds. */
function isRefusal(error: unknown): boolean {
  return error instanceof SkeinError && REFUSALS.has(error.kind);
}
