// The replicated store. It turns transactions into raft entries, applies committed entries to the tables, and
// informs watchers. It is the state machine of raft. It knows no byte format, network or disk.
import type { Clock } from '../../shared/clock.ts';
import { assert } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import { Tally } from '../../shared/metrics/tally.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { TaskState } from '../../shared/model/task.ts';
import type { AppliedEntry, StateMachine } from '../raft/api.ts';
import type {
  Commit,
  Range,
  ReadView,
  Store,
  StoreChange,
  StoreEvent,
  TableName,
  Tables,
  WriteTransaction,
} from './api.ts';
import type { RecordedChange, StoreBatch, StoreCodec } from './codec.ts';
import { GroupCommit, type Proposer } from './commit/group_commit.ts';
import { wholeTask } from './commit/siblings.ts';
import { readSnapshot, writeSnapshot } from './snapshot.ts';
import { State } from './tables/state.ts';
import { StoreTime } from './store_time.ts';
import { withMeta } from './tables/freeze.ts';
import { View } from './tables/view.ts';

export interface StoreDependencies {
  readonly proposer: Proposer;
  readonly codec: StoreCodec;
  readonly clock: Clock;
  /** Gets the lines of committed transactions. */
  readonly log?: Logger;
  /** Runs a callback in a later turn of the event loop; absent: in this turn. */
  readonly defer?: ((callback: () => void) => void) | undefined;
}

export class ReplicatedStore implements Store, StateMachine {
  readonly view: ReadView;
  readonly transactions: Tally;
  private readonly codec: StoreCodec;
  private readonly state = new State();
  private readonly time: StoreTime;
  private readonly commits: GroupCommit;
  private readonly listeners = new Set<(event: StoreEvent) => void>();
  private appliedIndex = 0;

  constructor(dependencies: StoreDependencies) {
    this.codec = dependencies.codec;
    this.transactions = new Tally(dependencies.clock);
    this.view = new View(this.state);
    this.time = new StoreTime(dependencies.clock, () => this.state.latestTime);
    this.commits = new GroupCommit({ ...dependencies, time: this.time, state: this.state });
  }

  /** The raft index of the newest entry or snapshot in the tables; 0 at first. */
  get version(): number {
    return this.appliedIndex;
  }

  /** How many of the tasks that should run are in each state. */
  get wantedTasks(): ReadonlyMap<TaskState, number> {
    return this.state.wantedTasks;
  }

  scan<T extends TableName>(table: T, range: Range): Iterable<Tables[T]> {
    return this.state.scan(table, range);
  }

  now(): number {
    return this.time.now();
  }

  timeOfDay(): number {
    return this.time.timeOfDay();
  }

  update<R>(write: (tx: WriteTransaction) => R): Promise<R> {
    return this.transactions.count(this.commits.submit(write));
  }

  watch(listener: (event: StoreEvent) => void): () => void {
    // Wrap it, so that the same function can watch twice and each unsubscriber ends only its own watch.
    const entry = (event: StoreEvent) => listener(event);
    this.listeners.add(entry);
    return () => this.listeners.delete(entry);
  }

  /** Raft's own entries have no data and change nothing. */
  apply(entry: AppliedEntry): void {
    assert(entry.index > this.appliedIndex, `entry ${entry.index} applied after ${this.appliedIndex}`);
    this.appliedIndex = entry.index;
    if (entry.data.length === 0) {
      return;
    }
    const batch = this.commits.batchOf(entry.data) ?? this.codec.decodeBatch(entry.data);
    const commit = applyBatch(this.state, entry.index, batch);
    this.commits.applied(entry.data);
    this.inform({ kind: 'commit', commit });
  }

  snapshot(): Iterable<Uint8Array> {
    return writeSnapshot(this.state, this.codec);
  }

  async restore(index: number, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const restored = await readSnapshot(chunks, this.codec);
    assert(index >= this.appliedIndex, `snapshot ${index} restored over entry ${this.appliedIndex}`);
    this.state.adopt(restored);
    this.appliedIndex = index;
    this.commits.restored();
    this.inform({ kind: 'restored' });
  }

  private inform(event: StoreEvent): void {
    for (const listener of [...this.listeners]) {
      if (this.listeners.has(listener)) {
        listener(event);
      }
    }
  }
}

/** Deterministic: every manager makes the same objects from the same entry. */
function applyBatch(state: State, index: number, batch: StoreBatch): Commit {
  const time = batch.timestampMs;
  const changes = batch.changes.map((change) => applyChange(state, index, time, change));
  return { version: index, time, changes };
}

function applyChange(state: State, version: number, time: number, change: RecordedChange): StoreChange {
  if (change.action === 'remove') {
    return applyRemoval(state, change.table, change.id);
  }
  if ('sibling' in change) {
    const object = wholeTask(change.sibling, state);
    return applyWrite(state, version, time, { action: change.action, table: 'task', object });
  }
  return applyWrite(state, version, time, change);
}

function applyRemoval<T extends TableName>(state: State, table: T, id: Id): StoreChange {
  const object = state.put(table, id, undefined);
  assert(object !== undefined, `the log removes ${table} ${id}, which is not there`);
  // Table and object match, but the compiler cannot see that.
  return { table, action: 'remove', object } as StoreChange;
}

function applyWrite<T extends TableName>(
  state: State,
  version: number,
  time: number,
  change: { readonly action: 'create' | 'update'; readonly table: T; readonly object: Tables[T] },
): StoreChange {
  const { action, table } = change;
  const previous = state.get(table, change.object.id);
  if ((previous === undefined) !== (action === 'create')) {
    assert(false, `the log has a ${action} of ${table} ${change.object.id}, which does not fit the state`);
  }
  const createdAt = previous?.meta.createdAt ?? time;
  const object: Tables[T] = withMeta(change.object, { version, createdAt, updatedAt: time });
  state.put(table, object.id, object);
  const told = previous === undefined ? { table, action, object } : { table, action, object, previous };
  return told as StoreChange;
}
