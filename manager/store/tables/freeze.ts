// All readers share the objects of the store, so each object is frozen with all its parts when it is written.
import type { Meta } from '../../../shared/model/meta.ts';
import { isPlain, isUsualStatus, joinParts, oncePerSiblings } from '../../../shared/model/task_parts.ts';
import type { ContainerTask, TaskStatus } from '../../../shared/model/task.ts';
import type { Mutable } from '../../../shared/wire/fields.ts';
import type { TableName, Tables } from '../api.ts';

/** Byte arrays cannot be frozen, and nobody may write to them. */
function isSettled(value: unknown): boolean {
  return typeof value !== 'object' || value === null || Object.isFrozen(value) || ArrayBuffer.isView(value);
}

/**
 * Freezes a plain value with all its parts, and returns it. Skips parts that are frozen already, so a changed copy
 * costs only its new parts.
 */
function deepFreeze<V>(value: V): V {
  if (isSettled(value)) {
    return value;
  }
  // Plain objects and arrays have only their own keys. Making a list of them would cost as much as the freezing.
  for (const key in value) {
    deepFreeze(value[key]);
  }
  return Object.freeze(value);
}

/**
 * As `deepFreeze`, but copies the new parts. V8 gives each frozen result of a spread a hidden class of its own. That costs
 * memory, and every read of a field is many times slower. Results of `Object.assign` share their class.
 */
function frozenCopy<V>(value: V): V {
  if (isSettled(value)) {
    return value;
  }
  if (Array.isArray(value)) {
    return Object.freeze(value.map(frozenCopy)) as V;
  }
  // A user may name a label `__proto__`, which an assignment would drop.
  if (Object.getPrototypeOf(value) !== Object.prototype || Object.hasOwn(value as object, '__proto__')) {
    return deepFreeze(value);
  }
  const copy: V = Object.assign({}, value);
  for (const key in copy) {
    copy[key] = frozenCopy(copy[key]);
  }
  return Object.freeze(copy);
}

/** Most tasks have no ports, and many no networks. They share one empty list, which saves the garbage collector work. */
const NONE: readonly never[] = Object.freeze([]);

/** A literal holds its fields in one piece of memory. A result of `Object.assign` needs two. */
function frozenStatus(status: TaskStatus): TaskStatus {
  if (Object.isFrozen(status) || !isUsualStatus(status)) {
    return frozenCopy(status);
  }
  const { state, timestamp, message, error, container } = status;
  return Object.freeze(
    container === undefined
      ? { state, timestamp, message, error, ports: NONE }
      : { state, timestamp, message, error, ports: NONE, container: frozenCopy(container) },
  );
}

const freezeSharedPart = oncePerSiblings(deepFreeze);

/** Returns the object with other metadata, frozen with all its parts. */
export function withMeta<V extends Tables[TableName]>(object: V, meta: Meta): V {
  if (!('work' in object)) {
    return frozenCopy({ ...object, meta });
  }
  if (!isPlain(object)) {
    // Siblings must go on sharing their parts.
    return deepFreeze(Object.assign({}, object, { meta, status: frozenCopy(object.status) }));
  }
  const task: Mutable<ContainerTask> = joinParts(
    object,
    object,
    Object.freeze(meta),
    frozenStatus(object.status),
  );
  task.networks = task.networks.length === 0 ? NONE : frozenCopy(task.networks);
  freezeSharedPart(task);
  return Object.freeze(task) as V;
}

export function withVersion<V extends Tables[TableName]>(object: V, version: number): V {
  return withMeta(object, { version, createdAt: object.meta.createdAt, updatedAt: object.meta.updatedAt });
}
