// Bytes of what raft replicates: batches of changes, and the records of a snapshot. Framing the records of
// a snapshot is the store's work.
import type { Id } from '../model/meta.ts';
import type { ModelObjects, TableName } from '../model/objects.ts';
import { decodeTime, encodeTime, enumCodec, malformed, nonEmpty } from './fields.ts';
import type { StoreChange__Output } from './generated/skein/v1/StoreChange.ts';
import type { StoreTable__Output } from './generated/skein/v1/StoreTable.ts';
import { messages } from './messages.ts';
import type { TableObject } from './objects.ts';
import { fromStoreObject, toStoreObject } from './objects.ts';
import type { Encoded } from './schema.ts';
import { bytesCodec } from './schema.ts';
import { FieldReader } from './field_reader.ts';
import { type FieldWriter, written } from './field_writer.ts';
import { keptBytes } from './kept_bytes.ts';
import { readTask, writeTask } from './task_bytes.ts';

/** One change of a batch; an update carries the whole new object. */
export type BatchChange =
  | {
      readonly [Table in TableName]: {
        readonly action: 'create' | 'update';
        readonly table: Table;
        readonly object: ModelObjects[Table];
      };
    }[TableName]
  | { readonly action: 'remove'; readonly table: TableName; readonly id: Id };

/** Changes applied in order as one unit, under the leader's stamp (epoch ms, kept to the microsecond). */
export interface ChangeBatch {
  readonly timestampMs: number;
  readonly changes: readonly BatchChange[];
}

const storeTable = enumCodec<StoreTable__Output, TableName>()({
  STORE_TABLE_UNSPECIFIED: undefined,
  STORE_TABLE_CLUSTER: 'cluster',
  STORE_TABLE_NODE: 'node',
  STORE_TABLE_SERVICE: 'service',
  STORE_TABLE_TASK: 'task',
  STORE_TABLE_NETWORK: 'network',
  STORE_TABLE_SECRET: 'secret',
  STORE_TABLE_CONFIG: 'config',
  STORE_TABLE_VOLUME: 'volume',
});

const NONE: Encoded<StoreChange__Output> = { create: undefined, update: undefined, remove: undefined };

function encodeChange(change: BatchChange): Encoded<StoreChange__Output> {
  switch (change.action) {
    case 'create':
      return { ...NONE, create: toStoreObject(change.table, change.object) };
    case 'update':
      return { ...NONE, update: toStoreObject(change.table, change.object) };
    case 'remove':
      return { ...NONE, remove: { table: storeTable.encode(change.table), id: change.id } };
  }
}

function decodeChange(wire: StoreChange__Output): BatchChange {
  if (wire.create) {
    return { action: 'create', ...fromStoreObject(wire.create) };
  }
  if (wire.update) {
    return { action: 'update', ...fromStoreObject(wire.update) };
  }
  if (wire.remove) {
    const table = storeTable.decode(wire.remove.table, 'RemovedObject.table');
    return { action: 'remove', table, id: nonEmpty(wire.remove.id, 'RemovedObject.id') };
  }
  throw malformed('StoreChange.variant', 'is missing');
}

// Field numbers of store.proto and objects.proto. The messages around a task are framed by hand, for `task_bytes.ts`.
const BATCH = { timestamp: 1, changes: 2 };
const CHANGE = { create: 1, update: 2 };
const OBJECT = { task: 4 };

const batchMessage = messages.message('StoreBatch');
const changeBytes = bytesCodec(messages.message('StoreChange'), encodeChange, decodeChange);

const recordBytes = bytesCodec(
  messages.message('StoreObject'),
  (record: TableObject) => toStoreObject(record.table, record.object),
  fromStoreObject,
);

function encodeBatch(batch: ChangeBatch): Uint8Array {
  return keptBytes(written((writer) => writeBatch(writer, batch)));
}

function writeBatch(writer: FieldWriter, batch: ChangeBatch): void {
  writer.integer(BATCH.timestamp, encodeTime(batch.timestampMs));
  for (const change of batch.changes) {
    const start = writer.open(BATCH.changes);
    if (change.action !== 'remove' && change.table === 'task') {
      const object = writer.open(CHANGE[change.action]);
      writeTask(writer, OBJECT.task, change.object);
      writer.close(object);
    } else {
      writer.fields(changeBytes.encode(change));
    }
    writer.close(start);
  }
}

function decodeBatch(bytes: Uint8Array): ChangeBatch {
  const reader = new FieldReader(bytes);
  const timestampUs = reader.integer(BATCH.timestamp);
  const changes: FieldReader[] = [];
  while (reader.has(BATCH.changes)) {
    changes.push(reader.message(BATCH.changes));
  }
  const unusual = reader.isDone ? undefined : batchMessage.decode(bytes);
  return {
    timestampMs: decodeTime(unusual?.timestampUs ?? timestampUs, 'StoreBatch.timestamp'),
    changes: unusual?.changes.map(decodeChange) ?? changes.map(readChange),
  };
}

function readChange(reader: FieldReader): BatchChange {
  const action = reader.has(CHANGE.create) ? 'create' : 'update';
  const object = reader.message(CHANGE[action]);
  const task = object.message(OBJECT.task);
  return reader.isDone && object.isDone
    ? { action, table: 'task', object: readTask(task) }
    : changeBytes.decode(reader.bytes);
}

function encodeRecord(record: TableObject): Uint8Array {
  if (record.table !== 'task') {
    return recordBytes.encode(record);
  }
  return written((writer) => writeTask(writer, OBJECT.task, record.object));
}

function decodeRecord(bytes: Uint8Array): TableObject {
  const reader = new FieldReader(bytes);
  const task = reader.message(OBJECT.task);
  return reader.isDone ? { table: 'task', object: readTask(task) } : recordBytes.decode(bytes);
}

/** What the store asks of a byte format; decoding throws `malformed-message`. */
export const storeCodec = { encodeBatch, decodeBatch, encodeRecord, decodeRecord };
