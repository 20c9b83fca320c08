// Unpacks the blob of a layer into a directory.
import { createHash } from 'node:crypto';
import { closeSync, openSync, readSync } from 'node:fs';
import { errorMessage } from '../../../shared/errors.ts';
import { TarError } from '../../../shared/formats/tar/entry.ts';
import { TarReader } from '../../../shared/formats/tar/reader.ts';
import { decompressed, fileCompression } from './compression.ts';
import { damaged } from '../errors.ts';
import { LayerFiles } from './layer_files.ts';

/** Bytes read at a time. */
const READ_BYTES = 1024 * 1024;

export interface UnpackedBlob {
  /** Digest of the uncompressed tar. */
  readonly diffId: string;
  /** Names of extended attributes that the file system does not support. */
  readonly refusedAttributes: readonly string[];
}

/**
 * Unpacks a blob, compressed or not, into an empty directory.
 * @param blobDigest if the caller has just computed it. An uncompressed blob is then not hashed again.
 */
export type UnpackBlob = (
  blob: string,
  root: string,
  signal: AbortSignal,
  blobDigest?: string,
) => Promise<UnpackedBlob>;

export const unpackBlob: UnpackBlob = async (blob, root, signal, blobDigest) => {
  if (blobDigest !== undefined && (await fileCompression(blob)) === undefined) {
    return { diffId: blobDigest, refusedAttributes: await unpackLayer(chunksOf(blob), root, signal) };
  }
  const hash = createHash('sha256');
  async function* hashed(): AsyncGenerator<Buffer> {
    for await (const chunk of decompressed(chunksOf(blob), 'the layer')) {
      hash.update(chunk);
      yield chunk;
    }
  }
  const refusedAttributes = await unpackLayer(hashed(), root, signal);
  return { diffId: `sha256:${hash.digest('hex')}`, refusedAttributes };
};

/** All chunks share one buffer, because allocating a new one costs as much as reading a chunk. */
async function* chunksOf(path: string): AsyncGenerator<Buffer> {
  const descriptor = openSync(path, 'r');
  try {
    const memory = Buffer.allocUnsafeSlow(READ_BYTES);
    for (let length = 1; length > 0;) {
      length = readSync(descriptor, memory, 0, READ_BYTES, null);
      yield memory.subarray(0, length);
    }
  } finally {
    closeSync(descriptor);
  }
}

/**
 * Unpacks an uncompressed tar stream into an empty directory.
 * @returns names of extended attributes that the file system does not support
 * @throws SkeinError `unsafe-entry` for a name that leads out of the directory, `image-damaged` for a malformed tar
 */
export async function unpackLayer(
  tar: AsyncIterable<Buffer>,
  root: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const files = new LayerFiles(root);
  const reader = new TarReader(files);
  try {
    for await (const chunk of tar) {
      signal.throwIfAborted();
      reader.write(chunk);
    }
    reader.finish();
    files.finish();
    return [...files.refusedAttributes];
  } catch (error) {
    throw error instanceof TarError ? damaged('the layer', errorMessage(error), error) : error;
  } finally {
    files.abandon();
  }
}
