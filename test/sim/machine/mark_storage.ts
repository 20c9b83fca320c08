// Keeps the notes of `DataMarks` on a simulated machine, in the same places as `DiskMarkStorage`.
import type { MarkCount } from '../../../shared/model/volumes/mark.ts';
import { isFolder } from '../../../shared/model/volumes/volume.ts';
import {
  type DataNote,
  type DataSight,
  type MarkStorage,
  MIRRORED_PLACE,
} from '../../../worker/volume/marks/api.ts';
import { allNotes, noteOfVolume } from '../../../worker/volume/marks/volume_notes.ts';
import type { DataDisk, Files } from './data_disk.ts';

export class SimMarkStorage implements MarkStorage {
  private readonly disk: DataDisk;

  constructor(disk: DataDisk) {
    this.disk = disk;
  }

  async notes(): Promise<ReadonlyMap<string, DataNote>> {
    return allNotes(this.disk.visible, this.disk.noteFile);
  }

  async look(name: string): Promise<DataSight> {
    const files = this.disk.visible.get(name);
    const last = this.disk.noteFile.get(name);
    return {
      note: isFolder(name) ? last : noteOfVolume(files, last),
      place: files && placeOf(files),
      arrival: this.disk.arrivals.get(name),
    };
  }

  async isEmpty(name: string): Promise<boolean> {
    const files = this.disk.visible.get(name);
    return files?.rows.length === 0 && files.mirror === undefined;
  }

  async write(name: string, { trouble, ...note }: DataNote): Promise<void> {
    const files = isFolder(name) ? undefined : this.disk.visible.get(name);
    if (files !== undefined && trouble === undefined && !note.isRemoved) {
      files.note = note;
    }
    this.disk.noteFile.set(name, note);
  }

  async readCount(name: string): Promise<MarkCount | undefined> {
    return isFolder(name) ? this.disk.folderCounts.get(name) : this.disk.visible.get(name)?.count;
  }

  async writeCount(name: string, counted: MarkCount): Promise<void> {
    if (isFolder(name)) {
      this.disk.folderCounts.set(name, counted);
    } else {
      this.disk.open(name).count = counted;
    }
  }

  async writeArrival(name: string, place: string | undefined): Promise<void> {
    if (place === undefined) {
      this.disk.arrivals.delete(name);
    } else {
      this.disk.arrivals.set(name, place);
    }
  }

  async takeBack(aside: string, name: string, id: string): Promise<void> {
    const { visible } = this.disk;
    const chosen = visible.get(aside);
    if (chosen !== undefined) {
      this.disk.setAside(name, id);
      visible.set(name, chosen);
      visible.delete(aside);
    }
  }

  async keep(name: string): Promise<void> {
    const files = this.disk.visible.get(name);
    if (files !== undefined && files.note === undefined) {
      files.isWritten = true;
    }
  }
}

function placeOf({ inode, mirror, isBound }: Files): string | undefined {
  return mirror === undefined ? `${inode}` : isBound && MIRRORED_PLACE;
}
