// Forwards one container's log to one sink. conmon writes the log whatever happens here, so a slow sink never holds up the
// container. The position is saved, and the next skeind goes on from there.
import { type FSWatcher, watch } from 'node:fs';
import { join } from 'node:path';
import { PassLoop } from '../../../../shared/async/pass_loop.ts';
import { endsWithin } from '../../../../shared/async/time_limit.ts';
import { errorMessage } from '../../../../shared/errors.ts';
import type { LogLine } from '../cri_log.ts';
import type { LogSink } from '../drivers/api.ts';
import type { LogFiles } from '../log_rotation.ts';
import { LOG_FILE } from '../log_segments.ts';
import { Delivery, type DeliveryDependencies } from './delivery.ts';
import { LogBacklog } from './log_backlog.ts';
import { type LogPosition, loadPosition, savePosition } from './log_position.ts';

/** The first line after a pause is sent at once. Lines of a busy log share a pass. */
const SENDING = { gapMs: 200, retryMs: 5_000 } as const;
/** If skeind is killed, the lines of this last span are sent twice. */
const SAVING = { gapMs: 1_000, retryMs: 60_000 } as const;
/** At a stop, the lines that are on their way get this long, so that they are not sent twice. */
const STOP_GRACE_MS = 1_000;

export interface ForwarderDependencies extends Omit<DeliveryDependencies, 'openSink'> {
  readonly files: LogFiles;
}

/** Where the lines of one container go. */
export interface LogRoute {
  /** Its name in the log's directory. */
  readonly positionFile: string;
  readonly openSink: () => Promise<LogSink>;
  /** Called after the last line of a removed container. Must not reject. */
  readonly discard?: () => Promise<void>;
}

export class LogForwarder {
  readonly route: LogRoute;
  /** True once it has sent the lines that it found at its start. */
  hasCaughtUp = false;
  private readonly dependencies: ForwarderDependencies;
  private readonly positionPath: string;
  private readonly backlog: LogBacklog;
  private readonly delivery: Delivery;
  private readonly sending: PassLoop;
  private readonly saving: PassLoop;
  private readonly abort = new AbortController();
  private loading: Promise<void> | undefined;
  private unsaved: LogPosition | undefined;
  private watcher: FSWatcher | undefined;
  /** Replaced at each start and end of the container, so that a pass sees whether one came meanwhile. */
  private run = { isEnded: false };
  /** Set once the container is removed. */
  private onDrained: (() => void) | undefined;

  constructor(dependencies: ForwarderDependencies, route: LogRoute) {
    const { clock, log, files } = dependencies;
    this.dependencies = dependencies;
    this.positionPath = join(files.directory, route.positionFile);
    this.route = route;
    this.backlog = new LogBacklog({
      files,
      onGap: () => log.warn({}, 'log lines are lost: the log was rotated before they were sent'),
    });
    this.delivery = new Delivery({ ...dependencies, openSink: route.openSink });
    this.sending = new PassLoop({ clock, log, pass: () => this.pass() }, SENDING);
    this.saving = new PassLoop({ clock, log, pass: () => this.save() }, SAVING);
  }

  get problem(): string | undefined {
    return this.delivery.problem;
  }

  /** Sends what is new. While the container runs, it goes on doing so. */
  follow({ isEnded }: { readonly isEnded: boolean }): void {
    this.run = { isEnded };
    this.sending.wake();
  }

  /** When this resolves, the log's directory may be deleted. The remaining lines are sent from open files. */
  async detach(onDrained: () => void): Promise<void> {
    await this.saving.stop();
    await this.load();
    await this.backlog.pin();
    this.onDrained = onDrained;
    this.follow({ isEnded: true });
  }

  async stop(): Promise<void> {
    const { clock, log } = this.dependencies;
    const stopped = this.sending.stop();
    if (this.problem === undefined) {
      await endsWithin(clock, STOP_GRACE_MS, stopped);
    }
    this.abort.abort();
    await stopped;
    await this.saving.stop();
    await Promise.all([this.release(), this.save()]).catch((error: unknown) =>
      log.warn({ error: errorMessage(error) }, 'cannot save how far a log was sent'),
    );
  }

  private async pass(): Promise<void> {
    const { run } = this;
    await this.load();
    if (!run.isEnded) {
      this.watchOnce();
    }
    for await (const lines of this.backlog.read()) {
      await this.send(lines);
      if (this.sending.stopped) {
        return;
      }
    }
    if (run.isEnded && run === this.run) {
      const last = this.backlog.end();
      if (last.length > 0) {
        await this.send(last);
      }
      if (run === this.run) {
        this.onDrained?.();
        await this.release();
      }
    }
    this.hasCaughtUp = true;
  }

  private async send(lines: readonly LogLine[]): Promise<void> {
    await this.delivery.deliver(lines, this.abort.signal);
    this.unsaved = this.backlog.position();
    this.saving.wake();
  }

  /** The first change ends the watch, because a busy container would wake skeind with each line. */
  private watchOnce(): void {
    const changed = (): void => {
      this.unwatch();
      this.sending.wake();
    };
    try {
      this.watcher ??= watch(this.dependencies.files.directory, { persistent: false }, (_event, name) => {
        if (name === LOG_FILE) {
          changed();
        }
      }).on('error', changed);
    } catch {
      // The host has no watches left. The passes poll.
      changed();
    }
  }

  private unwatch(): void {
    this.watcher?.close();
    this.watcher = undefined;
  }

  private load(): Promise<void> {
    this.loading ??= loadPosition(this.positionPath).then(
      (position) => position && this.backlog.seek(position),
      (error: unknown) => {
        this.loading = undefined;
        throw error;
      },
    );
    return this.loading;
  }

  private async save(): Promise<void> {
    const position = this.unsaved;
    if (position !== undefined && this.onDrained === undefined) {
      await savePosition(this.positionPath, position);
      this.unsaved = this.unsaved === position ? undefined : this.unsaved;
    }
  }

  private async release(): Promise<void> {
    this.unwatch();
    await Promise.all([this.backlog.close(), this.delivery.close()]);
  }
}
