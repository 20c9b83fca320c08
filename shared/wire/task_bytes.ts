// The fast way between tasks and the bytes of the message `Task`. A task's own fields come first and are written by
// hand. The shared part follows, and is encoded and decoded once for all siblings, which then share one spec in memory.
// Protocol Buffers allow any order of fields, so every release reads these bytes. Anything unusual goes through `task.ts`.
import type { NetworkAttachment } from '../model/endpoint.ts';
import { TASK_STATES, type Task, type TaskState, type TaskStatus, taskStateRank } from '../model/task.ts';
import {
  isPlain,
  isUsualStatus,
  joinParts,
  type OwnPart,
  oncePerSiblings,
  type SharedPart,
} from '../model/task_parts.ts';
import { decodeAttachment, encodeAttachment } from './endpoint.ts';
import { FieldReader } from './field_reader.ts';
import { type FieldWriter, written } from './field_writer.ts';
import { decodeTime, encodeTime } from './fields.ts';
import { messages } from './messages.ts';
import { type BytesCodec, bytesCodec } from './schema.ts';
import { decodeTask, decodeTaskStatus, encodeTask, encodeTaskStatus } from './task.ts';

// Field numbers of objects.proto and control.proto.
const TASK = { id: 1, meta: 2, name: 3, slot: 7, nodeId: 8, desiredState: 11, status: 12, networks: 13 };
const META = { version: 1, createdAt: 2, updatedAt: 3 };
const STATUS = { state: 1, timestamp: 2, message: 3, error: 4, container: 5, unhealthy: 8 };
const CONTAINER = { id: 1, pid: 2, exitCode: 3 };
const ATTACHMENT = { networkId: 1, addresses: 2, aliases: 3 };
const LIST = { tasks: 1 };
/** The enum `TaskState` counts in tens. */
const STATE_STEP = 10;

/** Bytes of the decoded shared parts that are remembered: some thousand services. */
const MAX_REMEMBERED_BYTES = 4 * 1024 * 1024;
const NONE: readonly never[] = Object.freeze([]);

const taskMessage = messages.message('Task');
const anyTask = bytesCodec(taskMessage, encodeTask, decodeTask);
const anyStatus = bytesCodec(messages.message('TaskStatus'), encodeTaskStatus, decodeTaskStatus);
const anyAttachment = bytesCodec(messages.message('NetworkAttachment'), encodeAttachment, decodeAttachment);
const listMessage = messages.message('ListTasksResponse');

const WITHOUT_OWN_FIELDS = Object.fromEntries(Object.keys(TASK).map((name) => [name, undefined]));

/** The copy keeps no pooled buffer alive. */
const sharedBytes = oncePerSiblings(
  (task) => new Uint8Array(taskMessage.encode({ ...encodeTask(task), ...WITHOUT_OWN_FIELDS })),
);

export function writeTask(writer: FieldWriter, field: number, task: Task): void {
  const start = writer.open(field);
  writeFields(writer, task);
  writer.close(start);
}

function writeFields(writer: FieldWriter, task: Task): void {
  if (!isPlain(task)) {
    writer.fields(anyTask.encode(task));
    return;
  }
  writeOwnFields(writer, task);
  writer.fields(sharedBytes(task));
}

/** A message `Task` without the shared part. */
export function writeOwnPart(writer: FieldWriter, field: number, task: OwnPart): void {
  const start = writer.open(field);
  writeOwnFields(writer, task);
  writer.close(start);
}

function writeOwnFields(writer: FieldWriter, task: OwnPart): void {
  writer.text(TASK.id, task.id);
  const meta = writer.open(TASK.meta);
  // The store's provisional versions are negative.
  writer.unsigned(META.version, task.meta.version);
  writer.integer(META.createdAt, encodeTime(task.meta.createdAt));
  writer.integer(META.updatedAt, encodeTime(task.meta.updatedAt));
  writer.close(meta);
  writer.text(TASK.name, task.name);
  writer.integer(TASK.slot, task.slot);
  writer.text(TASK.nodeId, task.nodeId);
  writer.integer(TASK.desiredState, stateNumber(task.desiredState));
  writeStatus(writer, task.status);
  for (const attachment of task.networks) {
    writeAttachment(writer, attachment);
  }
}

function stateNumber(state: TaskState): number {
  const rank = taskStateRank(state);
  if (rank < 0) {
    throw new TypeError(`no wire value for ${JSON.stringify(state)}`);
  }
  return (rank + 1) * STATE_STEP;
}

function writeStatus(writer: FieldWriter, status: TaskStatus): void {
  const { container } = status;
  if (!isUsualStatus(status)) {
    writer.message(TASK.status, anyStatus.encode(status));
    return;
  }
  const start = writer.open(TASK.status);
  writer.integer(STATUS.state, stateNumber(status.state));
  writer.integer(STATUS.timestamp, encodeTime(status.timestamp));
  writer.text(STATUS.message, status.message);
  writer.text(STATUS.error, status.error);
  if (container !== undefined) {
    const inner = writer.open(STATUS.container);
    writer.text(CONTAINER.id, container.containerId);
    writer.integer(CONTAINER.pid, container.pid);
    writer.integer(CONTAINER.exitCode, container.exitCode);
    writer.close(inner);
  }
  writer.integer(STATUS.unhealthy, 0);
  writer.close(start);
}

function writeAttachment(writer: FieldWriter, attachment: NetworkAttachment): void {
  if (Object.keys(attachment).some((name) => !(name in ATTACHMENT))) {
    writer.message(TASK.networks, anyAttachment.encode(attachment));
    return;
  }
  const start = writer.open(TASK.networks);
  writer.text(ATTACHMENT.networkId, attachment.networkId);
  for (const address of attachment.addresses) {
    writer.text(ATTACHMENT.addresses, address);
  }
  for (const alias of attachment.aliases) {
    writer.text(ATTACHMENT.aliases, alias);
  }
  writer.close(start);
}

/** Shared parts by their bytes. */
const remembered = { parts: new Map<string, SharedPart>(), bytes: 0 };

/** Throws `malformed-message`. */
export function readTask(reader: FieldReader): Task {
  const own = readOwnFields(reader);
  const rest = reader.rest();
  if (own === undefined || !reader.isDone) {
    return anyTask.decode(reader.bytes);
  }
  const key = rest.toString('latin1');
  const shared = remembered.parts.get(key);
  if (shared !== undefined) {
    return joinParts(shared, own);
  }
  const task = anyTask.decode(reader.bytes);
  // The comparison proves that the rest has no own fields.
  if (isPlain(task) && rest.equals(sharedBytes(task))) {
    remember(key, task);
  }
  return task;
}

function remember(key: string, part: SharedPart): void {
  if (remembered.bytes > MAX_REMEMBERED_BYTES) {
    remembered.parts.clear();
    remembered.bytes = 0;
  }
  remembered.parts.set(key, part);
  remembered.bytes += key.length;
}

/** Undefined if the fields do not come as `writeOwnPart` writes them. */
export function readOwnPart(reader: FieldReader): OwnPart | undefined {
  const own = readOwnFields(reader);
  return reader.isDone ? own : undefined;
}

function readOwnFields(reader: FieldReader): OwnPart | undefined {
  const id = reader.text(TASK.id);
  const inner = reader.message(TASK.meta);
  const meta = {
    version: inner.integer(META.version),
    createdAt: decodeTime(inner.integer(META.createdAt), 'Meta.created_at'),
    updatedAt: decodeTime(inner.integer(META.updatedAt), 'Meta.updated_at'),
  };
  const name = reader.text(TASK.name);
  const slot = reader.integer(TASK.slot);
  const nodeId = reader.text(TASK.nodeId);
  const desiredState = readState(reader, TASK.desiredState);
  if (id === '' || !inner.isDone || desiredState === undefined || !reader.has(TASK.status)) {
    return undefined;
  }
  const status = readStatus(reader.message(TASK.status));
  const networks = repeated(reader, TASK.networks, readAttachment);
  return { id, meta, name, slot, nodeId, desiredState, status, networks };
}

function readState(reader: FieldReader, field: number): TaskState | undefined {
  return TASK_STATES[reader.integer(field) / STATE_STEP - 1];
}

function readStatus(reader: FieldReader): TaskStatus {
  const state = readState(reader, STATUS.state);
  const timestamp = decodeTime(reader.integer(STATUS.timestamp), 'TaskStatus.timestamp');
  const message = reader.text(STATUS.message);
  const error = reader.text(STATUS.error);
  const inner = reader.has(STATUS.container) ? reader.message(STATUS.container) : undefined;
  const container = inner && {
    containerId: inner.text(CONTAINER.id),
    pid: inner.integer(CONTAINER.pid),
    exitCode: inner.integer(CONTAINER.exitCode),
  };
  const isHealthy = reader.integer(STATUS.unhealthy) === 0;
  if (state === undefined || !isHealthy || !reader.isDone || inner?.isDone === false) {
    return anyStatus.decode(reader.bytes);
  }
  return container === undefined
    ? { state, timestamp, message, error, ports: NONE }
    : { state, timestamp, message, error, ports: NONE, container };
}

function readAttachment(outer: FieldReader, field: number): NetworkAttachment {
  const reader = outer.message(field);
  const networkId = reader.text(ATTACHMENT.networkId);
  const addresses = repeated(reader, ATTACHMENT.addresses, readText);
  const aliases = repeated(reader, ATTACHMENT.aliases, readText);
  return reader.isDone && networkId !== ''
    ? { networkId, addresses, aliases }
    : anyAttachment.decode(reader.bytes);
}

function readText(reader: FieldReader, field: number): string {
  return reader.text(field);
}

function repeated<T>(
  reader: FieldReader,
  field: number,
  read: (reader: FieldReader, field: number) => T,
): readonly T[] {
  if (!reader.has(field)) {
    return NONE;
  }
  const values = [read(reader, field)];
  while (reader.has(field)) {
    values.push(read(reader, field));
  }
  return values;
}

/** The message `Task`. */
export const taskBytes: BytesCodec<Task> = {
  encode: (task) => written((writer) => writeFields(writer, task)),
  decode: (bytes) => readTask(new FieldReader(bytes)),
};

/** The message `ListTasksResponse`. */
export const taskList: BytesCodec<readonly Task[]> = {
  encode: (tasks) =>
    written((writer) => {
      for (const task of tasks) {
        writeTask(writer, LIST.tasks, task);
      }
    }),
  decode(bytes) {
    const reader = new FieldReader(bytes);
    const tasks = repeated(reader, LIST.tasks, () => reader.message(LIST.tasks));
    return reader.isDone ? tasks.map(readTask) : listMessage.decode(bytes).tasks.map(decodeTask);
  },
};
