// Stores unpacked layers. Each has a directory, named by the digest of its uncompressed tar. A layer gets its name when all its
// files are on the disk. Images share layers with the same digest.
import { randomUUID } from 'node:crypto';
import { mkdir, open, readdir, readFile, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { removeEntries } from '../../kernel/files/remove_tree.ts';
import { WorkQueue } from '../../../shared/async/work_queue.ts';
import { syncDirectory } from '../../../shared/durable_file.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { exchange, syncFileSystem } from '../../../shared/system_calls/files.ts';
import { damaged } from '../errors.ts';
import { SharedWork } from '../../../shared/async/shared_work.ts';
import { unpackBlob, type UnpackBlob } from './unpack.ts';

/** overlayfs takes one page of options. With 127 layers, the names must be short. */
const NAME_LENGTH = 26;

interface Unpacking {
  /** Digest of the uncompressed tar, if it is known. */
  readonly expected?: string;
  readonly blobDigest?: string | undefined;
  /** Gives the new directory its name. */
  readonly place?: (fresh: string, diffId: string) => Promise<void>;
}

export class LayerStore {
  private readonly directory: string;
  private readonly incoming: string;
  private readonly replaced: string;
  private readonly unpackBlob: UnpackBlob;
  /** Images that are pulled at the same time unpack their common layers once. */
  private readonly unpackings = new SharedWork<void>();
  /** One at a time. On a busy disk, each blocks one of the few threads that all file calls share. */
  private readonly syncs = new WorkQueue();

  /** @param unpack skeind passes one that uses its own thread */
  constructor(directory: string, unpack: UnpackBlob = unpackBlob) {
    this.unpackBlob = unpack;
    this.directory = join(directory, 'l');
    this.incoming = join(directory, 'unpacking');
    this.replaced = join(directory, 'replaced');
  }

  async open(): Promise<void> {
    await mkdir(this.directory, { recursive: true, mode: 0o710 });
    // The folder itself stays, because a full disk would refuse a new one.
    await removeEntries(this.incoming, () => true);
    await mkdir(this.incoming, { recursive: true, mode: 0o700 });
    await this.dropReplaced();
  }

  /** The names of all layers. */
  names(): Promise<string[]> {
    return readdir(this.directory);
  }

  nameOf(diffId: string): string {
    return nameOf(diffId);
  }

  path(diffId: string): string {
    return join(this.directory, nameOf(diffId));
  }

  /**
   * The directories of an image's layers for overlayfs, top first.
   * @param diffIds base first. If a layer is there twice, only the upper one counts, because overlayfs refuses both.
   */
  stack(diffIds: readonly string[]): readonly string[] {
    return [...new Set(diffIds.map((diffId) => this.path(diffId)).reverse())];
  }

  async has(diffId: string): Promise<boolean> {
    try {
      return (await stat(this.path(diffId))).isDirectory();
    } catch (error) {
      if (hasErrno(error, 'ENOENT')) {
        return false;
      }
      throw error;
    }
  }

  /**
   * Unpacks the layer, if this node does not have it yet.
   * @param blob path of its blob
   * @param blobDigest if the caller has just computed it
   * @throws SkeinError `image-damaged` when its digest is not `diffId`
   */
  ensure(diffId: string, blob: string, signal: AbortSignal, blobDigest?: string): Promise<void> {
    const unpack = async (shared: AbortSignal): Promise<void> => {
      if (!(await this.has(diffId))) {
        await this.unpack(blob, nameOf(diffId), shared, { expected: diffId, blobDigest });
      }
    };
    return this.unpackings.run(diffId, unpack, signal);
  }

  /** Removes all other layers. */
  async retain(diffIds: ReadonlySet<string>): Promise<void> {
    const kept = new Set([...diffIds].map(nameOf));
    for (const name of await readdir(this.directory)) {
      if (!kept.has(name)) {
        await rm(join(this.directory, name), { recursive: true, force: true });
      }
    }
  }

  /**
   * Unpacks an existing layer again. Running containers have the old directory mounted, so it keeps another name until the next
   * boot.
   */
  async replace(diffId: string, blob: string, signal: AbortSignal): Promise<void> {
    const aside = join(this.replaced, `${await bootId()}.${randomUUID()}`);
    const place = async (fresh: string): Promise<void> => {
      await mkdir(this.replaced, { recursive: true, mode: 0o710 });
      await rename(fresh, aside);
      exchange(aside, this.path(diffId));
    };
    await this.unpack(blob, randomUUID(), signal, { expected: diffId, place });
  }

  private async dropReplaced(): Promise<void> {
    const current = await bootId();
    const names = await readdir(this.replaced).catch(() => []);
    for (const name of names.filter((one) => !one.startsWith(`${current}.`))) {
      await rm(join(this.replaced, name), { recursive: true, force: true });
    }
  }

  /**
   * Unpacks a layer whose uncompressed digest is unknown, and returns that.
   * @param blobDigest if the caller has just computed it
   */
  async add(blob: string, signal: AbortSignal, blobDigest?: string): Promise<string> {
    return this.unpack(blob, randomUUID(), signal, { blobDigest });
  }

  private async unpack(
    blob: string,
    temporaryName: string,
    signal: AbortSignal,
    { expected, blobDigest, place = (fresh, diffId) => this.place(fresh, diffId) }: Unpacking = {},
  ): Promise<string> {
    const temporary = join(this.incoming, temporaryName);
    await rm(temporary, { recursive: true, force: true });
    await mkdir(temporary, { mode: 0o755 });
    // Opened before the writes, because the kernel only reports their errors to such descriptors.
    const opened = await open(temporary, 'r');
    try {
      const { diffId } = await this.unpackBlob(blob, temporary, signal, blobDigest);
      if (expected !== undefined && diffId !== expected) {
        throw damaged(`layer ${expected}`, `its uncompressed digest is ${diffId}`);
      }
      await this.syncs.run(() => syncFileSystem(opened.fd));
      await place(temporary, diffId);
      await syncDirectory(this.directory);
      return diffId;
    } finally {
      await opened.close();
      await rm(temporary, { recursive: true, force: true });
    }
  }

  private async place(fresh: string, diffId: string): Promise<void> {
    if (!(await this.has(diffId))) {
      await rename(fresh, this.path(diffId));
    }
  }
}

/** 26 hexadecimal digits are 104 bits, so two layers never get the same name. */
function nameOf(diffId: string): string {
  return diffId.slice('sha256:'.length, 'sha256:'.length + NAME_LENGTH);
}

/** Differs after each boot. */
export async function bootId(): Promise<string> {
  return (await readFile('/proc/sys/kernel/random/boot_id', 'utf8')).trim();
}
