// Reads a log file, plain or compressed, in chunks that end with a line. Knows nothing of what the lines say.
import type { FileHandle } from 'node:fs/promises';
import { pipeline, Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';

/** Each chunk costs a trip through the thread pool, and each open file holds one or two. */
const READ_BYTES = 128 * 1024;
const UNPACKED_BYTES = 256 * 1024;
/** conmon writes pieces of 8 KiB. A longer line is damage, and is skipped. */
const LONGEST_LINE_BYTES = 1024 * 1024;
const LINE_FEED = 0x0a;

export interface OpenLog {
  readonly handle: FileHandle;
  /** The range to read, in bytes. A line that it cuts is left out. */
  readonly from: number;
  readonly to: number;
  readonly isCompressed: boolean;
}

/**
 * Leaves the file open.
 * @param onDamage called if a compressed file is cut or wrong. The chunks end there.
 */
export async function* logChunks(
  file: OpenLog,
  onDamage: () => void,
): AsyncGenerator<Buffer, void, undefined> {
  try {
    yield* wholeLines(file.isCompressed ? unpacked(file) : bytesOf(file), file.from > 0);
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && String(error.code).startsWith('Z_'))) {
      throw error;
    }
    onDamage();
  }
}

async function* bytesOf({ handle, from, to }: OpenLog): AsyncGenerator<Buffer, void, undefined> {
  for (let position = from; position < to;) {
    const buffer = Buffer.allocUnsafe(Math.min(READ_BYTES, to - position));
    const { bytesRead } = await handle.read(buffer, 0, buffer.length, position);
    if (bytesRead === 0) {
      return;
    }
    position += bytesRead;
    yield buffer.subarray(0, bytesRead);
  }
}

function unpacked(file: OpenLog): AsyncIterable<Buffer> {
  const packed = Readable.from(bytesOf(file), { objectMode: false });
  // The reader gets each error from the last stream.
  return pipeline(packed, createGunzip({ chunkSize: UNPACKED_BYTES }), () => undefined);
}

async function* wholeLines(
  chunks: AsyncIterable<Buffer>,
  beginsWithinLine: boolean,
): AsyncGenerator<Buffer, void, undefined> {
  /** The beginning of a line. Undefined while a line is skipped. */
  let begun: Buffer | undefined = beginsWithinLine ? undefined : Buffer.alloc(0);
  for await (const chunk of chunks) {
    const afterFirst = chunk.indexOf(LINE_FEED) + 1;
    if (afterFirst === 0) {
      begun = begun && begun.length < LONGEST_LINE_BYTES ? Buffer.concat([begun, chunk]) : undefined;
      continue;
    }
    const afterLast = chunk.lastIndexOf(LINE_FEED) + 1;
    if (begun !== undefined) {
      yield Buffer.concat([begun, chunk.subarray(0, afterFirst)]);
    }
    if (afterLast > afterFirst) {
      yield chunk.subarray(afterFirst, afterLast);
    }
    begun = chunk.subarray(afterLast);
  }
}
