// Simulates the volumes and folders of one skeind. The real `DataMarks` guard them, and the real rule decides a prune.
import type { Clock } from '../../../shared/clock.ts';
import type { Logger } from '../../../shared/log.ts';
import { isTerminal, type Task } from '../../../shared/model/task.ts';
import type { NodeVolume, PathFinding } from '../../../shared/model/volumes/node_volumes.ts';
import { isFolder, WAITS_FOR_DATA } from '../../../shared/model/volumes/volume.ts';
import { dataUses } from '../../../shared/task_data.ts';
import type { VolumeSource } from '../../../worker/agent/volume_teller.ts';
import { FileWatch } from '../../../worker/volume/file_watch.ts';
import { DataMarks } from '../../../worker/volume/marks/data_marks.ts';
import { hasData, isKept } from '../../../worker/volume/marks/kept.ts';
import { hides } from '../../../worker/volume/marks/volume_notes.ts';
import type { ServerGuard } from '../../../worker/volume/databases/server_guard.ts';
import type { DatabaseWatch } from '../../../worker/volume/databases/database_watch.ts';
import type { Files } from './data_disk.ts';
import { hasFiles, type Machine, simulateDatabases } from './databases.ts';
import { SimMarkStorage } from './mark_storage.ts';

export class Volumes implements VolumeSource {
  readonly marks: DataMarks;
  readonly servers: ServerGuard;
  private readonly databases: DatabaseWatch;
  private readonly files: FileWatch;
  private readonly machine: Machine;
  private changed = (_isUrgent?: boolean): void => undefined;

  constructor(dependencies: { readonly clock: Clock; readonly log: Logger }, machine: Machine) {
    this.machine = machine;
    const { watch, guard } = simulateDatabases(dependencies, machine);
    this.servers = guard;
    this.databases = watch;
    watch.onChange(() => this.changed(true));
    if ([...machine.kept.values()].some(({ task }) => hasData(task))) {
      watch.wake();
    }
    this.files = new FileWatch({
      clock: dependencies.clock,
      hasEntries: async (name) => hasFiles(machine, name),
      onChange: (isUrgent) => this.changed(isUrgent),
    });
    this.marks = new DataMarks({ ...dependencies, storage: new SimMarkStorage(machine.data) });
  }

  async dataVolumes(): Promise<readonly NodeVolume[]> {
    const verdictOn = await this.databases.verdicts();
    const report = [...this.machine.data.visible.keys()]
      .filter((name) => !isFolder(name) || this.usersOf(name).length > 0)
      .map((name) => ({ name, createdAt: 0, usedAt: 0, ...verdictOn((path) => path === name) }));
    return this.files.describe(
      report,
      [],
      report.flatMap(({ name }) => this.usersOf(name)),
    );
  }

  async findPath(path: string): Promise<PathFinding> {
    const files = this.machine.data.visible.get(path);
    const dataId = files?.rows.length ? `${this.machine.name}:${files.inode}` : '';
    return {
      path,
      exists: files !== undefined,
      dataId,
      ...(files?.rows.length === 0 && { isEmptyFolder: true }),
    };
  }

  onChange(listener: () => void): () => void {
    this.changed = listener;
    return () => this.files.stop();
  }

  noteChange(): void {
    this.changed();
  }

  /** Makes what is missing, as a mount does. */
  mount(task: Task): void {
    for (const { name } of dataUses(task)) {
      this.machine.data.open(name);
      this.databases.wake();
      this.changed();
    }
  }

  /** For a move or a restore. */
  install(name: string, rows: readonly number[], arrivedBy: string): Files {
    const files = Object.assign(this.machine.data.install(name, rows), { arrivedBy });
    this.machine.data.arrivals.set(name, `${files.inode}`);
    this.changed();
    return files;
  }

  /** Like `volume rm`. @returns false if it is refused */
  remove(name: string): boolean {
    const { visible, noteFile, arrivals } = this.machine.data;
    const files = visible.get(name);
    if (files === undefined || isFolder(name) || this.usersOf(name).some(hasMounts)) {
      return false;
    }
    visible.delete(name);
    this.machine.data.sightings.delete(name);
    const last = noteFile.get(name);
    if (files.note !== undefined && !(last && hides(files.note, last))) {
      noteFile.set(name, { ...files.note, isRemoved: true });
    }
    if (files.arrivedBy !== undefined) {
      arrivals.delete(name);
    }
    this.changed();
    return true;
  }

  /** Like `volume prune --all`. */
  prune(): readonly string[] {
    return [...this.machine.data.visible]
      .filter(([name, files]) => !isKept(files) && this.remove(name))
      .map(([name]) => name);
  }

  private usersOf(name: string): readonly Task[] {
    return Array.from(this.machine.kept.values(), ({ task }) => task).filter(
      (task) => !isTerminal(task.status.state) && dataUses(task).some((use) => use.name === name),
    );
  }
}

function hasMounts({ status }: Task): boolean {
  return status.errorCode !== WAITS_FOR_DATA;
}
