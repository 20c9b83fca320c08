// The bytes of the message `Task`. A task's own fields come first. The shared part follows, and is encoded and decoded once
// for all siblings, which then share one spec in memory. Every release reads this order of fields.
import { memoOfFew, memoOfText, memoWhileHeld } from '../../memo.ts';
import type { Task } from '../../model/task.ts';
import { isPlain, joinParts, type OwnPart, oncePerSiblings } from '../../model/task_parts.ts';
import { framed, partitioned, unframed } from '../framing.ts';
import { MESSAGES } from '../generated/descriptor.ts';
import { keptBytes } from '../kept_bytes.ts';
import { messages } from '../messages.ts';
import type { BytesCodec } from '../schema.ts';
import {
  decodeOwnPart,
  decodeSharedPart,
  decodeTask,
  encodeOwnPart,
  encodeTask,
  isPlainOnWire,
} from './task.ts';

const WITHOUT_OWN_PART: Record<keyof OwnPart, undefined> = {
  id: undefined,
  meta: undefined,
  name: undefined,
  slot: undefined,
  nodeId: undefined,
  desiredState: undefined,
  status: undefined,
  networks: undefined,
};
const OWN_FIELDS: ReadonlySet<number> = new Set(
  Object.entries(MESSAGES.Task.fields).flatMap(([name, { id }]) => (name in WITHOUT_OWN_PART ? [id] : [])),
);
const LIST = MESSAGES.ListTasksResponse.fields;

/** Clients that follow a service ask for the same tasks many times a second. These limits fit some hundred tasks. */
const LISTED = { tasks: 2_000, bytes: 256 * 1024 } as const;

const taskMessage = messages.message('Task');

const sharedBytes = oncePerSiblings((task) =>
  keptBytes(taskMessage.encodeSome({ ...encodeTask(task), ...WITHOUT_OWN_PART })),
);

/** Undefined if the task is not plain. Each deploy brings new specs, so a spec is forgotten with its last task. */
const sharedPart = memoWhileHeld(
  (bytes) => {
    const wire = taskMessage.decode(Buffer.from(bytes, 'latin1'));
    return isPlainOnWire(wire) ? decodeSharedPart(wire) : undefined;
  },
  ({ spec }) => spec,
);

function ownBytes(task: Task): Buffer {
  return taskMessage.encodeSome(encodeOwnPart(task));
}

function encoder(own: (task: Task) => Uint8Array): (task: Task) => Buffer {
  return (task) =>
    isPlain(task) ? Buffer.concat([own(task), sharedBytes(task)]) : taskMessage.encode(encodeTask(task));
}

export const taskBytes: BytesCodec<Task> = {
  encode: encoder(ownBytes),
  decode(bytes) {
    const { chosen, rest } = partitioned('Task', bytes, (id) => OWN_FIELDS.has(id));
    const own = decodeOwnPart(taskMessage.decode(chosen));
    const shared = sharedPart(rest.toString('latin1'));
    return shared === undefined ? decodeTask(taskMessage.decode(bytes)) : joinParts(shared, own);
  },
};

const encodeListed = encoder(memoOfFew(LISTED.tasks, (task: Task) => keptBytes(ownBytes(task))));
const decodeListed = memoOfText(LISTED.bytes, (bytes) => taskBytes.decode(Buffer.from(bytes, 'latin1')));

/** The message `ListTasksResponse`. */
export const taskList: BytesCodec<readonly Task[]> = {
  encode: (tasks) => framed(LIST.tasks, tasks.map(encodeListed)),
  decode: (bytes) =>
    unframed('ListTasksResponse', LIST.tasks, bytes).messages.map((task) =>
      decodeListed(task.toString('latin1')),
    ),
};
