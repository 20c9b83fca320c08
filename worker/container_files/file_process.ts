// A helper process that reads or writes the files of one container for skeind. It blocks on disks and servers, enters the
// container's mounts, and holds all memory that the work needs. skeind can kill it at any time.
import { readSync, writeSync } from 'node:fs';
import { growPipe } from '../../shared/system_calls/files.ts';
import { dieWithParent } from '../kernel/process/parent_death.ts';
import { createFilesAs } from '../kernel/process/user_namespace.ts';
import { writeError } from '../image/layers/unpack_messages.ts';
import { ANSWER_FD, type FileAnswer, type FileRequest, leavesNoTrace, REQUEST_FD } from './file_request.ts';
import { perform } from './file_tasks.ts';
import { openPlace } from './open_place.ts';

/** The kernel's limit for a pipe, unless somebody changed it. */
const PIPE_BYTES = 1024 * 1024;
const READ_BYTES = 16 * 1024;
const NEWLINE = 0x0a;

function answer(message: FileAnswer): void {
  writeSync(ANSWER_FD, `${JSON.stringify(message)}\n`);
}

/** Undefined when skeind has ended. It sends a line only after the answers to the one before. */
function nextRequest(): FileRequest | undefined {
  const parts: Buffer[] = [];
  while (parts.at(-1)?.at(-1) !== NEWLINE) {
    const memory = Buffer.allocUnsafe(READ_BYTES);
    const length = readSync(REQUEST_FD, memory);
    if (length === 0) {
      return undefined;
    }
    parts.push(memory.subarray(0, length));
  }
  return JSON.parse(Buffer.concat(parts).toString());
}

async function serve(request: FileRequest): Promise<void> {
  dieWithParent(request.parent);
  const place = await openPlace(request.place, request.container);
  try {
    if (place.idMap !== undefined && !leavesNoTrace(request)) {
      createFilesAs(place.idMap);
      dieWithParent(request.parent);
    }
    perform(request, place, answer);
  } finally {
    // Before the last answer, because the container may start after that.
    place.close();
  }
}

for (const stream of [0, 1]) {
  growPipe(stream, PIPE_BYTES);
}
for (
  let request = nextRequest();
  request !== undefined;
  request = leavesNoTrace(request) ? nextRequest() : undefined
) {
  try {
    await serve(request);
    answer({ kind: 'done' });
  } catch (error) {
    answer({ kind: 'failed', error: writeError(error) });
  }
}
