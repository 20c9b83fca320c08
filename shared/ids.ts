// Object ids: 25 characters of base36 from 128 random bits, like Swarm's, so every client accepts them.
import { hash } from 'node:crypto';
import type { Id } from './model/meta.ts';
import type { Random } from './random.ts';

const ID_LENGTH = 25;
const ID_BYTES = 16;
/** A JavaScript number holds this many bytes exactly. */
const RAFT_ID_BYTES = 6;

export function newId(random: Random): Id {
  const value = BigInt(`0x${Buffer.from(random.bytes(ID_BYTES)).toString('hex')}`);
  return value.toString(36).padStart(ID_LENGTH, '0');
}

/** A member's number in raft. It is random, so that no number is used twice, even after removed members are forgotten. */
export function newRaftId(random: Random): number {
  return Math.max(
    1,
    random.bytes(RAFT_ID_BYTES).reduce((value, byte) => value * 256 + byte, 0),
  );
}

/** The container id of a task for clients: 64 hexadecimal digits, as in Docker. It is computed, never stored. */
export function taskContainerId(taskId: Id): string {
  return hash('sha256', taskId);
}

/** @param id by which the runtime knows a container: a task's, or that of a plain container */
export function shownContainerId(id: string): string {
  return isId(id) ? taskContainerId(id) : id;
}

export function isId(text: string): boolean {
  return /^[0-9a-z]{25}$/.test(text);
}

/** True for what the runtime and the images know a plain container by. They know a task's container by the task's id. */
export function isContainerId(text: string): boolean {
  return /^[0-9a-f]{64}$/.test(text);
}
