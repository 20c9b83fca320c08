// Bytes of what raft replicates: batches of changes, and the records of a snapshot. Framing the records of
// a snapshot is the store's work.
import type { Id } from '../../model/meta.ts';
import type { TableName } from '../../model/objects.ts';
import type { Sibling } from '../../model/task_parts.ts';
import { decodeTime, encodeTime, enumCodec, nonEmpty, required } from '../fields.ts';
import { framed, unframed } from '../framing.ts';
import { MESSAGES } from '../generated/descriptor.ts';
import type { StoreTable__Output } from '../generated/skein/v1/StoreTable.ts';
import { messages } from '../messages.ts';
import type { TableObject } from './objects.ts';
import { fromStoreObject, toStoreObject } from './objects.ts';
import { keptBytes } from '../kept_bytes.ts';
import { decodeOwnPart, encodeOwnPart } from './task.ts';
import { taskBytes } from './task_bytes.ts';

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
  STORE_TABLE_CERTIFICATE: 'certificate',
  STORE_TABLE_ISSUERS: 'issuers',
  STORE_TABLE_ACCESS: 'access',
  STORE_TABLE_MIRROR: 'mirror',
  STORE_TABLE_ALERTING: 'alerting',
  STORE_TABLE_OPERATION: 'operation',
  STORE_TABLE_STACK: 'stack',
  STORE_TABLE_RELEASE: 'release',
});

// The messages around a whole task are framed here, so that it goes through `task_bytes.ts`.
const BATCH = MESSAGES.StoreBatch.fields;
const CHANGE = MESSAGES.StoreChange.fields;
const OBJECT = MESSAGES.StoreObject.fields;

const batchMessage = messages.message('StoreBatch');
const changeMessage = messages.message('StoreChange');
const objectMessage = messages.message('StoreObject');

function encodeBatch({ timestampMs, changes }: ChangeBatch): Uint8Array {
  const head = batchMessage.encode({ timestampUs: encodeTime(timestampMs), changes: [] });
  return keptBytes(Buffer.concat([head, framed(BATCH.changes, changes.map(encodeChange))]));
}

function decodeBatch(bytes: Uint8Array): ChangeBatch {
  const changes = unframed('StoreBatch', BATCH.changes, bytes);
  return {
    timestampMs: decodeTime(batchMessage.decode(changes.rest).timestampUs, 'StoreBatch.timestamp'),
    changes: changes.messages.map(decodeChange),
  };
}

function encodeChange(change: BatchChange): Buffer {
  return change.action === 'remove'
    ? changeMessage.encodeSome({ remove: { table: storeTable.encode(change.table), id: change.id } })
    : framed(CHANGE[change.action], [encodeRecord(change)]);
}

function decodeChange(bytes: Buffer): BatchChange {
  for (const action of ['update', 'create'] as const) {
    const record = unframed('StoreChange', CHANGE[action], bytes).messages.at(-1);
    if (record !== undefined) {
      return { action, ...decodeRecord(record) };
    }
  }
  const { table, id } = required(changeMessage.decode(bytes).remove, 'StoreChange.variant');
  return {
    action: 'remove',
    table: storeTable.decode(table, 'RemovedObject.table'),
    id: nonEmpty(id, 'RemovedObject.id'),
  };
}

function encodeRecord(record: StoreRecord): Uint8Array {
  if ('sibling' in record) {
    const { like, own } = record.sibling;
    return objectMessage.encodeSome({
      sibling: { like: like === own.id ? '' : like, own: encodeOwnPart(own) },
    });
  }
  return record.table === 'task'
    ? framed(OBJECT.task, [taskBytes.encode(record.object)])
    : objectMessage.encode(toStoreObject(record.table, record.object));
}

function decodeRecord(bytes: Uint8Array): StoreRecord {
  const task = unframed('StoreObject', OBJECT.task, bytes).messages.at(-1);
  if (task !== undefined) {
    return { table: 'task', object: taskBytes.decode(task) };
  }
  const wire = objectMessage.decode(bytes);
  if (!wire.sibling) {
    return fromStoreObject(wire);
  }
  const own = decodeOwnPart(required(wire.sibling.own, 'SiblingTask.own'));
  return { table: 'task', sibling: { like: wire.sibling.like || own.id, own } };
}

/** What the store asks of a byte format; decoding throws `malformed-message`. */
export const storeCodec = { encodeBatch, decodeBatch, encodeRecord, decodeRecord };
