// Directories that stay between builds, and who uses them now: those of `RUN --mount=type=cache`, or copies of clients' folders.
import { createHash } from 'node:crypto';
import { mkdir, readdir, rename, rm, stat, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { Turns } from '../../shared/async/turns.ts';
import { hasErrno } from '../../shared/system_calls/errors.ts';
import { liveTreeSize } from '../kernel/files/tree_size.ts';
import type { CacheUsage } from './api.ts';
import type { CacheMount } from '../dockerfile/run.ts';
import { Locks } from './locks.ts';

export class KeptDirectories {
  private readonly kind: CacheUsage['kind'];
  private readonly directory: string;
  private readonly users = new Map<string, number>();
  private readonly locks = new Locks();
  /** A cache is not removed while it is made. */
  private readonly changes = new Turns();

  constructor(directory: string, kind: CacheUsage['kind']) {
    this.kind = kind;
    this.directory = directory;
  }

  /**
   * @param options.isFresh drops the files of earlier builds, unless one of them still uses them
   * @param fill gives a new directory its first files
   */
  async open(
    { id, sharing, isFresh = false }: Pick<CacheMount, 'id' | 'sharing'> & { readonly isFresh?: boolean },
    fill: (directory: string) => Promise<void>,
    signal: AbortSignal,
  ): Promise<{ readonly path: string; close(): void }> {
    const unlock = sharing === 'locked' ? await this.locks.lock(id, signal) : undefined;
    const first = createHash('sha256').update(id).digest('hex').slice(0, 32);
    let name = first;
    for (let copy = 1; sharing === 'private' && this.users.has(name); copy += 1) {
      name = `${first}-${copy}`;
    }
    const isDropped = isFresh && !this.users.has(name);
    this.count(name, 1);
    const path = join(this.directory, name);
    const close = (): void => {
      this.count(name, -1);
      unlock?.();
    };
    try {
      await this.changes.run(name, async () => {
        if (isDropped) {
          await remove(path);
        }
        const status = await stat(path).catch(() => undefined);
        // The time of the last change is that of the last use.
        await (status === undefined ? make(path, fill) : utimes(path, status.atime, status.mtime));
      });
      return { path, close };
    } catch (error) {
      close();
      throw error;
    }
  }

  async usage(): Promise<readonly CacheUsage[]> {
    const usage: CacheUsage[] = [];
    for (const one of await this.list()) {
      usage.push({ ...one, sizeBytes: await liveTreeSize(join(this.directory, one.id)).catch(() => 0) });
    }
    return usage;
  }

  /** Removes the chosen directories that nobody uses. @returns them */
  async prune(isChosen: (id: string) => boolean = () => true): Promise<readonly CacheUsage[]> {
    const removed: CacheUsage[] = [];
    for (const one of await this.usage()) {
      if (isChosen(one.id) && (await this.removeUnused(one.id))) {
        removed.push(one);
      }
    }
    return removed;
  }

  /** Leaves this many of those that were used last, and those in use. */
  async trim(count: number): Promise<void> {
    for (const { id } of (await this.list()).sort((a, b) => b.usedAt - a.usedAt).slice(count)) {
      await this.removeUnused(id);
    }
  }

  private async list(): Promise<Omit<CacheUsage, 'sizeBytes'>[]> {
    const found = [];
    for (const id of await readdir(this.directory).catch(() => [])) {
      const status = await stat(join(this.directory, id)).catch(() => undefined);
      if (status !== undefined) {
        found.push({
          kind: this.kind,
          id,
          createdAt: status.birthtimeMs,
          usedAt: status.ctimeMs,
          isInUse: this.users.has(id),
        });
      }
    }
    return found;
  }

  private removeUnused(id: string): Promise<boolean> {
    const name = id.replace(/\.new$/, '');
    return this.changes.run(name, async () => {
      const isUnused = !this.users.has(name);
      if (isUnused) {
        await remove(join(this.directory, name));
      }
      return isUnused;
    });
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

/** For the same reason it loses its name first. */
async function remove(path: string): Promise<void> {
  const aside = `${path}.new`;
  await rm(aside, { recursive: true, force: true });
  await rename(path, aside).catch((error: unknown) =>
    hasErrno(error, 'ENOENT') ? undefined : Promise.reject(error),
  );
  await rm(aside, { recursive: true, force: true });
}
