// A helper process that reads or writes the files of one container for skeind. It blocks on disks and servers, enters the
// container's mounts, and holds all memory that the work needs. skeind can kill it at any time.
import { readFileSync, writeSync } from 'node:fs';
import { growPipe } from '../kernel/files.ts';
import { dieWithParent } from '../kernel/parent_death.ts';
import { createFilesAs } from '../kernel/user_namespace.ts';
import { writeError } from '../image/unpack_messages.ts';
import { ANSWER_FD, type FileAnswer, type FileRequest, REQUEST_FD } from './file_request.ts';
import { perform } from './file_tasks.ts';
import { openPlace } from './open_place.ts';

/** The kernel's limit for a pipe, unless somebody changed it. */
const PIPE_BYTES = 1024 * 1024;

function answer(message: FileAnswer): void {
  writeSync(ANSWER_FD, `${JSON.stringify(message)}\n`);
}

async function serve(request: FileRequest): Promise<void> {
  dieWithParent(request.parent);
  const place = await openPlace(request.place, request.container);
  try {
    if (place.idMap !== undefined) {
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
const text = readFileSync(REQUEST_FD, 'utf8');
if (text === '') {
  // This process was started ahead, and skeind has ended.
  process.exit(0);
}
const request: FileRequest = JSON.parse(text);
try {
  await serve(request);
  answer({ kind: 'done' });
} catch (error) {
  answer({ kind: 'failed', error: writeError(error) });
}
