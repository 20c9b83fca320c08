// The storage below DRBD: two files with all their blocks allocated, each behind a loop device with direct I/O.
import { existsSync } from 'node:fs';
import { readdir, readFile, rename, rm, stat, statfs, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { syncDirectory } from '../../../shared/durable_file.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { binarySize } from '../../../shared/formats/units.ts';
import { MIB } from '../../../shared/model/volumes/mirror.ts';
import type { Run } from './programs.ts';

/** DRBD needs 32 KiB for each GiB. So this serves the largest mirror, and never grows. */
const META_BYTES = 36 * MIB;
export const SET_ASIDE = '.aside-';
const DELETED = '.deleted-';
/** The type of that file system in statfs(2). */
const BTRFS = 0x9123_683e;
/** The unit of `blocks` in stat(2). */
const BLOCK_BYTES = 512;

export interface BackingDevices {
  readonly data: string;
  readonly meta: string;
}

export class Backing {
  private readonly run: Run;
  private readonly directory: string;
  private readonly files: BackingDevices;
  /** Undefined until `reserve` has looked. */
  private isWrittenInPlace: boolean | undefined;

  constructor(run: Run, directory: string) {
    this.run = run;
    this.directory = directory;
    this.files = { data: join(directory, 'data.img'), meta: join(directory, 'meta.img') };
  }

  /** Makes the files, or makes them larger. */
  async allocate(sizeBytes: number): Promise<void> {
    for (const file of Object.values(this.files)) {
      await this.create(file);
    }
    await this.run(['fallocate', '--length', META_BYTES, this.files.meta]);
    await this.run(['fallocate', '--length', sizeBytes, this.files.data]);
    await this.run(['sync', this.files.meta, this.files.data, this.directory]);
    for (const device of await this.devicesOf(this.files.data)) {
      await this.run(['losetup', '--set-capacity', device]);
    }
  }

  /**
   * The loop device also punches a hole for a request to write zeros, as ext4 sends when it grows. No setting forbids that.
   * @param above the device that uses the files
   */
  async reserve(above: string): Promise<void> {
    const { data } = this.files;
    if (this.isWrittenInPlace === undefined) {
      // Release 1.2.0 allowed discards, and its devices outlive an upgrade.
      for (const device of [...(await this.devicesOf(data)), above]) {
        await forbidDiscards(device);
      }
      this.isWrittenInPlace = !(await this.isOnBtrfs()) || /^\S*C/.test(await this.run(['lsattr', data]));
    }
    if (!this.isWrittenInPlace) {
      throw unreserved(
        'btrfs reserves no room for a disk that skein 1.2.0 has made: end the mirror, and make it again',
      );
    }
    const { size, blocks } = await stat(data);
    const missingBytes = size - blocks * BLOCK_BYTES;
    if (missingBytes <= 0) {
      return;
    }
    // A try without enough room would take all that the node has left.
    const { bavail, bsize } = await statfs(this.directory);
    if (missingBytes >= bavail * bsize) {
      throw unreserved(
        `its own disk is too full to reserve the room of the mirror: free ${binarySize(missingBytes)} there`,
      );
    }
    await this.run(['fallocate', '--keep-size', '--length', size, data]);
  }

  async open(): Promise<BackingDevices> {
    // No flush comes from above, so each write must be durable when it ends. A copy of the file would lack this flag.
    await this.run(['chattr', '+S', this.files.data]);
    const deviceOf = async (file: string) =>
      (await this.devicesOf(file))[0] ??
      this.run(['losetup', '--find', '--show', '--direct-io=on', '--sector-size', 512, file]);
    const data = await deviceOf(this.files.data);
    // `fstrim` would punch holes into the file. DRBD offers no discards if its disk has none.
    await forbidDiscards(data);
    return { data, meta: await deviceOf(this.files.meta) };
  }

  async close(): Promise<void> {
    for (const file of Object.values(this.files)) {
      for (const device of await this.devicesOf(file)) {
        // A courtesy to other programs must not keep the file open.
        await allowDiscards(device).catch(() => undefined);
        await this.run(['losetup', '--detach', device]);
      }
    }
  }

  /** The rename ends the disk for good, even if skeind ends before all is deleted. */
  async dispose(how: 'set-aside' | 'delete', now: number): Promise<void> {
    await this.close();
    const aside = `${this.directory}${how === 'delete' ? DELETED : SET_ASIDE}${new Date(now).toISOString().replace(/\W|\d+Z$/g, '')}`;
    if (existsSync(this.directory)) {
      await rename(this.directory, aside);
      await syncDirectory(join(this.directory, '..'));
    }
    if (how === 'delete') {
      await rm(aside, { recursive: true, force: true });
    }
  }

  /** btrfs writes each change to a new place, unless the file has got this flag while it was empty. */
  private async create(file: string): Promise<void> {
    await writeFile(file, '', { flag: 'a', mode: 0o600 });
    if ((await stat(file)).size === 0 && (await this.isOnBtrfs())) {
      await this.run(['chattr', '+C', file]);
    }
  }

  private async isOnBtrfs(): Promise<boolean> {
    return (await statfs(this.directory)).type === BTRFS;
  }

  private async devicesOf(file: string): Promise<readonly string[]> {
    const list = ['losetup', '--list', '--noheadings', '--output', 'NAME', '--associated', file] as const;
    return existsSync(file) ? (await this.run(list)).split('\n').filter(Boolean) : [];
  }
}

/** Ends the work of a `dispose` that a crash has interrupted. */
export async function removeDeleted(top: string): Promise<void> {
  for (const name of (await readdir(top)).filter((one) => one.includes(DELETED))) {
    await rm(join(top, name), { recursive: true, force: true });
  }
}

async function forbidDiscards(device: string): Promise<void> {
  const file = queueFile(device, 'discard_max_bytes');
  // Newer kernels stop the device's queue for each write to this file.
  if (Number(await readFile(file, 'utf8')) > 0) {
    await writeFile(file, '0');
  }
}

/** Newer kernels keep the limit for the next user of a loop device. All refuse one that ends inside a block. */
async function allowDiscards(device: string): Promise<void> {
  const mostBytes = Number(await readFile(queueFile(device, 'discard_max_hw_bytes'), 'utf8'));
  await writeFile(queueFile(device, 'discard_max_bytes'), String(mostBytes - (mostBytes % MIB)));
}

function queueFile(device: string, name: string): string {
  return `/sys/block/${basename(device)}/queue/${name}`;
}

function unreserved(reason: string): SkeinError {
  return new SkeinError('conflict', 'mirror-refused', reason);
}
