// Codec of the message `TaskSlice`, a piece of a streamed list of tasks. Whole tasks go through `task_bytes.ts`.
import { type ListedTask, listedAlone, NO_FAMILY } from '../../protocol/task_stream.ts';
import { required } from '../fields.ts';
import { framed, unframed } from '../framing.ts';
import { MESSAGES } from '../generated/descriptor.ts';
import { messages } from '../messages.ts';
import type { BytesCodec } from '../schema.ts';
import { decodeOwnPart, encodeOwnPart } from '../objects/task.ts';
import { taskBytes } from '../objects/task_bytes.ts';

const SLICE = MESSAGES.TaskSlice.fields;
const LISTED = MESSAGES.ListedTask.fields;

const listedMessage = messages.message('ListedTask');

export const taskSlice: BytesCodec<readonly ListedTask[]> = {
  encode(slice) {
    // A caller that asks for no families reads only this form.
    if (slice.every(isAlone)) {
      const tasks = slice.map(({ task }) => taskBytes.encode(task));
      return framed(SLICE.tasks, tasks);
    }
    return framed(SLICE.listed, slice.map(encodeListed));
  },
  decode(bytes) {
    const alone = unframed('TaskSlice', SLICE.tasks, bytes);
    const listed = unframed('TaskSlice', SLICE.listed, alone.rest);
    return [
      ...alone.messages.map((task) => listedAlone(taskBytes.decode(task))),
      ...listed.messages.map(decodeListed),
    ];
  },
};

function isAlone(listed: ListedTask): listed is ListedTask & { kind: 'whole' } {
  return listed.kind === 'whole' && listed.family === NO_FAMILY;
}

function encodeListed({ kind, family, task }: ListedTask): Buffer {
  return kind === 'whole'
    ? Buffer.concat([listedMessage.encodeSome({ family }), framed(LISTED.whole, [taskBytes.encode(task)])])
    : listedMessage.encodeSome({ family, sibling: encodeOwnPart(task) });
}

function decodeListed(bytes: Buffer): ListedTask {
  const found = unframed('ListedTask', LISTED.whole, bytes);
  const whole = found.messages.at(-1);
  const { family, sibling } = listedMessage.decode(found.rest);
  return whole === undefined
    ? { kind: 'sibling', family, task: decodeOwnPart(required(sibling, 'ListedTask.sibling')) }
    : { kind: 'whole', family, task: taskBytes.decode(whole) };
}
