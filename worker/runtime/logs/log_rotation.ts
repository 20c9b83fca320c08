// Keeps the older files of all containers' logs, up to the limits of each log. inotify reports when conmon begins a new file.
// While no skeind runs, only the two newest files of a log stay.
import { createReadStream } from 'node:fs';
import { appendFile, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { createGzip } from 'node:zlib';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import { pipeToFile } from '../../../shared/pipe_to_file.ts';
import { PendingWork } from '../../../shared/async/pending_work.ts';
import { Semaphore } from '../../../shared/async/semaphore.ts';
import { Turns } from '../../../shared/async/turns.ts';
import { RenameWatch } from '../../kernel/files/inotify.ts';
import type { ContainerState } from '../state/state_file.ts';
import { RUN_MARK } from './cri_log.ts';
import { isSmallLog } from './log_options.ts';
import { type LeavingFile, LOG_FILE, type LogFile, LogSegments } from './log_segments.ts';

/** Compressing keeps a processor busy. All logs together use one at most. */
const COMPRESSED_AT_ONCE = 1;

/** The files of one container's log, for a reader. */
export interface LogFiles {
  /** The directory in which conmon writes LOG_FILE. */
  readonly directory: string;
  /**
   * Opens all files at once, oldest first, so that a rotation meanwhile hides no line.
   * @param after opens only files with a higher sequence than this
   */
  open(after?: number): Promise<LogFile[]>;
}

/** Keeps the files that a container's log gives up. */
export interface LogKeeper {
  /** Must be quick, and must not fail. The files are deleted when it resolves. */
  take(id: string, files: readonly LeavingFile[], options: { readonly isLast: boolean }): Promise<void>;
  /** Deletes what it keeps of this container. */
  erase(id: string): Promise<void>;
}

type Logged = Pick<ContainerState, 'id' | 'log'>;

export class LogRotation {
  private readonly log: Logger;
  private readonly keeper: LogKeeper | undefined;
  private readonly bundle: (id: string) => string;
  /** Changes to the files of one container take turns. */
  private readonly turns = new Turns();
  private readonly segments = new Map<string, LogSegments>();
  /** Containers whose logs are watched, by id. */
  private readonly watched = new Map<string, Logged>();
  private readonly compressing = new Semaphore(COMPRESSED_AT_ONCE);
  /** Containers whose logs wait for compression. */
  private readonly toCompress = new Set<string>();
  private readonly pending = new PendingWork();
  private renames: RenameWatch | undefined;

  /** @param bundle the directory of a container's log, whose name is the container's id */
  constructor(
    dependencies: { readonly log: Logger; readonly logKeeper?: LogKeeper },
    bundle: (id: string) => string,
  ) {
    this.keeper = dependencies.logKeeper;
    this.log = dependencies.log;
    this.bundle = bundle;
  }

  /** If inotify does not work, new files are only found by calls of `follow`. */
  start(): void {
    this.try(() => {
      this.renames = new RenameWatch((directory, name) => {
        const container = this.watched.get(basename(directory));
        if (container !== undefined && (name === LOG_FILE || name === '')) {
          this.background(this.follow(container));
        }
      });
    }, 'logs are not watched');
  }

  async stop(): Promise<void> {
    this.renames?.close();
    this.renames = undefined;
    await this.pending.settled();
  }

  /** Watches the log of a container that is about to run. */
  async watch(container: Logged): Promise<void> {
    this.watched.set(container.id, container);
    this.try(() => this.renames?.add(this.bundle(container.id)), 'a log is not watched');
    await this.follow(container);
  }

  /** Stops watching the log of a container that has ended. */
  unwatch(id: string): void {
    this.watched.delete(id);
    this.renames?.remove(this.bundle(id));
  }

  /** Forgets a log whose files are deleted. */
  forget(id: string): void {
    this.unwatch(id);
    this.segments.delete(id);
  }

  /** Gives all files to the keeper. Must be called before the log of an ended container is deleted. */
  async handOver({ id, log }: Logged): Promise<void> {
    try {
      await this.turns.run(id, async () => {
        await this.keeper?.take(id, await this.segmentsOf(id).readable(log), { isLast: true });
      });
    } catch (error) {
      this.log.warn({ container: id, error: errorMessage(error) }, 'cannot keep the log of a task');
    }
  }

  async erase(id: string): Promise<void> {
    await this.keeper?.erase(id);
  }

  /** Keeps the current file if it is new. After a failure, the next call tries again. */
  async follow(container: Logged): Promise<void> {
    await this.turns.run(container.id, () => this.note(container));
  }

  files(container: Logged): LogFiles {
    const segments = this.segmentsOf(container.id);
    return {
      directory: segments.directory,
      open: (after = Number.NEGATIVE_INFINITY) =>
        this.turns.run(container.id, async () => {
          await this.note(container);
          return await segments.open(container.log, after);
        }),
    };
  }

  /**
   * Must be called before a container is created again. It marks the end of the last run. It also begins a new file if the
   * current one is full, because conmon counts the size of each run from 0.
   */
  async begin(container: Logged): Promise<void> {
    const segments = this.segmentsOf(container.id);
    const path = join(segments.directory, LOG_FILE);
    await this.turns.run(container.id, async () => {
      await this.note(container);
      const size = (await segments.status(LOG_FILE))?.size ?? 0;
      if (size > 0) {
        await appendFile(path, RUN_MARK);
      }
      if (size >= container.log.fileBytes) {
        await rm(path);
      }
    });
  }

  private segmentsOf(id: string): LogSegments {
    const segments = this.segments.get(id) ?? new LogSegments(this.bundle(id));
    this.segments.set(id, segments);
    return segments;
  }

  private async note({ id, log }: Logged): Promise<void> {
    try {
      const keeper = isSmallLog(log) ? undefined : this.keeper;
      await this.segmentsOf(id).note(log, keeper && ((files) => keeper.take(id, files, { isLast: false })));
      if (log.isCompressed && !this.toCompress.has(id)) {
        this.toCompress.add(id);
        this.background(this.compressing.run(() => this.compress(id)));
      }
    } catch (error) {
      this.log.warn({ container: id, error: errorMessage(error) }, 'cannot keep the older files of a log');
    }
  }

  /** Compresses one file. The next call of `note` asks for the next one. */
  private async compress(id: string): Promise<void> {
    this.toCompress.delete(id);
    const segments = this.segmentsOf(id);
    const name = await this.turns.run(id, () => segments.uncompressed());
    if (name === undefined) {
      return;
    }
    const temporary = join(segments.directory, `.${name}.gz`);
    try {
      const log = createReadStream(join(segments.directory, name));
      await pipeToFile([log, createGzip()], temporary, { mode: 0o600 });
      await this.turns.run(id, () => segments.replace(name, temporary));
    } catch (error) {
      // The file was removed meanwhile, or the disk is full. Then the file stays as it is.
      await rm(temporary, { force: true });
      this.log.debug({ container: id, error: errorMessage(error) }, 'a log file is not compressed');
    }
  }

  private background(work: Promise<void>): void {
    this.pending
      .add(work)
      .catch((error: unknown) => this.log.warn({ error: errorMessage(error) }, 'rotating a log failed'));
  }

  private try(work: () => void, failure: string): void {
    try {
      work();
    } catch (error) {
      this.log.warn({ error: errorMessage(error) }, failure);
    }
  }
}
