// The storage below DRBD: two files with all their blocks allocated, each behind a loop device with direct I/O.
import { existsSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { syncDirectory } from '../../../shared/durable_file.ts';
import { MIB } from '../../../shared/model/volumes/mirror.ts';
import type { Run } from './programs.ts';

/** DRBD needs 32 KiB for each GiB. So this serves the largest mirror, and never grows. */
const META_BYTES = 36 * MIB;
const SET_ASIDE = '.aside-';

export interface BackingDevices {
  readonly data: string;
  readonly meta: string;
}

export class Backing {
  private readonly run: Run;
  private readonly directory: string;
  private readonly files: BackingDevices;

  constructor(run: Run, directory: string) {
    this.run = run;
    this.directory = directory;
    this.files = { data: join(directory, 'data.img'), meta: join(directory, 'meta.img') };
  }

  /** Makes the files, or makes them larger. */
  async allocate(sizeBytes: number): Promise<void> {
    await this.run(['fallocate', '--length', META_BYTES, this.files.meta]);
    await this.run(['fallocate', '--length', sizeBytes, this.files.data]);
    await this.run(['sync', this.files.meta, this.files.data, this.directory]);
    for (const device of await this.devicesOf(this.files.data)) {
      await this.run(['losetup', '--set-capacity', device]);
    }
  }

  async open(): Promise<BackingDevices> {
    // No flush comes from above, so each write must be durable when it ends. A copy of the file would lack this flag.
    await this.run(['chattr', '+S', this.files.data]);
    const deviceOf = async (file: string) =>
      (await this.devicesOf(file))[0] ??
      this.run(['losetup', '--find', '--show', '--direct-io=on', '--sector-size', 512, file]);
    return { data: await deviceOf(this.files.data), meta: await deviceOf(this.files.meta) };
  }

  async close(): Promise<void> {
    for (const file of Object.values(this.files)) {
      for (const device of await this.devicesOf(file)) {
        await this.run(['losetup', '--detach', device]);
      }
    }
  }

  /** The rename ends the disk for good, even if skeind ends before all is deleted. */
  async dispose(how: 'set-aside' | 'delete', now: number): Promise<void> {
    await this.close();
    const aside = `${this.directory}${SET_ASIDE}${new Date(now).toISOString().replace(/\W|\d+Z$/g, '')}`;
    if (existsSync(this.directory)) {
      await rename(this.directory, aside);
      await syncDirectory(join(this.directory, '..'));
    }
    if (how === 'delete') {
      await rm(aside, { recursive: true, force: true });
    }
  }

  private async devicesOf(file: string): Promise<readonly string[]> {
    const list = ['losetup', '--list', '--noheadings', '--output', 'NAME', '--associated', file] as const;
    return existsSync(file) ? (await this.run(list)).split('\n').filter(Boolean) : [];
  }
}
