// The interface of the store's byte format. The format itself is in shared/wire, so the store depends on no
// generated code.
import type { Id } from '../../shared/model/meta.ts';
import type { Sibling } from '../../shared/model/task_parts.ts';
import type { TableName, Tables } from './api.ts';

/** Only in a compact log (`siblings.ts`). */
interface SiblingRecord {
  readonly table: 'task';
  readonly sibling: Sibling;
}

/** One change inside a raft entry. */
export type RecordedChange =
  | {
      [T in TableName]: {
        readonly action: 'create' | 'update';
        readonly table: T;
        readonly object: Tables[T];
      };
    }[TableName]
  | ({ readonly action: 'create' | 'update' } & SiblingRecord)
  | { readonly action: 'remove'; readonly table: TableName; readonly id: Id };

/** One raft entry: its changes in order, and the leader's time, epoch ms. */
export interface StoreBatch {
  readonly timestampMs: number;
  readonly changes: readonly RecordedChange[];
}

export type ObjectRecord = {
  [T in TableName]: { readonly table: T; readonly object: Tables[T] };
}[TableName];

/** One object of a snapshot. */
export type SnapshotRecord = ObjectRecord | SiblingRecord;

/** Decoding encoded bytes gives an equal value. Decoding other bytes throws. */
export interface StoreCodec {
  encodeBatch(batch: StoreBatch): Uint8Array;
  decodeBatch(bytes: Uint8Array): StoreBatch;
  encodeRecord(record: SnapshotRecord): Uint8Array;
  decodeRecord(bytes: Uint8Array): SnapshotRecord;
}
