// The thread that unpacks layers, started by `UnpackThread`. Its file calls are synchronous. Several layers take turns, chunk by
// chunk, while the thread pool decompresses the next chunks.
import { parentPort } from 'node:worker_threads';
import { unpackBlob } from './layers/unpack.ts';
import { type UnpackAnswer, type UnpackRequest, writeError } from './layers/unpack_messages.ts';

const jobs = new Map<number, AbortController>();

function answer(message: UnpackAnswer): void {
  jobs.delete(message.job);
  parentPort?.postMessage(message);
}

parentPort?.on('message', (request: UnpackRequest) => {
  const { job } = request;
  if (request.blob === undefined) {
    jobs.get(job)?.abort();
    return;
  }
  const abort = new AbortController();
  jobs.set(job, abort);
  unpackBlob(request.blob, request.root, abort.signal, request.blobDigest).then(
    (unpacked) => answer({ job, unpacked }),
    (error: unknown) => answer({ job, error: writeError(error) }),
  );
});
