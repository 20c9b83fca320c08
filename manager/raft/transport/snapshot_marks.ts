// Tells a whole snapshot from one that was cut off. The end of the stream does not show that, because grpc-js ends the
// request of a call before it cancels the call. So an empty chunk stands before the data, and another one after it.
// Releases before 1.1.0 send no such marks, and ignore them.
import { SkeinError } from '../../../shared/errors.ts';
import type { RaftSnapshotPart, RaftTransportService } from '../../../shared/protocol/raft.ts';

type Parts = AsyncIterable<RaftSnapshotPart>;

const MARK: RaftSnapshotPart = { kind: 'chunk', data: new Uint8Array() };

/** @param parts none of its chunks is empty. @param onFailure runs before the error of `parts` is thrown */
export async function* marked(parts: Parts, onFailure: () => void): Parts {
  try {
    for await (const part of parts) {
      yield part;
      if (part.kind === 'opening') {
        yield MARK;
      }
    }
  } catch (error) {
    onFailure();
    throw error;
  }
  yield MARK;
}

/** The same service. Reading a snapshot that was cut off throws `snapshot-incomplete`. */
export function checkingMarks(service: RaftTransportService): RaftTransportService {
  return {
    messages: (batches, context) => service.messages(batches, context),
    snapshot: (parts, context) => service.snapshot(unmarked(parts), context),
  };
}

async function* unmarked(parts: Parts): Parts {
  let marks = 0;
  let hasChunk = false;
  for await (const part of parts) {
    hasChunk ||= part.kind === 'chunk';
    if (part.kind === 'chunk' && part.data.length === 0) {
      marks += 1;
    } else {
      yield part;
    }
  }
  if (marks === 1 || !hasChunk) {
    throw new SkeinError('unavailable', 'snapshot-incomplete', 'the leader gave up sending its snapshot');
  }
}
