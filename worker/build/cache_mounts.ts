// The directories of `RUN --mount=type=cache`, which stay between builds, and which steps use them now.
import { createHash } from 'node:crypto';
import { mkdir, readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { Turns } from '../../shared/async/turns.ts';
import { treeSize } from '../kernel/files/tree_size.ts';
import type { CacheUsage } from './api.ts';
import type { CacheMount } from '../dockerfile/run.ts';
import { Locks } from './locks.ts';

export class CacheMounts {
  private readonly directory: string;
  private readonly users = new Map<string, number>();
  private readonly locks = new Locks();
  /** A cache is not removed while it is made. */
  private readonly changes = new Turns();

  constructor(directory: string) {
    this.directory = directory;
  }

  /** @param fill gives a new cache its first files */
  async open(
    { id, sharing }: Pick<CacheMount, 'id' | 'sharing'>,
    fill: (directory: string) => Promise<void>,
    signal: AbortSignal,
  ): Promise<{ readonly path: string; close(): void }> {
    const unlock = sharing === 'locked' ? await this.locks.lock(id, signal) : undefined;
    const first = createHash('sha256').update(id).digest('hex').slice(0, 32);
    let name = first;
    for (let copy = 1; sharing === 'private' && this.users.has(name); copy += 1) {
      name = `${first}-${copy}`;
    }
    this.count(name, 1);
    const path = join(this.directory, name);
    const close = (): void => {
      this.count(name, -1);
      unlock?.();
    };
    try {
      await this.changes.run(name, () =>
        stat(path).then(
          () => undefined,
          () => make(path, fill),
        ),
      );
      return { path, close };
    } catch (error) {
      close();
      throw error;
    }
  }

  async usage(): Promise<readonly CacheUsage[]> {
    const usage: CacheUsage[] = [];
    for (const name of await readdir(this.directory).catch(() => [])) {
      const path = join(this.directory, name);
      const status = await stat(path).catch(() => undefined);
      if (status !== undefined) {
        const sizeBytes = await treeSize(path).catch(() => 0);
        usage.push({
          kind: 'mount',
          id: name,
          sizeBytes,
          createdAt: status.birthtimeMs,
          usedAt: status.ctimeMs,
          isInUse: this.users.has(name),
        });
      }
    }
    return usage;
  }

  /** Removes the caches that no step uses. @returns their size in bytes */
  async prune(): Promise<number> {
    let reclaimedBytes = 0;
    for (const { id: name, sizeBytes } of await this.usage()) {
      await this.changes.run(name.replace(/\.new$/, ''), async () => {
        if (!this.users.has(name)) {
          await rm(join(this.directory, name), { recursive: true, force: true });
          reclaimedBytes += sizeBytes;
        }
      });
    }
    return reclaimedBytes;
  }

  private count(name: string, change: number): void {
    const users = (this.users.get(name) ?? 0) + change;
    if (users === 0) {
      this.users.delete(name);
    } else {
      this.users.set(name, users);
    }
  }
}

/** A cache gets its name when it is full, so no later build finds half of the files. */
async function make(path: string, fill: (directory: string) => Promise<void>): Promise<void> {
  const fresh = `${path}.new`;
  await rm(fresh, { recursive: true, force: true });
  await mkdir(fresh, { recursive: true, mode: 0o700 });
  await fill(fresh);
  await rename(fresh, path);
}
