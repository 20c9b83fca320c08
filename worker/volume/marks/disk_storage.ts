// Keeps the notes on this node's disk. A volume's note is in its record, and a file of the root has a copy. skein writes
// nothing into a bound folder, so that note is only in the file. A volume's counter is beside its record, and those of
// folders are in another file of the root.
import { rename, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { syncDirectory, writeDurably } from '../../../shared/durable_file.ts';
import type { Logger } from '../../../shared/log.ts';
import { MAX_TOLD_MARKS } from '../../../shared/model/volumes/mark.ts';
import { isFolder } from '../../../shared/model/volumes/volume.ts';
import { planOf } from '../../../shared/model/volumes/volume_options.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { mountedOf } from '../../kernel/mounts/mount_table.ts';
import type { LocalVolume } from '../api.ts';
import { hasEntries, storageAt } from '../folder_facts.ts';
import type { LocalVolumes } from '../local_volumes.ts';
import { asideSuffix } from '../replacements.ts';
import { readIfThere } from '../volume_records.ts';
import { type DataNote, type DataSight, type DiskCount, type MarkStorage, MIRRORED_PLACE } from './api.ts';
import { NoteFile } from './note_file.ts';
import { readCount, readNote } from './read_note.ts';
import { allNotes, hides, noteOfVolume } from './volume_notes.ts';

const COUNT_FILE = 'count.json';

export class DiskMarkStorage implements MarkStorage {
  private readonly volumes: LocalVolumes;
  private readonly file: NoteFile<DataNote>;
  private readonly arrivals: NoteFile<string>;
  private readonly folderCounts: NoteFile<DiskCount>;

  constructor(
    dependencies: { readonly log: Logger; readonly volumes: LocalVolumes },
    options: { readonly root: string },
  ) {
    this.volumes = dependencies.volumes;
    this.file = new NoteFile(dependencies, {
      path: join(options.root, 'data-marks.json'),
      read: readNote,
      kindOf: (name, note) => (note.isRemoved ? 'removed' : kindOfData(name)),
    });
    this.arrivals = new NoteFile(dependencies, {
      path: join(options.root, 'data-arrivals.json'),
      read: (value) => (typeof value === 'string' ? value : undefined),
      kindOf: kindOfData,
    });
    this.folderCounts = new NoteFile(dependencies, {
      path: join(options.root, 'data-counts.json'),
      read: readCount,
      kindOf: kindOfData,
      limit: MAX_TOLD_MARKS,
    });
    this.volumes.replacements.onInstalled(async (volume) =>
      this.writeArrival(volume.name, await placeOfVolume(volume)),
    );
    this.volumes.onRemoved(async ({ name, note, arrivedBy }) => {
      const last = (await this.file.all()).get(name);
      if (note !== undefined && !(last && hides(note, last))) {
        await this.file.put(name, { ...note, isRemoved: true });
      }
      if (arrivedBy !== undefined) {
        await this.writeArrival(name, undefined);
      }
    });
  }

  async notes(): Promise<ReadonlyMap<string, DataNote>> {
    return allNotes(
      new Map((await this.volumes.list()).map((one) => [one.name, one])),
      await this.file.all(),
    );
  }

  async look(name: string): Promise<DataSight> {
    const arrival = (await this.arrivals.all()).get(name);
    if (isFolder(name)) {
      return { note: (await this.file.all()).get(name), place: await placeOf(name), arrival };
    }
    const volume = await this.volumes.find(name);
    return {
      note: noteOfVolume(volume, (await this.file.all()).get(name)),
      place: volume && (await placeOfVolume(volume)),
      arrival,
    };
  }

  async isEmpty(name: string): Promise<boolean> {
    const volume = isFolder(name) ? undefined : await this.volumes.find(name);
    const path = isFolder(name) ? name : volume?.mountpoint;
    if (path === undefined || hasFileSystem(volume)) {
      return false;
    }
    return (await stat(path)).isDirectory() && !(await hasEntries(path));
  }

  async write(name: string, { trouble, ...note }: DataNote): Promise<void> {
    if (!isFolder(name) && trouble === undefined && !note.isRemoved) {
      await this.annotate(name, note);
    } else if (!isFolder(name) || note.isLeft || (await storageAt(name)) === 'local') {
      await this.file.put(name, note);
    }
  }

  async readCount(name: string): Promise<DiskCount | undefined> {
    if (isFolder(name)) {
      return (await this.folderCounts.all()).get(name);
    }
    const text = await readIfThere(this.countPath(name));
    return text === undefined ? undefined : parseCount(text);
  }

  async writeCount(name: string, counted: DiskCount): Promise<void> {
    if (isFolder(name)) {
      await this.folderCounts.put(name, counted);
    } else {
      await writeDurably(this.countPath(name), JSON.stringify(counted));
    }
  }

  writeArrival(name: string, place: string | undefined): Promise<void> {
    return this.arrivals.put(name, place);
  }

  async takeBack(aside: string, name: string, id: string): Promise<void> {
    if (!isFolder(name)) {
      return this.volumes.replacements.takeBack(aside, name, id);
    }
    if ((await placeOf(aside)) === undefined) {
      return;
    }
    if ((await placeOf(name)) !== undefined) {
      await rename(name, `${name}${asideSuffix(id)}`);
    }
    await rename(aside, name);
    await syncDirectory(dirname(name));
  }

  async keep(name: string): Promise<void> {
    const volume = await this.volumes.find(name);
    if (volume !== undefined && volume.note === undefined && !volume.isWritten) {
      await this.volumes.annotate(name, { isWritten: true });
    }
  }

  private countPath(name: string): string {
    return join(this.volumes.folderOf(name), COUNT_FILE);
  }

  /** In this order, a power cut cannot leave a copy with an earlier mark, which would make the volume look like another. */
  private async annotate(name: string, note: DataNote): Promise<void> {
    const last = (await this.file.all()).get(name);
    if (last !== undefined && hides(note, last)) {
      await this.file.put(name, undefined);
    }
    if (await this.volumes.annotate(name, { note })) {
      await this.file.put(name, note);
    }
  }
}

/** A damaged file is no counter. The task then waits for a person, which loses no data. */
function parseCount(text: string): DiskCount | undefined {
  try {
    return readCount(JSON.parse(text));
  } catch {
    return undefined;
  }
}

/** The time of birth tells a folder from another one with its inode. The number of a device may change with each boot. */
async function placeOf(path: string): Promise<string | undefined> {
  try {
    const { ino, birthtimeNs } = await stat(path, { bigint: true });
    return `${ino}:${birthtimeNs}`;
  } catch (error) {
    if (hasErrno(error, 'ENOENT', 'ENOTDIR')) {
      return undefined;
    }
    throw error;
  }
}

/** The files of a volume with a file system are only there while it is mounted. */
async function placeOfVolume(volume: LocalVolume): Promise<string | undefined> {
  if (volume.mirror !== undefined) {
    return (await mountedOf([volume.mountpoint])).size > 0 ? MIRRORED_PLACE : undefined;
  }
  const place = await placeOf(volume.mountpoint);
  return place !== undefined && hasFileSystem(volume) ? '' : place;
}

function kindOfData(name: string): string {
  return isFolder(name) ? 'folder' : 'volume';
}

function hasFileSystem(volume: LocalVolume | undefined): boolean {
  return volume !== undefined && (volume.mirror ?? planOf(volume).fileSystem) !== undefined;
}
