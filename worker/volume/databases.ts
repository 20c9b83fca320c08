// Tells a database's files from other data, by names that its server always makes. It reads no file, and follows no link
// inside the data.
import { opendir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock, Timer } from '../../shared/clock.ts';
import type { Task } from '../../shared/model/task.ts';
import type { NodeVolume } from '../../shared/model/volumes/node_volumes.ts';
import { dataUses } from '../../shared/task_data.ts';
import type { LocalVolume } from './api.ts';
import { hasEntries } from './folder_facts.ts';

const DATABASE_FILES: ReadonlySet<string> = new Set([
  // PostgreSQL
  'PG_VERSION',
  // MySQL and MariaDB
  'ibdata1',
  'aria_log_control',
  // MongoDB
  'WiredTiger',
  // Redis and Valkey
  'dump.rdb',
  'appendonly.aof',
  'appendonlydir',
  // SQL Server
  'master.mdf',
  // CouchDB
  '_dbs.couch',
  // InfluxDB
  'influxd.bolt',
  // Elasticsearch and OpenSearch
  'node.lock',
  // Prometheus
  'chunks_head',
]);
/** PostgreSQL 18 has its files in `18/docker`. */
const MAX_DEPTH = 2;
/** A folder with files, or with more folders than this, belongs to an application. What lies below is not its database. */
const MAX_WRAPPED = 4;
/** Of one folder. MySQL has an entry for each schema and each binary log. */
const MAX_ENTRIES = 2_000;
/** The leader lets a second copy of a program wait three seconds for the report. */
const LOOK_MS = 1_000;
/** Some file systems keep whole seconds. */
const TIME_STEP_MS = 1_000;

interface Look {
  /** Undefined: there are no files yet. */
  readonly isDatabase: boolean | undefined;
  /** The answer holds until one of these changes. */
  readonly folders: readonly string[];
}

export async function lookAt(folder: string, depth = 0): Promise<Look> {
  const inner: string[] = [];
  let entries = 0;
  for await (const entry of await opendir(folder)) {
    if (DATABASE_FILES.has(entry.name)) {
      return { isDatabase: true, folders: [folder] };
    }
    if (!entry.name.startsWith('.') && entry.name !== 'lost+found') {
      entries += 1;
      inner.push(...(entry.isDirectory() ? [entry.name] : []));
    }
    if (entries >= MAX_ENTRIES) {
      break;
    }
  }
  const isWrapper = depth < MAX_DEPTH && entries === inner.length && entries <= MAX_WRAPPED;
  const folders = [folder];
  for (const name of isWrapper ? inner : []) {
    const below = await lookAt(join(folder, name), depth + 1).catch(() => undefined);
    folders.push(...(below?.folders ?? []));
    if (below?.isDatabase) {
      return { isDatabase: true, folders };
    }
  }
  return { isDatabase: entries === 0 ? undefined : false, folders };
}

interface WatchedData {
  readonly name: string;
  readonly path: string;
  /** A task writes it, so it may become a database at any time. */
  readonly isWritten: boolean;
}

/** Looks in the background, at one path at a time, so that a path that hangs takes only one thread. */
export class DatabaseWatch {
  private readonly clock: Clock;
  private readonly onChange: () => void;
  private readonly looks = new Map<
    string,
    Look & { readonly at: number; readonly hasFiles: boolean | undefined }
  >();
  private data: readonly WatchedData[] = [];
  private timer: Timer | undefined;
  private isLooking = false;

  constructor(dependencies: { readonly clock: Clock; readonly onChange: () => void }) {
    this.clock = dependencies.clock;
    this.onChange = dependencies.onChange;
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
      const { isDatabase, hasFiles } = this.looks.get(told.name) ?? {};
      return {
        ...told,
        ...(isDatabase !== undefined && { isDatabase }),
        ...(hasFiles !== undefined && { hasFiles }),
      };
    });
  }

  stop(): void {
    this.follow([]);
  }

  private follow(data: readonly WatchedData[]): void {
    this.data = data;
    const names = new Set(data.map(({ name }) => name));
    for (const name of [...this.looks.keys()].filter((one) => !names.has(one))) {
      this.looks.delete(name);
    }
    void this.lookAtAll(data);
  }

  private async lookAtAll(data: readonly WatchedData[]): Promise<void> {
    if (this.isLooking) {
      return;
    }
    this.isLooking = true;
    this.timer?.cancel();
    for (const one of data) {
      await this.refresh(one);
    }
    this.isLooking = false;
    const due = () => this.data.filter(({ name, isWritten }) => isWritten || !this.looks.has(name));
    if (due().length > 0) {
      this.timer = this.clock.after(LOOK_MS, () => void this.lookAtAll(due()));
    }
  }

  private async refresh({ name, path }: WatchedData): Promise<void> {
    const before = this.looks.get(name);
    if (before !== undefined && !(await hasChanged(before.folders, before.at - TIME_STEP_MS))) {
      return;
    }
    const at = this.clock.now();
    const look = await lookAt(path).catch((): Look => ({ isDatabase: undefined, folders: [path] }));
    const hasFiles = await hasEntries(path).catch(() => undefined);
    this.looks.set(name, { ...look, at, hasFiles });
    if (look.isDatabase !== before?.isDatabase || hasFiles !== before?.hasFiles) {
      this.onChange();
    }
  }
}

async function hasChanged(folders: readonly string[], since: number): Promise<boolean> {
  for (const folder of folders) {
    const found = await stat(folder).catch(() => undefined);
    if (found === undefined || found.ctimeMs >= since) {
      return true;
    }
  }
  return false;
}
