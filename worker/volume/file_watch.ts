// Tells whether the local data of this node has files. It looks in the background, at one path at a time, so that a path
// that hangs takes only one thread.
import type { Clock, Timer } from '../../shared/clock.ts';
import type { Task } from '../../shared/model/task.ts';
import type { NodeVolume } from '../../shared/model/volumes/node_volumes.ts';
import { dataUses } from '../../shared/task_data.ts';
import type { LocalVolume } from './api.ts';

/** Between two looks at empty data that a task writes. */
const LOOK_MS = 1_000;
/** A new task makes its first files within this time. Until then, "empty" would be outdated before the leader heard it. */
const FIRST_FILES_MS = 2_000;
/** A backup causes reports with each part. A volume that had files so recently, and was not used since, is not opened again. */
const TRUSTED_MS = 60_000;

interface WatchedData {
  readonly name: string;
  readonly path: string;
  readonly isWritten: boolean;
  /** Changes when a volume is made or used. Empty for a folder, whose uses nobody notes. */
  readonly use: string;
}

export interface FileWatchDependencies {
  readonly clock: Clock;
  readonly hasEntries: (path: string) => Promise<boolean>;
  /** It is urgent if a task has written its first files, because the next deploy may leave them behind. */
  readonly onChange: (isUrgent: boolean) => void;
}

export class FileWatch {
  private readonly dependencies: FileWatchDependencies;
  /** Undefined: the path cannot be read, or its first task has only just begun. */
  private readonly found = new Map<string, boolean | undefined>();
  private readonly firstWrittenAt = new Map<string, number>();
  private readonly looks = new Map<string, { readonly use: string; readonly at: number }>();
  private data: readonly WatchedData[] = [];
  private timer: Timer | undefined;
  private isLooking = false;

  constructor(dependencies: FileWatchDependencies) {
    this.dependencies = dependencies;
  }

  /** Adds what it has seen to a report, and watches the local data of that report from now on. */
  describe(
    report: readonly NodeVolume[],
    volumes: readonly LocalVolume[],
    tasks: readonly Task[],
  ): readonly NodeVolume[] {
    const paths = new Map(volumes.map(({ name, mountpoint }) => [name, mountpoint]));
    const uses = tasks.flatMap(dataUses).filter(({ isWritten }) => isWritten);
    const written = new Set(uses.map(({ name }) => name));
    this.follow(
      report
        .filter(({ storage }) => storage === undefined)
        .map(({ name, createdAt, usedAt }) => ({
          name,
          path: paths.get(name) ?? name,
          isWritten: written.has(name),
          use: paths.has(name) ? `${createdAt} ${usedAt}` : '',
        })),
    );
    return report.map((told) => {
      const hasFiles = this.found.get(told.name);
      return hasFiles === undefined ? told : { ...told, hasFiles };
    });
  }

  stop(): void {
    this.follow([]);
  }

  private follow(data: readonly WatchedData[]): void {
    this.data = data;
    const names = new Set(data.map(({ name }) => name));
    for (const name of [...this.found.keys()].filter((one) => !names.has(one))) {
      this.found.delete(name);
      this.firstWrittenAt.delete(name);
      this.looks.delete(name);
    }
    void this.lookAt(data.filter((one) => !this.hadFilesJustNow(one)));
  }

  private hadFilesJustNow({ name, use }: WatchedData): boolean {
    const look = this.looks.get(name);
    const isRecent = look !== undefined && this.dependencies.clock.monotonic() - look.at < TRUSTED_MS;
    return this.found.get(name) === true && isRecent && use !== '' && look.use === use;
  }

  private async lookAt(data: readonly WatchedData[]): Promise<void> {
    if (this.isLooking) {
      return;
    }
    this.isLooking = true;
    this.timer?.cancel();
    for (const one of data) {
      const { name, isWritten } = one;
      const before = this.found.get(name);
      const hasFiles = await this.hasFiles(one);
      this.found.set(name, hasFiles);
      this.looks.set(name, { use: one.use, at: this.dependencies.clock.monotonic() });
      if (hasFiles !== before) {
        this.dependencies.onChange(isWritten && hasFiles === true);
      }
    }
    this.isLooking = false;
    const due = () =>
      this.data.filter(({ name, isWritten }) => (isWritten ? !this.found.get(name) : !this.found.has(name)));
    if (due().length > 0) {
      this.timer = this.dependencies.clock.after(LOOK_MS, () => void this.lookAt(due()));
    }
  }

  private async hasFiles({ name, path, isWritten }: WatchedData): Promise<boolean | undefined> {
    const { clock, hasEntries } = this.dependencies;
    const since = this.firstWrittenAt.get(name) ?? clock.monotonic();
    if (isWritten) {
      this.firstWrittenAt.set(name, since);
    }
    const isTooEarly = isWritten && clock.monotonic() < since + FIRST_FILES_MS;
    const hasFiles = await hasEntries(path).catch(() => undefined);
    return hasFiles === false && isTooEarly ? undefined : hasFiles;
  }
}
