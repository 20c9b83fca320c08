// Unpacks the files of an image archive into a scratch directory, and finds them by their names in the archive. Links are
// followed, because `docker save` writes a repeated layer as a link.
import { createHash, type Hash } from 'node:crypto';
import { type FileHandle, open, readFile } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { errorMessage } from '../../../shared/errors.ts';
import { type TarEntry, TarError } from '../../../shared/formats/tar/entry.ts';
import { TarReader, type TarVisitor } from '../../../shared/formats/tar/reader.ts';
import { decompressed } from '../layers/compression.ts';
import { DiskSpace } from '../disk_space.ts';
import { damaged, unsafeEntry } from '../errors.ts';

/** Manifests and configs are small. A larger one is refused before it is read into memory. */
const MAX_DOCUMENT_BYTES = 8 * 1024 * 1024;
/** Some images with 127 layers each are a few hundred files. */
const MAX_MEMBERS = 10_000;
/** A layer is a link to a file, or to another link. */
const MAX_LINKS = 10;

export interface Member {
  /** Its name in the archive, for messages. */
  readonly name: string;
  readonly path: string;
  readonly digest: string;
  readonly sizeBytes: number;
}

export class ArchiveMembers {
  private readonly files: ReadonlyMap<string, Member>;
  private readonly links: ReadonlyMap<string, string>;

  constructor(files: ReadonlyMap<string, Member>, links: ReadonlyMap<string, string>) {
    this.files = files;
    this.links = links;
  }

  find(name: string): Member | undefined {
    let place: string | undefined = posix.normalize(name).replace(/^\/+/, '');
    for (let links = 0; place !== undefined && links <= MAX_LINKS; links += 1) {
      const found = this.files.get(place);
      if (found !== undefined) {
        return found;
      }
      place = this.links.get(place);
    }
    return undefined;
  }

  /** @throws SkeinError `image-damaged` when the archive lacks it */
  get(name: string): Member {
    const found = this.find(name);
    if (found === undefined) {
      throw this.absence(name);
    }
    return found;
  }

  /** The error for a name that `find` does not find. */
  absence(name: string): Error {
    const target = this.links.get(posix.normalize(name));
    return damaged(
      'the archive',
      target === undefined
        ? `${name || 'a layer'} is missing`
        : `${name} is a link to ${target}, which is missing`,
    );
  }

  /** A manifest or config. @throws SkeinError `image-damaged` */
  async document(name: string): Promise<Buffer> {
    const { path, sizeBytes } = this.get(name);
    if (sizeBytes > MAX_DOCUMENT_BYTES) {
      throw damaged(name, `it has ${sizeBytes} bytes, a document has ${MAX_DOCUMENT_BYTES} at most`);
    }
    return readFile(path);
  }
}

/** Unpacks the whole archive into a directory. @throws SkeinError `unsafe-entry`, `image-damaged` */
export async function layOut(
  archive: AsyncIterable<Buffer>,
  directory: string,
  signal: AbortSignal,
): Promise<ArchiveMembers> {
  const steps = new Steps();
  const reader = new TarReader(steps);
  const writer = new MemberWriter(directory);
  try {
    for await (const chunk of decompressed(archive, 'the archive')) {
      signal.throwIfAborted();
      reader.write(chunk);
      for (const step of steps.take()) {
        await writer.write(step);
      }
    }
    reader.finish();
    return new ArchiveMembers(writer.files, writer.links);
  } catch (error) {
    throw error instanceof TarError ? damaged('the archive', errorMessage(error), error) : error;
  } finally {
    await writer.close();
  }
}

type Step =
  | { readonly kind: 'entry'; readonly entry: TarEntry }
  | { readonly kind: 'data'; readonly bytes: Buffer }
  | { readonly kind: 'end' };

/** Collects the entries of one chunk. The reader is synchronous, so they are written after it has returned. */
class Steps implements TarVisitor {
  private steps: Step[] = [];

  entry(entry: TarEntry): void {
    this.steps.push({ kind: 'entry', entry });
  }

  data(bytes: Buffer): void {
    this.steps.push({ kind: 'data', bytes });
  }

  end(): void {
    this.steps.push({ kind: 'end' });
  }

  take(): readonly Step[] {
    const taken = this.steps;
    this.steps = [];
    return taken;
  }
}

interface OpenMember {
  readonly name: string;
  readonly path: string;
  readonly file: FileHandle;
  readonly hash: Hash;
  sizeBytes: number;
}

class MemberWriter {
  readonly files = new Map<string, Member>();
  readonly links = new Map<string, string>();
  private readonly directory: string;
  private readonly space: DiskSpace;
  private current: OpenMember | undefined;
  private count = 0;

  constructor(directory: string) {
    this.directory = directory;
    this.space = new DiskSpace(directory);
  }

  async write(step: Step): Promise<void> {
    switch (step.kind) {
      case 'entry':
        await this.begin(step.entry);
        return;
      case 'data':
        if (this.current !== undefined) {
          await this.space.take(step.bytes.length);
          this.current.hash.update(step.bytes);
          this.current.sizeBytes += step.bytes.length;
          // writeFile writes the rest of a short write or fails; write alone would lose it on a full disk.
          await this.current.file.writeFile(step.bytes);
        }
        return;
      default:
        await this.end();
    }
  }

  async close(): Promise<void> {
    await this.current?.file.close();
    this.current = undefined;
  }

  private async begin(entry: TarEntry): Promise<void> {
    const name = inside(entry.name.toString());
    this.count += 1;
    if (this.count > MAX_MEMBERS) {
      throw unsafeEntry(name, `is one too many (more than ${MAX_MEMBERS})`);
    }
    if (entry.type === 'symbolic-link') {
      this.links.set(name, posix.join(posix.dirname(name), entry.linkName.toString()));
    } else if (entry.type === 'hard-link') {
      this.links.set(name, posix.normalize(entry.linkName.toString()));
    } else if (entry.type === 'file') {
      const path = join(this.directory, String(this.count));
      const file = await open(path, 'wx', 0o600);
      this.current = { name, path, file, hash: createHash('sha256'), sizeBytes: 0 };
    }
  }

  private async end(): Promise<void> {
    if (this.current === undefined) {
      return;
    }
    const { name, path, hash, sizeBytes } = this.current;
    await this.close();
    this.files.set(name, { name, path, sizeBytes, digest: `sha256:${hash.digest('hex')}` });
  }
}

/** Refuses names that lead out of the archive. They would do no harm, but no program for images writes them. */
function inside(name: string): string {
  const normal = posix.normalize(name).replace(/^\/+/, '');
  if (normal === '..' || normal.startsWith('../')) {
    throw unsafeEntry(name, 'climbs out of the archive');
  }
  return normal;
}
