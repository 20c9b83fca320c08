// Tells whether the local data of this node has files. It looks in the background, at one path at a time, so that a path
// that hangs takes only one thread.
import type { Clock, Timer } from '../../shared/clock.ts';
import type { Task } from '../../shared/model/task.ts';
import type { NodeVolume } from '../../shared/model/volumes/node_volumes.ts';
import { dataUses } from '../../shared/task_data.ts';
import type { LocalVolume } from './api.ts';
import { hasEntries } from './folder_facts.ts';

/** Between two looks at empty data that a task writes. */
const LOOK_MS = 1_000;

interface WatchedData {
  readonly name: string;
  readonly path: string;
  readonly isWritten: boolean;
}

export class FileWatch {
  private readonly dependencies: { readonly clock: Clock; readonly onChange: () => void };
  /** Undefined: the path cannot be read. */
  private readonly found = new Map<string, boolean | undefined>();
  private data: readonly WatchedData[] = [];
  private timer: Timer | undefined;
  private isLooking = false;

  constructor(dependencies: FileWatch['dependencies']) {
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
        .map(({ name }) => ({ name, path: paths.get(name) ?? name, isWritten: written.has(name) })),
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
    }
    void this.lookAt(data);
  }

  private async lookAt(data: readonly WatchedData[]): Promise<void> {
    if (this.isLooking) {
      return;
    }
    this.isLooking = true;
    this.timer?.cancel();
    for (const { name, path } of data) {
      const before = this.found.get(name);
      const hasFiles = await hasEntries(path).catch(() => undefined);
      this.found.set(name, hasFiles);
      if (hasFiles !== before) {
        this.dependencies.onChange();
      }
    }
    this.isLooking = false;
    const due = () =>
      this.data.filter(({ name, isWritten }) => (isWritten ? !this.found.get(name) : !this.found.has(name)));
    if (due().length > 0) {
      this.timer = this.dependencies.clock.after(LOOK_MS, () => void this.lookAt(due()));
    }
  }
}
