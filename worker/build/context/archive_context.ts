// A context that comes as an archive. It stays packed until a step needs its files, so a build from the cache unpacks nothing.
import { chmod, mkdir, rm } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { Readable } from 'node:stream';
import { pipeToFile } from '../../../shared/pipe_to_file.ts';
import { OUTSIDE_DOCKERFILE } from '../../../shared/file_tree/context_packer.ts';
import { damagedArchive } from '../../../shared/file_tree/errors.ts';
import { decompressed } from '../../image/layers/compression.ts';
import { DiskSpace } from '../../image/disk_space.ts';
import { resolveInRoot } from '../../runtime/bundle/rootfs.ts';
import { TarError } from '../../../shared/formats/tar/entry.ts';
import { TarReader } from '../../../shared/formats/tar/reader.ts';
import type { FileWorkers } from '../files/file_workers.ts';
import { bytePath } from '../files/source_paths.ts';
import type { Selection } from '../files/job.ts';
import type { Context, ContextFiles } from './context.ts';
import { FileIndex } from './file_index.ts';
import { decodeText, IGNORE_FILE, noDockerfile, readRules, readTextIn, TEXT_MAX_BYTES } from './text_file.ts';

/** Received while the disk still writes. */
const BUFFER_BYTES = 1024 * 1024;

export interface ContextOptions {
  /** An empty one. */
  readonly directory: string;
  /** Path in the context. */
  readonly dockerfile: string;
  readonly signal: AbortSignal;
}

export class ArchiveContext implements Context, ContextFiles {
  private readonly workers: FileWorkers;
  private readonly options: ContextOptions;
  private readonly archive: string;
  private readonly index: FileIndex;
  /** Clients always send the Dockerfile and .dockerignore, also if steps must not see them. */
  private hidden: readonly string[] = [];
  private unpacked: Promise<string> | undefined;

  constructor({ workers }: { readonly workers: FileWorkers }, options: ContextOptions) {
    this.workers = workers;
    this.options = options;
    this.archive = join(options.directory, 'context.tar');
    const kept = [options.dockerfile, 'dockerfile', IGNORE_FILE].map((name) =>
      bytePath(posix.resolve('/', name)),
    );
    this.index = new FileIndex((path, sizeBytes) => kept.includes(path) && sizeBytes <= TEXT_MAX_BYTES);
  }

  /** @throws SkeinError `damaged-archive` */
  receive(archive: AsyncIterable<Buffer>): Promise<void> {
    return storeArchive(decompressed(archive, 'the context'), this.archive, this.index, this.options.signal);
  }

  /** @throws SkeinError `no-dockerfile`, `bad-dockerfile` */
  async dockerfile(): Promise<string> {
    const asked = posix.resolve('/', this.options.dockerfile).slice(1);
    const name = asked === 'Dockerfile' && this.index.find(asked) === undefined ? 'dockerfile' : asked;
    const text = await this.text(name);
    if (text === undefined) {
      throw noDockerfile(asked);
    }
    const rules = readRules(await this.text(IGNORE_FILE));
    this.hidden = [name, IGNORE_FILE].filter((one) => one === OUTSIDE_DOCKERFILE || rules.ignores(one));
    for (const path of this.hidden) {
      this.index.remove(path);
    }
    return text;
  }

  async select(): Promise<ContextFiles> {
    return this;
  }

  digestOf(selection: Selection): string | undefined {
    return this.index.digestOf(selection);
  }

  async files(): Promise<string> {
    this.unpacked ??= this.unpack();
    const root = await this.unpacked;
    for (const path of this.hidden) {
      await rm(join(await resolveInRoot(root, posix.dirname(path)), posix.basename(path)), { force: true });
    }
    return root;
  }

  private async unpack(): Promise<string> {
    const root = join(this.options.directory, 'context');
    await mkdir(root);
    // Steps of any user may mount it.
    await chmod(root, 0o755);
    await this.workers.run({ kind: 'unpack', archive: this.archive, root, removed: [] }, this.options.signal);
    await rm(this.archive);
    return root;
  }

  async text(name: string): Promise<string | undefined> {
    const file = this.index.find(bytePath(name));
    if (file === undefined) {
      return undefined;
    }
    return file.data === undefined
      ? readTextIn(await this.files(), name)
      : decodeText(Buffer.concat(file.data), name);
  }
}

/** Writes an uncompressed archive to a new file, and shows it to the index on the way. */
export async function storeArchive(
  archive: AsyncIterable<Buffer>,
  path: string,
  index: FileIndex,
  signal: AbortSignal,
): Promise<void> {
  const reader = new TarReader(index);
  const space = new DiskSpace(posix.dirname(path));
  async function* indexed(): AsyncGenerator<Buffer> {
    for await (const chunk of archive) {
      await space.take(chunk.length);
      reader.write(chunk);
      // Decompressors use their memory again.
      yield Buffer.from(chunk);
    }
    reader.finish();
  }
  try {
    await pipeToFile([Readable.from(indexed())], path, { highWaterMark: BUFFER_BYTES, signal });
  } catch (error) {
    throw error instanceof TarError ? damagedArchive(error.message, error) : error;
  }
}
