// Owns the log files that this node keeps after their containers have given them up. It takes them at once, and compresses
// and evicts them in the background. The folders are the truth: the list in memory is read from them after each change.
import { open, readdir, rm, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { PassLoop } from '../../shared/async/pass_loop.ts';
import { Turns } from '../../shared/async/turns.ts';
import type { Clock, Timer } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import { isId } from '../../shared/ids.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Logger } from '../../shared/log.ts';
import { DEFAULT_RETENTION } from '../../shared/logging/log_retention.ts';
import type { Id } from '../../shared/model/meta.ts';
import { same } from '../../shared/model/same.ts';
import type { LogKeeper } from '../runtime/logs/log_rotation.ts';
import type { LeavingFile } from '../runtime/logs/log_segments.ts';
import { evicted, keepsLogs } from './eviction.ts';
import type { OpenLog } from './log_chunks.ts';
import { pack } from './pack.ts';
import { loadRetention, saveRetention } from './retention_file.ts';
import {
  addFiles,
  addPacked,
  ignoreMissing,
  type KeptFile,
  type KeptTask,
  readFolder,
  syncFolder,
} from './task_folder.ts';
import type { TaskLabel } from './task_label.ts';

/** How often ages and the disk are checked. */
const CHECK_PERIOD_MS = 10_000;
/** A pass compresses for so long, and then rests as long. So a chatty task costs half a processor at most. */
const PACKING_MS = 500;
/** Kept logs give way while less of the disk is free than this share, and less than FREE_ENOUGH_BYTES. */
const FREE_SHARE = 0.1;
const FREE_ENOUGH_BYTES = 5 * 1024 * 1024 * 1024;
/** The folder of a task and its label take a block each. */
const FOLDER_BYTES = 8 * 1024;
const PACKING_FILE = 'packing';

export interface KeptLogsDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  /** Undefined for a task that the agent does not have, as before its start. */
  readonly labelOf: (id: Id) => TaskLabel | undefined;
  /** Absent: the kernel is asked. */
  readonly disk?: () => Promise<{ readonly bytes: number; readonly freeBytes: number }>;
}

export class KeptLogs implements LogKeeper, Startable {
  private readonly dependencies: KeptLogsDependencies;
  private readonly directory: string;
  private readonly tasks = new Map<Id, KeptTask>();
  /** Changes of one task's folder take turns. */
  private readonly turns = new Turns();
  private readonly loop: PassLoop;
  private readonly stopping = new AbortController();
  private retention = DEFAULT_RETENTION;
  private savedRetention = DEFAULT_RETENTION;
  private loaded: Promise<void> = Promise.resolve();
  private timer: Timer | undefined;

  constructor(dependencies: KeptLogsDependencies, options: { readonly root: string }) {
    this.dependencies = dependencies;
    this.directory = join(options.root, 'logs');
    this.loop = new PassLoop(
      { ...dependencies, pass: () => this.pass() },
      { gapMs: PACKING_MS, retryMs: CHECK_PERIOD_MS },
    );
  }

  /** Does not wait until the folders are read. */
  async start(): Promise<void> {
    this.retention = await loadRetention(this.directory);
    this.savedRetention = this.retention;
    this.loaded = this.load().catch((error: unknown) => this.warn(error, 'cannot list the kept logs'));
    this.check();
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    this.timer?.cancel();
    await Promise.all([this.loop.stop(), this.loaded]);
  }

  get isOn(): boolean {
    return keepsLogs(this.retention);
  }

  setRetention(retention = DEFAULT_RETENTION): void {
    if (!same(retention, this.retention)) {
      this.retention = retention;
      this.loop.wake();
    }
  }

  async take(
    id: string,
    files: readonly LeavingFile[],
    { isLast }: { readonly isLast: boolean },
  ): Promise<void> {
    if (!isId(id) || !this.isOn) {
      return;
    }
    const label = this.dependencies.labelOf(id);
    try {
      await this.turns.run(id, async () => {
        const present = this.tasks.get(id) ?? (await this.refresh(id));
        if (present?.label?.isComplete !== true && (files.length > 0 || present !== undefined)) {
          await addFiles(this.folder(id), files, label && { ...label, isComplete: isLast }).finally(() =>
            this.refresh(id),
          );
          this.loop.wake();
        }
      });
    } catch (error) {
      this.warn(error, 'cannot keep the log of a task', id);
    }
  }

  async erase(id: string): Promise<void> {
    await this.turns.run(id, async () => {
      await rm(this.folder(id), { recursive: true, force: true });
      this.tasks.delete(id);
    });
  }

  /** For a node that leaves its cluster. */
  async eraseAll(): Promise<void> {
    for (const id of [...(await this.list()).keys()]) {
      await this.erase(id);
    }
    this.setRetention();
  }

  /** Follows later changes. */
  async list(): Promise<ReadonlyMap<Id, KeptTask>> {
    await this.loaded;
    return this.tasks;
  }

  /** Opens the file in its present form. Undefined if it was evicted. */
  open(id: Id, sequence: number): Promise<OpenLog | undefined> {
    return this.turns.run(id, async () => {
      const file = this.find(id, sequence);
      const handle = file && (await open(join(this.folder(id), file.name)).catch(ignoreMissing));
      if (file === undefined || handle === undefined) {
        // Somebody may have deleted it by hand.
        await this.refresh(id, []);
        return undefined;
      }
      return { handle, from: file.from, to: Number.POSITIVE_INFINITY, isCompressed: file.isCompressed };
    });
  }

  private async load(): Promise<void> {
    await rm(join(this.directory, PACKING_FILE), { force: true });
    for (const id of (await readdir(this.directory).catch(ignoreMissing)) ?? []) {
      if (isId(id) && !this.stopping.signal.aborted) {
        await this.turns
          .run(id, () => this.refresh(id))
          .catch((error: unknown) => this.warn(error, 'cannot read the kept log of a task', id));
      }
    }
  }

  private check(): void {
    this.loop.wake();
    this.timer = this.dependencies.clock.after(CHECK_PERIOD_MS, () => this.check());
  }

  private async pass(): Promise<void> {
    const { clock } = this.dependencies;
    await this.loaded;
    await this.evict();
    const { retention } = this;
    if (!same(retention, this.savedRetention)) {
      await saveRetention(this.directory, retention);
      this.savedRetention = retention;
    }
    const began = clock.monotonic();
    // Small files first, so that a chatty task delays no other.
    const waiting = this.files().filter(({ isPacked }) => !isPacked);
    for (const { id, sequence } of waiting.sort((a, b) => a.bytes - b.bytes)) {
      this.stopping.signal.throwIfAborted();
      // A file that fails can still be searched, and the next check tries it again.
      await this.packFile(id, sequence).then(
        () => this.loop.wake(),
        (error: unknown) =>
          this.dependencies.log.debug(
            { task: id, error: errorMessage(error) },
            'a kept log is not compressed',
          ),
      );
      if (clock.monotonic() - began >= PACKING_MS) {
        this.loop.rest(clock.monotonic() - began);
        return;
      }
    }
  }

  private async evict(): Promise<void> {
    if (this.tasks.size === 0) {
      return;
    }
    const { bytes, freeBytes } = await (this.dependencies.disk?.() ?? diskOf(this.directory));
    const room = {
      retention: this.retention,
      now: this.dependencies.clock.now(),
      lackingBytes: Math.max(Math.min(bytes * FREE_SHARE, FREE_ENOUGH_BYTES) - freeBytes, 0),
    };
    for (const { id, name } of evicted(this.files(), room)) {
      this.stopping.signal.throwIfAborted();
      await this.turns.run(id, () => this.removeFile(id, name));
    }
  }

  private async packFile(id: Id, sequence: number): Promise<void> {
    const file = await this.open(id, sequence);
    if (file === undefined) {
      return;
    }
    const packed = join(this.directory, PACKING_FILE);
    try {
      const span = await pack(file, packed, this.stopping.signal);
      await this.turns.run(id, async () => {
        const linked = this.find(id, sequence);
        if (linked !== undefined) {
          await (span
            ? addPacked(this.folder(id), packed, { ...span, sequence })
            : this.removeFile(id, linked.name));
        }
      });
      await syncFolder(this.folder(id));
      await this.turns.run(id, () => this.refresh(id));
    } finally {
      await file.handle.close();
      await rm(packed, { force: true });
    }
  }

  private async removeFile(id: Id, name: string): Promise<void> {
    await rm(join(this.folder(id), name), { force: true });
    await this.refresh(id);
  }

  /** Must run in the task's turn. A folder without a log file is removed. */
  private async refresh(id: Id, known = this.tasks.get(id)?.files ?? []): Promise<KeptTask | undefined> {
    const task = await readFolder(this.folder(id), known);
    if (task.files.length > 0) {
      this.tasks.set(id, task);
      return task;
    }
    this.tasks.delete(id);
    await rm(this.folder(id), { recursive: true, force: true });
    return undefined;
  }

  private files(): readonly (KeptFile & { readonly id: Id; readonly label: TaskLabel | undefined })[] {
    return [...this.tasks].flatMap(([id, { label, files }]) =>
      files.map((file) => ({
        ...file,
        id,
        label,
        bytes: file.bytes + Math.ceil(FOLDER_BYTES / files.length),
      })),
    );
  }

  private find(id: Id, sequence: number): KeptFile | undefined {
    return this.tasks.get(id)?.files.find((file) => file.sequence === sequence);
  }

  private folder(id: Id): string {
    return join(this.directory, id);
  }

  private warn(error: unknown, message: string, task?: Id): void {
    this.dependencies.log.warn({ task, error: errorMessage(error) }, message);
  }
}

/** A folder that was deleted by hand lacks no room. */
async function diskOf(directory: string): Promise<{ readonly bytes: number; readonly freeBytes: number }> {
  const { blocks = 0, bavail = 0, bsize = 0 } = (await statfs(directory).catch(ignoreMissing)) ?? {};
  return { bytes: blocks * bsize, freeBytes: bavail * bsize };
}
