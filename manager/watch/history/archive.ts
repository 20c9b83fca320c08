// Keeps the history's files in one folder, within their limits. It only appends lines and removes whole files.
// It knows nothing of where entries come from.
import { appendFile, mkdir, readdir, readFile, rm, stat, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { HISTORY_SPAN_MS } from '../../../shared/api/history.ts';
import { inSlices, mapped } from '../../../shared/async/slices.ts';
import { Turns } from '../../../shared/async/turns.ts';
import type { Clock } from '../../../shared/clock.ts';
import type { HistoryFile, HistoryService } from '../../../shared/protocol/history.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { noRoomForHistory } from './errors.ts';
import { type Entry, fileOf, HOUR_MS, keyOf, readFileName, readLines, writeLine } from './lines.ts';

/** The newest hours stay. Hours are counted, and never compared with the clock, so a wrong clock cannot empty the folder. */
const HOURS_KEPT = HISTORY_SPAN_MS / HOUR_MS + 1;
/** Enough for 14 days of about 800 services. Beyond it, the oldest hours go early. */
const MAX_HISTORY_BYTES = 256 * 1024 * 1024;
/** An hour of about 5,000 nodes or 8,000 services. A file is read whole, and travels in one message. */
const MAX_FIGURE_FILE_BYTES = 8 * 1024 * 1024;
/** More than 1,000 moments. Each kind has its own file, so a crash loop does not push out the death of a node. */
const MAX_MOMENT_FILE_BYTES = 256 * 1024;
/** Twice what a manager needs to start, because Raft's log matters more than the history. */
const HISTORY_RESERVE_BYTES = 64 * 1024 * 1024;

export interface ArchiveOptions {
  readonly directory: string;
  readonly maxBytes?: number;
  readonly reserveBytes?: number;
}

interface Held {
  readonly hour: number;
  readonly hasFigures: boolean;
  readonly bytes: number;
  /** Absent until another manager's list is compared with this one. */
  readonly digest?: string;
}

export class Archive implements HistoryService {
  private readonly dependencies: { readonly clock: Clock };
  private readonly options: ArchiveOptions;
  private readonly turns = new Turns();
  private held: Map<string, Held> | undefined;

  constructor(dependencies: { readonly clock: Clock }, options: ArchiveOptions) {
    this.dependencies = dependencies;
    this.options = options;
  }

  /** @throws SkeinError `no-room-for-history`, or the error of the disk */
  async append(entries: readonly Entry[]): Promise<void> {
    for (const [name, group] of byFile(entries)) {
      await this.inTurn((held) => this.write(held, name, group));
    }
  }

  /** As `append`, for entries that may be here already. */
  async merge(entries: readonly Entry[]): Promise<void> {
    for (const [name, group] of byFile(entries)) {
      await this.inTurn(async (held) => {
        const known = await this.keysOf(name);
        const missing = group.filter((entry) => {
          const key = keyOf(entry);
          return !known.has(key) && known.add(key);
        });
        await this.write(held, name, missing);
      });
    }
  }

  /** The text of each file that may have entries of this range, oldest first. */
  async *texts(of: 'figures' | 'moments', since: number, until: number): AsyncGenerator<string> {
    const files = await this.inTurn(async (held) => oldestFirst(held));
    for (const [name, { hour, hasFigures }] of files) {
      if (hasFigures === (of === 'figures') && hour + HOUR_MS > since && hour < until) {
        yield (await this.read(name)).toString('utf8');
      }
    }
  }

  async list(): Promise<readonly HistoryFile[]> {
    const files: HistoryFile[] = [];
    for (const [name, { digest }] of await this.inTurn(async (held) => oldestFirst(held))) {
      files.push({ name, digest: digest ?? (await this.inTurn((held) => this.digestOf(held, name))) });
    }
    return files.reverse();
  }

  async read(name: string): Promise<Buffer> {
    if (readFileName(name) === undefined) {
      return Buffer.alloc(0);
    }
    try {
      return await readFile(join(this.options.directory, name));
    } catch (error) {
      // A bad block costs its file, and not the whole range.
      if (hasErrno(error, 'ENOENT') || hasErrno(error, 'EIO')) {
        return Buffer.alloc(0);
      }
      throw error;
    }
  }

  private inTurn<T>(work: (held: Map<string, Held>) => Promise<T>): Promise<T> {
    return this.turns.run('files', async () => {
      this.held ??= await this.survey();
      return work(this.held);
    });
  }

  private async survey(): Promise<Map<string, Held>> {
    const { directory } = this.options;
    await mkdir(directory, { recursive: true, mode: 0o700 });
    const held = new Map<string, Held>();
    for (const name of await readdir(directory)) {
      const file = readFileName(name);
      if (file !== undefined) {
        held.set(name, { ...file, bytes: (await stat(join(directory, name))).size });
      }
    }
    return held;
  }

  private async keysOf(name: string): Promise<Set<string>> {
    const text = (await this.read(name)).toString('utf8');
    return new Set(await inSlices(this.dependencies.clock, mapped(readLines(text), keyOf)));
  }

  /** It does not depend on the order of the lines. */
  private async digestOf(held: Map<string, Held>, name: string): Promise<string> {
    const keys = [...(await this.keysOf(name))];
    const digest = `${keys.length}-${keys.reduce((sum, key) => sum + crc32(key), 0)}`;
    const file = held.get(name);
    if (file !== undefined) {
      held.set(name, { ...file, digest });
    }
    return digest;
  }

  private async write(held: Map<string, Held>, name: string, entries: readonly Entry[]): Promise<void> {
    const { directory, reserveBytes = HISTORY_RESERVE_BYTES } = this.options;
    const file = readFileName(name);
    if (file === undefined) {
      return;
    }
    const before = held.get(name)?.bytes ?? 0;
    const room = (file.hasFigures ? MAX_FIGURE_FILE_BYTES : MAX_MOMENT_FILE_BYTES) - before;
    const all = Buffer.from((await inSlices(this.dependencies.clock, mapped(entries, writeLine))).join(''));
    // A line that is cut here fails its checksum.
    const lines = all.subarray(0, Math.max(0, room));
    if (lines.length === 0) {
      return;
    }
    try {
      const { bavail, bsize } = await statfs(directory);
      if (bavail * bsize < reserveBytes + lines.length) {
        throw noRoomForHistory(directory);
      }
      await appendFile(join(directory, name), lines, { mode: 0o600 });
    } catch (error) {
      // A part may be written, or somebody has removed the folder.
      this.held = undefined;
      throw error;
    }
    held.set(name, { ...file, bytes: before + lines.length });
    await this.prune(held);
  }

  private async prune(held: Map<string, Held>): Promise<void> {
    const { directory, maxBytes = MAX_HISTORY_BYTES } = this.options;
    const hours = new Set<number>();
    let total = 0;
    for (const [name, { hour, bytes }] of oldestFirst(held).reverse()) {
      total += bytes;
      if (hours.add(hour).size > HOURS_KEPT || total > maxBytes) {
        await rm(join(directory, name), { force: true });
        held.delete(name);
      }
    }
  }
}

function oldestFirst(held: ReadonlyMap<string, Held>): [string, Held][] {
  return [...held].sort(([a], [b]) => (a < b ? -1 : 1));
}

function byFile(entries: readonly Entry[]): ReadonlyMap<string, readonly Entry[]> {
  const groups = new Map<string, Entry[]>();
  for (const entry of entries) {
    const name = fileOf(entry);
    groups.getOrInsert(name, []).push(entry);
  }
  return groups;
}
