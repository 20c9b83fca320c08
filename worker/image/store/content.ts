// Stores blobs by their digest: manifests, configs and layers as they were received. A blob gets its name when its bytes have
// been checked. Half-written ones have another name, and are deleted at the next start.
import { createHash, randomUUID } from 'node:crypto';
import { createReadStream, readFileSync, statSync } from 'node:fs';
import { mkdir, open, readdir, readFile, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { removeEntries } from '../../kernel/files/remove_tree.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { DiskSpace } from '../disk_space.ts';
import { damaged } from '../errors.ts';

/** Manifests and configs are small. A larger one is refused before it is read into memory. */
export const MAX_DOCUMENT_BYTES = 8 * 1024 * 1024;
/** Large enough to keep a fast connection busy. */
const PART_CHUNK_BYTES = 256 * 1024;
/** Large enough that trips through the thread pool cost little. */
export const SHARED_CHUNK_BYTES = 1024 * 1024;

export interface Blob {
  readonly digest: string;
  readonly sizeBytes: number;
}

export class ContentStore {
  private readonly blobs: string;
  private readonly incoming: string;
  private readonly sizes = new Map<string, number>();

  constructor(directory: string) {
    this.blobs = join(directory, 'blobs', 'sha256');
    this.incoming = join(directory, 'incoming');
  }

  /** Creates the directories, and deletes the rest of interrupted writes. */
  async open(): Promise<void> {
    await mkdir(this.blobs, { recursive: true, mode: 0o700 });
    // The folder itself stays, because a full disk would refuse a new one.
    await removeEntries(this.incoming, () => true);
    await mkdir(this.incoming, { recursive: true, mode: 0o700 });
  }

  path(digest: string): string {
    return join(this.blobs, digest.slice('sha256:'.length));
  }

  async has(digest: string): Promise<boolean> {
    return (await this.size(digest)) !== undefined;
  }

  async size(digest: string): Promise<number | undefined> {
    try {
      return (await stat(this.path(digest))).size;
    } catch (error) {
      if (hasErrno(error, 'ENOENT')) {
        return undefined;
      }
      throw error;
    }
  }

  /** Looks at each file only once. Every step of a build asks for the layers of all earlier steps. */
  async knownSize(digest: string): Promise<number | undefined> {
    const size = this.sizes.get(digest) ?? (await this.size(digest));
    if (size !== undefined) {
      this.sizes.set(digest, size);
    }
    return size;
  }

  /** @throws SkeinError `image-damaged` if the blob is missing */
  async mustSize(digest: string): Promise<number> {
    const size = await this.size(digest);
    if (size === undefined) {
      throw damaged(`blob ${digest}`, 'it is missing');
    }
    return size;
  }

  read(digest: string): Readable {
    return createReadStream(this.path(digest));
  }

  /** The bytes from one offset to the other, which is not included. */
  readPart(digest: string, from: number, to: number): AsyncIterable<Buffer> {
    return createReadStream(this.path(digest), { start: from, end: to - 1, highWaterMark: PART_CHUNK_BYTES });
  }

  /** All chunks share one buffer, because collecting them would cost more than reading them. */
  async *chunks(digest: string): AsyncGenerator<Buffer> {
    const file = await open(this.path(digest));
    try {
      const memory = Buffer.allocUnsafeSlow(SHARED_CHUNK_BYTES);
      for (let read = await file.read(memory); read.bytesRead > 0; read = await file.read(memory)) {
        yield memory.subarray(0, read.bytesRead);
      }
    } finally {
      await file.close();
    }
  }

  /** Reads a manifest or config. Checks its digest again, because the disk may have damaged it. */
  async document(digest: string): Promise<Buffer> {
    checkDocumentSize(digest, await this.size(digest));
    return checked(digest, await readFile(this.path(digest)));
  }

  /** The same, while skeind starts. For a thousand configs, the trips through the thread pool would take longest. */
  documentAtStart(digest: string): Buffer {
    const path = this.path(digest);
    checkDocumentSize(digest, statSync(path, { throwIfNoEntry: false })?.size);
    return checked(digest, readFileSync(path));
  }

  async put(bytes: Buffer): Promise<Blob> {
    const digest = digestOf(bytes);
    await this.write([bytes], digest, `blob ${digest}`);
    return { digest, sizeBytes: bytes.length };
  }

  /**
   * Writes a blob and computes its digest.
   * @param expected another digest than this is `image-damaged`, and leaves nothing behind
   */
  async write(
    source: AsyncIterable<Buffer> | Iterable<Buffer>,
    expected: string | undefined,
    what: string,
  ): Promise<Blob> {
    const temporary = join(this.incoming, randomUUID());
    try {
      const blob = await this.writeFile(temporary, source);
      if (expected !== undefined && blob.digest !== expected) {
        throw damaged(what, `its digest is ${blob.digest}, not ${expected}`);
      }
      await rename(temporary, this.path(blob.digest));
      this.sizes.delete(blob.digest);
      return blob;
    } catch (error) {
      await rm(temporary, { force: true });
      throw error;
    }
  }

  /** Writes a new file, for `adopt`. */
  async writeFile(path: string, source: AsyncIterable<Buffer> | Iterable<Buffer>): Promise<Blob> {
    const hash = createHash('sha256');
    let sizeBytes = 0;
    const space = new DiskSpace(this.incoming);
    const file = await open(path, 'wx', 0o600);
    try {
      for await (const chunk of source) {
        await space.take(chunk.length);
        hash.update(chunk);
        sizeBytes += chunk.length;
        // `write` alone could write a part of the chunk without an error, on a full disk.
        await file.writeFile(chunk);
      }
      await file.datasync();
    } finally {
      await file.close();
    }
    return { digest: `sha256:${hash.digest('hex')}`, sizeBytes };
  }

  /** Moves a file from a scratch directory into the store. @param digest the digest of the file */
  async adopt(path: string, digest: string): Promise<void> {
    if (await this.has(digest)) {
      return;
    }
    const file = await open(path, 'r');
    try {
      await file.datasync();
    } finally {
      await file.close();
    }
    await rename(path, this.path(digest));
  }

  async remove(digest: string): Promise<void> {
    await rm(this.path(digest), { force: true });
    this.sizes.delete(digest);
  }

  async list(): Promise<string[]> {
    return (await readdir(this.blobs)).map((name) => `sha256:${name}`);
  }

  /** Creates a scratch directory for an archive. It is deleted at the next start at the latest. */
  async scratch(): Promise<string> {
    const directory = join(this.incoming, randomUUID());
    await mkdir(directory, { mode: 0o700 });
    return directory;
  }
}

export function digestOf(bytes: Uint8Array): string {
  return `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
}

function checkDocumentSize(digest: string, size: number | undefined): void {
  if (size === undefined || size > MAX_DOCUMENT_BYTES) {
    throw damaged(`blob ${digest}`, size === undefined ? 'it is missing' : 'it is too large for a document');
  }
}

function checked(digest: string, bytes: Buffer): Buffer {
  if (digestOf(bytes) !== digest) {
    throw damaged(`blob ${digest}`, 'its bytes do not match its digest');
  }
  return bytes;
}
