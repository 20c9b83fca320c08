// Codec of the message `TaskSlice`, a piece of a streamed list of tasks. It is framed by hand, for `task_bytes.ts`.
import { type ListedTask, listedAlone, NO_FAMILY } from '../protocol/task_stream.ts';
import { FieldReader } from './field_reader.ts';
import { type FieldWriter, written } from './field_writer.ts';
import { required } from './fields.ts';
import { messages } from './messages.ts';
import type { BytesCodec } from './schema.ts';
import { decodeOwnPart, decodeTask } from './task.ts';
import { readOwnPart, readTask, taskList, writeOwnPart, writeTask } from './task_bytes.ts';

// Field numbers of control.proto.
const SLICE = { tasks: 1, listed: 2 };
const LISTED = { family: 1, whole: 2, sibling: 3 };

const sliceMessage = messages.message('TaskSlice');

export const taskSlice: BytesCodec<readonly ListedTask[]> = {
  encode(slice) {
    // Earlier releases ask for no families, and read only this form.
    if (slice.every(isAlone)) {
      return taskList.encode(slice.map(({ task }) => task));
    }
    return written((writer) => {
      for (const listed of slice) {
        writeListed(writer, listed);
      }
    });
  },
  decode: (bytes) => readSlice(new FieldReader(bytes)) ?? decodeBySchema(bytes),
};

function isAlone(listed: ListedTask): listed is ListedTask & { kind: 'whole' } {
  return listed.kind === 'whole' && listed.family === NO_FAMILY;
}

function writeListed(writer: FieldWriter, { kind, family, task }: ListedTask): void {
  const start = writer.open(SLICE.listed);
  writer.integer(LISTED.family, family);
  if (kind === 'whole') {
    writeTask(writer, LISTED.whole, task);
  } else {
    writeOwnPart(writer, LISTED.sibling, task);
  }
  writer.close(start);
}

/** Undefined if the fields do not come as this file writes them. */
function readSlice(reader: FieldReader): ListedTask[] | undefined {
  const slice: ListedTask[] = [];
  while (reader.has(SLICE.tasks)) {
    slice.push(listedAlone(readTask(reader.message(SLICE.tasks))));
  }
  while (reader.has(SLICE.listed)) {
    const inner = reader.message(SLICE.listed);
    const listed = readListed(inner);
    if (listed === undefined || !inner.isDone) {
      return undefined;
    }
    slice.push(listed);
  }
  return reader.isDone ? slice : undefined;
}

function readListed(reader: FieldReader): ListedTask | undefined {
  const family = reader.integer(LISTED.family);
  if (reader.has(LISTED.whole)) {
    return { kind: 'whole', family, task: readTask(reader.message(LISTED.whole)) };
  }
  const task = readOwnPart(reader.message(LISTED.sibling));
  return task && { kind: 'sibling', family, task };
}

function decodeBySchema(bytes: Uint8Array): ListedTask[] {
  const { tasks, listed } = sliceMessage.decode(bytes);
  return [
    ...tasks.map((task) => listedAlone(decodeTask(task))),
    ...listed.map(
      ({ family, whole, sibling }): ListedTask =>
        whole
          ? { kind: 'whole', family, task: decodeTask(whole) }
          : { kind: 'sibling', family, task: decodeOwnPart(required(sibling, 'ListedTask.sibling')) },
    ),
  ];
}
