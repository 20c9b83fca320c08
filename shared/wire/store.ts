// Bytes of what raft replicates: batches of changes, and the records of a snapshot. Framing the records of
// a snapshot is the store's work.
import type { Id } from '../model/meta.ts';
import type { TableName } from '../model/objects.ts';
import type { OwnPart, Sibling } from '../model/task_parts.ts';
import { decodeTime, encodeTime, enumCodec, malformed, nonEmpty, required } from './fields.ts';
import type { StoreChange__Output } from './generated/skein/v1/StoreChange.ts';
import type { StoreObject__Output } from './generated/skein/v1/StoreObject.ts';
import type { StoreTable__Output } from './generated/skein/v1/StoreTable.ts';
import { messages } from './messages.ts';
import type { TableObject } from './objects.ts';
import { fromStoreObject, toStoreObject } from './objects.ts';
import { FieldReader } from './field_reader.ts';
import { type FieldWriter, written } from './field_writer.ts';
import { keptBytes } from './kept_bytes.ts';
import { decodeOwnPart } from './task.ts';
import { readOwnPart, readTask, writeOwnPart, writeTask } from './task_bytes.ts';

/** A whole object, or a task without its shared part. */
export type StoreRecord = TableObject | { readonly table: 'task'; readonly sibling: Sibling };

export type BatchChange =
  | ({ readonly action: 'create' | 'update' } & StoreRecord)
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

function siblingRecord(like: Id, own: OwnPart): StoreRecord {
  return { table: 'task', sibling: { like: like === '' ? own.id : like, own } };
}

function decodeObject(wire: StoreObject__Output): StoreRecord {
  return wire.sibling
    ? siblingRecord(wire.sibling.like, decodeOwnPart(required(wire.sibling.own, 'SiblingTask.own')))
    : fromStoreObject(wire);
}

function decodeChange(wire: StoreChange__Output): BatchChange {
  if (wire.create) {
    return { action: 'create', ...decodeObject(wire.create) };
  }
  if (wire.update) {
    return { action: 'update', ...decodeObject(wire.update) };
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
const OBJECT = { task: 4, sibling: 9 };
const SIBLING = { like: 1, own: 2 };

const batchMessage = messages.message('StoreBatch');
const changeMessage = messages.message('StoreChange');
const objectMessage = messages.message('StoreObject');

function encodeBatch(batch: ChangeBatch): Uint8Array {
  return keptBytes(written((writer) => writeBatch(writer, batch)));
}

function writeBatch(writer: FieldWriter, batch: ChangeBatch): void {
  writer.integer(BATCH.timestamp, encodeTime(batch.timestampMs));
  for (const change of batch.changes) {
    const start = writer.open(BATCH.changes);
    if (change.action === 'remove') {
      const remove = { table: storeTable.encode(change.table), id: change.id };
      writer.fields(changeMessage.encode({ create: undefined, update: undefined, remove }));
    } else {
      const object = writer.open(CHANGE[change.action]);
      writeRecord(writer, change);
      writer.close(object);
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
  return reader.isDone ? { action, ...readRecord(object) } : decodeChange(changeMessage.decode(reader.bytes));
}

function writeRecord(writer: FieldWriter, record: StoreRecord): void {
  if ('sibling' in record) {
    const { like, own } = record.sibling;
    const start = writer.open(OBJECT.sibling);
    writer.text(SIBLING.like, like === own.id ? '' : like);
    writeOwnPart(writer, SIBLING.own, own);
    writer.close(start);
  } else if (record.table === 'task') {
    writeTask(writer, OBJECT.task, record.object);
  } else {
    writer.fields(objectMessage.encode(toStoreObject(record.table, record.object)));
  }
}

function readRecord(reader: FieldReader): StoreRecord {
  const record = reader.has(OBJECT.sibling) ? readSibling(reader) : readWholeTask(reader);
  return record ?? decodeObject(objectMessage.decode(reader.bytes));
}

function readWholeTask(reader: FieldReader): StoreRecord | undefined {
  const task = reader.message(OBJECT.task);
  return reader.isDone ? { table: 'task', object: readTask(task) } : undefined;
}

function readSibling(reader: FieldReader): StoreRecord | undefined {
  const sibling = reader.message(OBJECT.sibling);
  const like = sibling.text(SIBLING.like);
  const own = readOwnPart(sibling.message(SIBLING.own));
  return own !== undefined && sibling.isDone && reader.isDone ? siblingRecord(like, own) : undefined;
}

function encodeRecord(record: StoreRecord): Uint8Array {
  return written((writer) => writeRecord(writer, record));
}

function decodeRecord(bytes: Uint8Array): StoreRecord {
  return readRecord(new FieldReader(bytes));
}

/** What the store asks of a byte format; decoding throws `malformed-message`. */
export const storeCodec = { encodeBatch, decodeBatch, encodeRecord, decodeRecord };
