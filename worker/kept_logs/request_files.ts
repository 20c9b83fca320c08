// The newest file of each service's access log on this node. Its lines have the form of a container's log. A file that is
// full, old or without a domain goes to the kept logs, under the id of its service, and their limits hold from then on.
import { appendFile, mkdir, open, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { WorkQueue } from '../../shared/async/work_queue.ts';
import type { Clock, Timer } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Logger } from '../../shared/log.ts';
import type { LoggedService, RequestKeeper } from '../proxy/api.ts';
import { closeAll, type LogFile } from '../runtime/logs/log_segments.ts';
import type { KeptLogs } from './kept_logs.ts';
import { LostRequests } from './lost_requests.ts';
import { ignoreMissing } from './task_folder.ts';
import { labelText, parseLabel, requestsLabel, type TaskLabel } from './task_label.ts';

/** Lines wait so long, so that a service costs one write for many. */
const WRITE_DELAY_MS = 200;
/** Lines beyond this are lost while the disk is slow. */
const MAX_UNWRITTEN_BYTES = 16 * 1024 * 1024;
const FILE_BYTES = 8 * 1024 * 1024;
/** Of all newest files together. */
const TOTAL_BYTES = 64 * 1024 * 1024;
/** Kept logs expire by their last line, so a file must not grow for ever. */
const FILE_AGE_MS = 86_400_000;
const CHECK_PERIOD_MS = 10_000;
/** The id of the service, and the file's sequence, which is the time of its beginning. */
const FILE_NAME = /^([a-z0-9]+)\.(\d{1,15})\.log$/;

export interface RequestFilesDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly kept: Pick<KeptLogs, 'take'>;
}

/** Gets the lines of each write, with their line feeds. */
export type RequestListener = (serviceId: string, text: string) => void;

/** The log at one moment. */
export interface RequestSnapshot {
  /** The reader closes them. */
  readonly files: ReadonlyMap<string, { readonly label: TaskLabel; readonly file: LogFile }>;
  /** Files with a higher sequence began later. */
  readonly lastSequence: number;
}

interface NewestFile {
  readonly sequence: number;
  bytes: number;
  /** As it is on the disk. */
  label: TaskLabel | undefined;
  /** A crash or a full disk may have cut the last line. */
  mayBeCut: boolean;
}

export class RequestFiles implements RequestKeeper, Startable {
  readonly lost: LostRequests;
  private readonly dependencies: RequestFilesDependencies;
  private readonly directory: string;
  private readonly queue: WorkQueue;
  private readonly files = new Map<string, NewestFile>();
  private readonly listeners = new Set<RequestListener>();
  /** Undefined until the leader has sent a plan. */
  private services: ReadonlyMap<string, LoggedService> | undefined;
  private waiting = new Map<string, string[]>();
  private waitingBytes = 0;
  private lastSequence = 0;
  private writeTimer: Timer | undefined;
  private checkTimer: Timer | undefined;

  constructor(dependencies: RequestFilesDependencies, options: { readonly root: string }) {
    this.dependencies = dependencies;
    this.directory = join(options.root, 'requests');
    this.lost = new LostRequests(dependencies.clock, join(this.directory, 'lost.json'));
    this.queue = new WorkQueue((error) =>
      dependencies.log.warn({ error: errorMessage(error) }, 'cannot keep the access log'),
    );
  }

  /** Does not wait until the folder is read. */
  async start(): Promise<void> {
    this.lastSequence = this.dependencies.clock.now();
    this.queue.later(() => this.load());
    this.check();
  }

  async stop(): Promise<void> {
    this.checkTimer?.cancel();
    this.writeTimer?.cancel();
    this.queue.later(() => this.write());
    this.queue.later(() => this.lost.save());
    await this.queue.settled();
  }

  name(services: ReadonlyMap<string, LoggedService>): void {
    // A service that goes may have lines that wait, and those need its name.
    if ([...this.waiting.keys()].some((id) => !services.has(id))) {
      const before = this.services;
      this.queue.later(() => this.write(before));
    }
    this.services = services;
  }

  add(serviceId: string, time: string, text: string): void {
    if (this.waitingBytes > MAX_UNWRITTEN_BYTES) {
      this.noteLost(1, 'the disk was too slow');
      return;
    }
    const line = `${time} stdout F ${text}\n`;
    const lines = this.waiting.get(serviceId);
    if (lines === undefined) {
      this.waiting.set(serviceId, [line]);
    } else {
      lines.push(line);
    }
    this.waitingBytes += line.length;
    this.writeTimer ??= this.dependencies.clock.after(WRITE_DELAY_MS, () =>
      this.queue.later(() => this.write()),
    );
  }

  noteLost(count: number, reason: string): void {
    this.lost.add(count, reason);
  }

  /** Undefined for a service that has no domain and no newest file. */
  labelOf(id: string, services = this.services): TaskLabel | undefined {
    const service = services?.get(id);
    return service === undefined ? this.files.get(id)?.label : requestsLabel(service);
  }

  /**
   * Opens the newest files of some services. Each line is either in the snapshot or comes to the listener.
   * @param follower listens until its signal aborts
   */
  snapshot(
    isWanted: (label: TaskLabel) => boolean,
    follower?: { readonly listener: RequestListener; readonly signal: AbortSignal },
  ): Promise<RequestSnapshot> {
    return this.queue.run(async () => {
      await this.write();
      const files = new Map<string, { label: TaskLabel; file: LogFile }>();
      try {
        for (const [id, { sequence, bytes }] of this.files) {
          const label = this.labelOf(id);
          const handle =
            label && isWanted(label) && (await open(this.path(id, sequence)).catch(ignoreMissing));
          if (label && handle) {
            files.set(id, {
              label,
              file: { handle, sequence, inode: 0, from: 0, to: bytes, isCompressed: false },
            });
          }
        }
      } catch (error) {
        await closeAll([...files.values()].map(({ file }) => file));
        throw error;
      }
      if (follower?.signal.aborted === false) {
        this.listeners.add(follower.listener);
        follower.signal.addEventListener('abort', () => this.listeners.delete(follower.listener));
      }
      return { files, lastSequence: this.lastSequence };
    });
  }

  /** For a node that leaves its cluster. */
  eraseAll(): Promise<void> {
    return this.queue.run(async () => {
      this.waiting.clear();
      this.waitingBytes = 0;
      this.files.clear();
      this.lost.clear();
      await rm(this.directory, { recursive: true, force: true });
    });
  }

  private async load(): Promise<void> {
    await this.lost.load();
    for (const name of (await readdir(this.directory).catch(ignoreMissing)) ?? []) {
      const [, id, sequence] = FILE_NAME.exec(name) ?? [];
      if (id !== undefined) {
        const { size } = await stat(join(this.directory, name));
        const label = parseLabel((await readFile(this.labelPath(id), 'utf8').catch(ignoreMissing)) ?? '');
        this.files.set(id, { sequence: Number(sequence), bytes: size, label, mayBeCut: true });
        this.lastSequence = Math.max(this.lastSequence, Number(sequence));
      }
    }
  }

  private check(): void {
    const { clock } = this.dependencies;
    this.checkTimer = clock.after(CHECK_PERIOD_MS, () => this.check());
    this.queue.later(async () => {
      for (const [id, file] of this.files) {
        if (this.services?.has(id) === false || clock.now() - file.sequence > FILE_AGE_MS) {
          await this.handOver(id, file);
        }
      }
      await this.lost.save();
    });
  }

  /** Never rejects for a full disk. */
  private async write(services = this.services): Promise<void> {
    const { waiting } = this;
    this.waiting = new Map();
    this.waitingBytes = 0;
    this.writeTimer?.cancel();
    this.writeTimer = undefined;
    for (const [id, lines] of waiting) {
      const text = lines.join('');
      await this.append(id, text, this.labelOf(id, services)).catch((error: unknown) =>
        this.noteLost(lines.length, `the file could not be written (${errorMessage(error)})`),
      );
      for (const listener of this.listeners) {
        listener(id, text);
      }
    }
    let total = [...this.files.values()].reduce((sum, { bytes }) => sum + bytes, 0);
    const isLarge = ([, { bytes }]: readonly [string, NewestFile]) =>
      total > TOTAL_BYTES || bytes >= FILE_BYTES;
    for (const entry of [...this.files].filter(isLarge).sort(([, a], [, b]) => b.bytes - a.bytes)) {
      if (isLarge(entry)) {
        await this.handOver(...entry);
        total -= entry[1].bytes;
      }
    }
  }

  private async append(id: string, text: string, label: TaskLabel | undefined): Promise<void> {
    const file = this.files.get(id) ?? this.begin(id);
    if (file.bytes === 0 || file.mayBeCut) {
      await mkdir(this.directory, { recursive: true, mode: 0o700 });
    }
    const path = this.path(id, file.sequence);
    const whole = file.mayBeCut ? `\n${text}` : text;
    const mayBeShort = file.mayBeCut;
    file.mayBeCut = true;
    if (label !== undefined && labelText(label) !== (file.label && labelText(file.label))) {
      await writeFile(this.labelPath(id), labelText(label), { mode: 0o600 });
      file.label = label;
    }
    await appendFile(path, whole, { encoding: 'latin1', mode: 0o600 });
    file.bytes = mayBeShort ? (await stat(path)).size : file.bytes + whole.length;
    file.mayBeCut = false;
  }

  private begin(id: string): NewestFile {
    this.lastSequence = Math.max(this.lastSequence + 1, this.dependencies.clock.now());
    const file = { sequence: this.lastSequence, bytes: 0, label: undefined, mayBeCut: false };
    this.files.set(id, file);
    return file;
  }

  private async handOver(id: string, { sequence }: NewestFile): Promise<void> {
    const path = this.path(id, sequence);
    await this.dependencies.kept.take(id, [{ path, sequence, from: 0, isCompressed: false }], {
      isLast: false,
    });
    this.files.delete(id);
    await rm(path, { force: true });
    await rm(this.labelPath(id), { force: true });
  }

  private path(id: string, sequence: number): string {
    return join(this.directory, `${id}.${sequence}.log`);
  }

  private labelPath(id: string): string {
    return join(this.directory, `${id}.label`);
  }
}
