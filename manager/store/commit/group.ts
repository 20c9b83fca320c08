// A group: the transactions that share one raft entry, and how many fit. `group_commit.ts` runs and proposes groups.
import type { Transaction } from './transaction.ts';
import type { RecordedChange } from '../codec.ts';
import type { Touched } from '../tables/overlay.ts';
import { hasCompactLog, Siblings } from './siblings.ts';
import type { Source } from '../tables/source.ts';

/**
 * Transactions in one entry. A larger group saves little more. All callers of a group are answered together, so
 * their next calls come together too, and this manager is idle in between.
 */
const MAX_GROUP_TRANSACTIONS = 64;
/** An entry takes no further transaction after this many changes, because it is applied in one step. */
const MAX_BATCH_CHANGES = 200;

export interface Waiting {
  /** Runs the function on the transaction and remembers its result. */
  run(tx: Transaction): void;
  /** Gives the caller the result. */
  resolve(): void;
  reject(error: unknown): void;
}

/** A transaction that has run and whose changes wait for their entry. */
export interface Executed {
  readonly caller: Waiting;
  readonly now: number;
  readonly touched: readonly Touched[];
  readonly changes: readonly RecordedChange[];
  readonly bytes: number;
}

/** A transaction that has run and changed nothing, or failed. */
export interface Settled {
  readonly caller: Waiting;
  readonly settle: () => void;
}

/** The transactions of one entry. */
export interface Group {
  readonly now: number;
  readonly executed: Executed[];
  /** Transactions that changed nothing or failed, but ran on top of changes that may still be lost. */
  readonly settled: Settled[];
  changes: number;
  bytes: number;
}

export function hasRoom(group: Group): boolean {
  return group.changes < MAX_BATCH_CHANGES && group.executed.length < MAX_GROUP_TRANSACTIONS;
}

/** @param base the state on which the transaction ran */
export function toChanges(touched: readonly Touched[], base: Source): readonly RecordedChange[] {
  const isCompact = touched.some(({ table }) => table === 'task') && hasCompactLog(base);
  const siblings = isCompact ? new Siblings() : undefined;
  return touched.map((one) => toChange(one, siblings));
}

function toChange(touched: Touched, siblings: Siblings | undefined): RecordedChange {
  const { table, id, before, after } = touched;
  if (after === undefined) {
    return { action: 'remove', table, id };
  }
  const action = before === undefined ? 'create' : 'update';
  const sibling = table === 'task' ? siblings?.shorten(after, before) : undefined;
  if (sibling !== undefined) {
    return { action, table: 'task', sibling };
  }
  // Table and object match, but the compiler cannot see that.
  return { action, table, object: after } as RecordedChange;
}
