// Decompresses layers and archives. Their first bytes show the format. Names and media types are ignored.
import { open } from 'node:fs/promises';
import { createGunzip } from 'node:zlib';
import { errorMessage, SkeinError } from '../../../shared/errors.ts';
import { decompress, type Format } from '../../kernel/decompressor.ts';
import { damaged } from '../errors.ts';

/** Output of one call. With zlib's default of 16 KiB, the thread pool would cost more. */
const OUTPUT_BYTES = 256 * 1024;
const HEAD_BYTES = 6;

export type Compression = Format | 'gzip';

/** The first bytes in hexadecimal. zstd may begin with a skippable frame, whose first byte varies (RFC 8878). */
const SIGNATURES: readonly (readonly [RegExp, Compression])[] = [
  [/^1f8b/, 'gzip'],
  [/^fd377a585a00/, 'xz'],
  [/^425a683[1-9]/, 'bzip2'],
  [/^28b52ffd/, 'zstd'],
  [/^5.2a4d18/, 'zstd'],
];

/**
 * Returns the uncompressed bytes.
 * @param source may reuse the memory of a chunk for the next one
 * @throws SkeinError `image-damaged` for a broken stream, `library-missing`
 */
export async function* decompressed(source: AsyncIterable<Buffer>, what: string): AsyncGenerator<Buffer> {
  const chunks = source[Symbol.asyncIterator]();
  const head = await firstBytes(chunks, HEAD_BYTES);
  const whole = rest(head, chunks);
  const format = compressionOf(head);
  if (format === undefined) {
    yield* whole;
    return;
  }
  // An error of the source does not mean that the stream is damaged.
  const failure: { cause?: unknown } = {};
  const watched = remember(whole, failure);
  try {
    yield* format === 'gzip' ? gunzip(watched) : decompress(format, watched);
  } catch (error) {
    if ('cause' in failure) {
      throw failure.cause;
    }
    throw error instanceof SkeinError ? error : damaged(what, `${format}: ${errorMessage(error)}`, error);
  }
}

/** Undefined if the bytes are not compressed. */
function compressionOf(head: Buffer): Compression | undefined {
  const start = head.toString('hex', 0, HEAD_BYTES);
  return SIGNATURES.find(([signature]) => signature.test(start))?.[1];
}

/** The compression of a file. Undefined if it is not compressed. */
export async function fileCompression(path: string): Promise<Compression | undefined> {
  const file = await open(path, 'r');
  try {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(HEAD_BYTES), 0, HEAD_BYTES, 0);
    return compressionOf(buffer.subarray(0, bytesRead));
  } finally {
    await file.close();
  }
}

async function firstBytes(chunks: AsyncIterator<Buffer>, wanted: number): Promise<Buffer> {
  let head: Buffer = Buffer.alloc(0);
  while (head.length < wanted) {
    const { value, done } = await chunks.next();
    if (done === true) {
      break;
    }
    head = head.length === 0 ? value : Buffer.concat([head, value]);
  }
  return head;
}

async function* rest(head: Buffer, chunks: AsyncIterator<Buffer>): AsyncGenerator<Buffer> {
  try {
    yield head;
    for (let next = await chunks.next(); next.done !== true; next = await chunks.next()) {
      yield next.value;
    }
  } finally {
    await chunks.return?.();
  }
}

async function* remember(
  source: AsyncIterable<Buffer>,
  failure: { cause?: unknown },
): AsyncGenerator<Buffer> {
  try {
    yield* source;
  } catch (error) {
    failure.cause = error;
    throw error;
  }
}

async function* gunzip(source: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const unzipped = createGunzip({ chunkSize: OUTPUT_BYTES });
  const feed = async (): Promise<void> => {
    for await (const chunk of source) {
      await new Promise<void>((resolve, reject) => {
        unzipped.write(chunk, (error) => (error ? reject(error) : resolve()));
      });
    }
    unzipped.end();
  };
  feed().catch((error: Error) => unzipped.destroy(error));
  yield* unzipped;
}
