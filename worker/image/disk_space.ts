// Stops an image from filling the disk, however large it is when decompressed. A manager ends when it cannot write its log, so
// some space is reserved for others.
import { type StatsFs, statfsSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { SkeinError } from '../../shared/errors.ts';
import { isDiskFull } from '../kernel/files/full_disk.ts';

const RESERVE_BYTES = 256 * 1024 * 1024;
/** Checks the disk once in this many bytes, because each check is a system call. */
const STEP_BYTES = 32 * 1024 * 1024;
const ADVICE = "Free some with 'skein image prune --all' or 'skein builder prune'";

export class DiskSpace {
  private readonly path: string;
  private unasked = 0;

  /** @param path any file or directory on the disk */
  constructor(path: string) {
    this.path = path;
  }

  /** Must be called before each write. @throws SkeinError `disk-full` */
  async take(bytes: number): Promise<void> {
    if (this.isDue(bytes)) {
      refuseWhenFull(this.path, await statfs(this.path));
    }
  }

  /** The same, for a thread that may block. */
  takeSync(bytes: number): void {
    if (this.isDue(bytes)) {
      refuseWhenFull(this.path, statfsSync(this.path));
    }
  }

  private isDue(bytes: number): boolean {
    this.unasked += bytes;
    const isDue = this.unasked >= STEP_BYTES;
    this.unasked = isDue ? 0 : this.unasked;
    return isDue;
  }
}

function refuseWhenFull(path: string, { bavail, bsize }: Pick<StatsFs, 'bavail' | 'bsize'>): void {
  const free = bavail * bsize;
  if (free < RESERVE_BYTES) {
    throw new SkeinError(
      'exhausted',
      'disk-full',
      `the image does not fit: ${Math.floor(free / 1e6)} MB are free on the disk of ${path}, and ${Math.floor(RESERVE_BYTES / 1e6)} MB are kept for other data. ${ADVICE}`,
    );
  }
}

/** Turns the kernel's error for a full disk into `disk-full`. Other errors stay as they are. */
export function explainFullDisk(error: unknown): unknown {
  const message = `the image does not fit: no space left on device. ${ADVICE}`;
  return isDiskFull(error) ? new SkeinError('exhausted', 'disk-full', message, { cause: error }) : error;
}
