// Compresses with zstd, at a level that is faster than networks. Each call runs on a thread of Node's pool.
import { call, load } from './decompressor.ts';

const LEVEL = 1;

/** Makes a frame of each chunk. Together they are one zstd stream. @throws SkeinError `library-missing` */
export async function* compressZstd(
  source: AsyncIterable<Buffer> | Iterable<Buffer>,
): AsyncGenerator<Buffer> {
  const library = load('zstd');
  const bound = library.func('size_t ZSTD_compressBound(size_t size)');
  const isError = library.func('unsigned int ZSTD_isError(size_t code)');
  const compress = library.func(
    'size_t ZSTD_compress(uint8_t *to, size_t room, const uint8_t *from, size_t size, int level)',
  ).async;
  for await (const chunk of source) {
    const frame = Buffer.allocUnsafeSlow(Number(bound(chunk.length)));
    const length = await call(compress, frame, frame.length, chunk, chunk.length, LEVEL);
    if (isError(length) !== 0) {
      throw new Error(`zstd cannot compress ${chunk.length} bytes`);
    }
    yield frame.subarray(0, Number(length));
  }
}
