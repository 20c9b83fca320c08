// Decompresses xz, bzip2 and zstd with the system's libraries. dpkg needs the same ones, so every Debian has them.
// Each call runs on a thread of Node's pool.
import koffi, { type LibraryHandle } from 'koffi';
import { SkeinError } from '../../shared/errors.ts';

export type Format = 'xz' | 'bzip2' | 'zstd';

/** Output of one call. Large enough that the thread pool costs little. */
const OUTPUT_BYTES = 256 * 1024;
/** xz keeps its dictionary in memory, which has 64 MiB at the highest preset. A stream that needs more is hostile. */
const XZ_MEMORY_BYTES = 512 * 1024 * 1024;
const LZMA_CONCATENATED = 0x08;
const LZMA_RUN = 0;
const LZMA_FINISH = 3;
const STREAM_END = { xz: 1, bzip2: 4 } as const;
/** `lzma_code` needs more input. */
const LZMA_BUF_ERROR = 10;

interface Step {
  /** Bytes taken from the input and put into the output. */
  readonly read: number;
  readonly written: number;
  /** The compressed stream ended here. Another one may follow. */
  readonly isEnd: boolean;
}

interface Decoder {
  /** @param isLast no input follows this */
  step(input: Buffer, output: Buffer, isLast: boolean): Promise<Step>;
  close(): void;
}

type Result = (error: unknown, result: number | bigint) => void;
type AsyncCall = (...args: readonly unknown[]) => void;

interface Library {
  readonly names: readonly string[];
  readonly package: string;
}

const LIBRARIES: Readonly<Record<Format, Library>> = {
  xz: { names: ['liblzma.so.5'], package: 'liblzma5' },
  bzip2: { names: ['libbz2.so.1.0', 'libbz2.so.1'], package: 'libbz2-1.0' },
  zstd: { names: ['libzstd.so.1'], package: 'libzstd1' },
};

/**
 * Returns the uncompressed bytes.
 * @param memory for a caller that is done with each chunk before it takes the next. Absent: each chunk has its own.
 * @throws SkeinError `library-missing`, or an Error about the damaged stream
 */
export async function* decompress(
  format: Format,
  source: AsyncIterable<Buffer>,
  memory?: Buffer,
): AsyncGenerator<Buffer> {
  const decoder = openDecoder(format);
  let isComplete = true;
  try {
    for await (const chunk of source) {
      let rest = chunk;
      let isFull = false;
      while (rest.length > 0 || isFull) {
        const output = memory ?? Buffer.allocUnsafeSlow(OUTPUT_BYTES);
        const step = await decoder.step(rest, output, false);
        rest = rest.subarray(step.read);
        isFull = step.written === output.length && !step.isEnd;
        isComplete = step.isEnd;
        if (step.written > 0) {
          yield output.subarray(0, step.written);
        }
      }
    }
    while (!isComplete) {
      const output = Buffer.allocUnsafeSlow(OUTPUT_BYTES);
      const step = await decoder.step(Buffer.alloc(0), output, true);
      if (step.written === 0 && !step.isEnd) {
        throw new Error('it ends too early');
      }
      isComplete = step.isEnd;
      yield output.subarray(0, step.written);
    }
  } finally {
    decoder.close();
  }
}

function openDecoder(format: Format): Decoder {
  const library = load(format);
  switch (format) {
    case 'xz':
      return openXz(library);
    case 'bzip2':
      return openBzip2(library);
    default:
      return openZstd(library);
  }
}

export function load(format: Format): LibraryHandle {
  const { names, package: name } = LIBRARIES[format];
  for (const file of names) {
    try {
      // Node.js exports a zstd of its own. Without `deep`, the library would call parts of that other version.
      return koffi.load(file, { deep: true });
    } catch {
      // The next name may work.
    }
  }
  throw new SkeinError(
    'not-implemented',
    'library-missing',
    `${format} needs the library ${names[0]}: install the package ${name}`,
  );
}

export function call(run: AsyncCall, ...args: readonly unknown[]): Promise<number | bigint> {
  return new Promise((resolve, reject) => {
    const done: Result = (error, result) => {
      if (error === null || error === undefined) {
        resolve(result);
      } else {
        reject(error);
      }
    };
    run(...args, done);
  });
}

/** `lzma_stream` (lzma/base.h) and `bz_stream` (bzlib.h) begin alike on machines of 64 bits. */
class StreamRecord {
  readonly bytes = Buffer.alloc(136);

  set(input: Buffer, output: Buffer, counter: 'u64' | 'u32'): void {
    this.bytes.writeBigUInt64LE(input.length === 0 ? 0n : koffi.address(input), 0);
    this.bytes.writeBigUInt64LE(koffi.address(output), 24);
    if (counter === 'u64') {
      this.bytes.writeBigUInt64LE(BigInt(input.length), 8);
      this.bytes.writeBigUInt64LE(BigInt(output.length), 32);
    } else {
      this.bytes.writeUInt32LE(input.length, 8);
      this.bytes.writeUInt32LE(output.length, 32);
    }
  }

  /** Both counters count down; neither exceeds 32 bits. */
  progress(input: Buffer, output: Buffer): { readonly read: number; readonly written: number } {
    return {
      read: input.length - this.bytes.readUInt32LE(8),
      written: output.length - this.bytes.readUInt32LE(32),
    };
  }
}

function openXz(library: LibraryHandle): Decoder {
  const open = library.func('int lzma_stream_decoder(uint8_t *stream, uint64_t memory, uint32_t flags)');
  const code: AsyncCall = library.func('int lzma_code(uint8_t *stream, int action)').async;
  const end = library.func('void lzma_end(uint8_t *stream)');
  const stream = new StreamRecord();
  expect(open(stream.bytes, XZ_MEMORY_BYTES, LZMA_CONCATENATED) === 0, 'no memory for xz');
  return {
    async step(input, output, isLast) {
      stream.set(input, output, 'u64');
      const result = Number(await call(code, stream.bytes, isLast ? LZMA_FINISH : LZMA_RUN));
      expect(result !== 6, `it needs more than ${XZ_MEMORY_BYTES} bytes of memory`);
      expect([0, STREAM_END.xz, LZMA_BUF_ERROR].includes(result), `xz refuses it (error ${result})`);
      return { ...stream.progress(input, output), isEnd: result === STREAM_END.xz };
    },
    close: () => end(stream.bytes),
  };
}

function openBzip2(library: LibraryHandle): Decoder {
  const open = library.func('int BZ2_bzDecompressInit(uint8_t *stream, int verbosity, int small)');
  const code: AsyncCall = library.func('int BZ2_bzDecompress(uint8_t *stream)').async;
  const end = library.func('int BZ2_bzDecompressEnd(uint8_t *stream)');
  const stream = new StreamRecord();
  let isOpen = false;
  const close = (): void => {
    if (isOpen) {
      end(stream.bytes);
    }
    isOpen = false;
  };
  return {
    async step(input, output) {
      if (!isOpen) {
        stream.bytes.fill(0);
        expect(open(stream.bytes, 0, 0) === 0, 'no memory for bzip2');
        isOpen = true;
      }
      stream.set(input, output, 'u32');
      const result = Number(await call(code, stream.bytes));
      expect(result === 0 || result === STREAM_END.bzip2, `bzip2 refuses it (error ${result})`);
      const progress = stream.progress(input, output);
      if (result === STREAM_END.bzip2) {
        // Programs that compress in parallel write several streams.
        close();
      }
      return { ...progress, isEnd: result === STREAM_END.bzip2 };
    },
    close,
  };
}

function openZstd(library: LibraryHandle): Decoder {
  const create = library.func('void *ZSTD_createDStream()');
  const code: AsyncCall = library.func(
    'size_t ZSTD_decompressStream(void *stream, uint64_t *output, uint64_t *input)',
  ).async;
  const isError = library.func('unsigned int ZSTD_isError(size_t code)');
  const nameOf = library.func('const char *ZSTD_getErrorName(size_t code)');
  const free = library.func('size_t ZSTD_freeDStream(void *stream)');
  const stream: unknown = create();
  expect(stream !== null, 'no memory for zstd');
  return {
    async step(input, output) {
      const from = BigUint64Array.of(
        input.length === 0 ? 0n : koffi.address(input),
        BigInt(input.length),
        0n,
      );
      const to = BigUint64Array.of(koffi.address(output), BigInt(output.length), 0n);
      const result = await call(code, stream, to, from);
      expect(isError(result) === 0, `zstd refuses it: ${String(nameOf(result))}`);
      return { read: Number(from[2]), written: Number(to[2]), isEnd: Number(result) === 0 };
    },
    close: () => free(stream),
  };
}

function expect(condition: boolean, message: string): asserts condition {
  if (!condition) {
    throw new Error(message);
  }
}
