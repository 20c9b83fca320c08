// Keeps the notes of `DataMarks` on a simulated machine, in the same places as `DiskMarkStorage`.
import { isFolder } from '../../../shared/model/volumes/volume.ts';
import type { DataNote, DataSight, MarkStorage } from '../../../worker/volume/marks/api.ts';
import type { DataDisk } from './data_disk.ts';

export class SimMarkStorage implements MarkStorage {
  private readonly disk: DataDisk;

  constructor(disk: DataDisk) {
    this.disk = disk;
  }

  async notes(): Promise<ReadonlyMap<string, DataNote>> {
    const notes = new Map(this.disk.noteFile);
    for (const [name, { note }] of this.disk.visible) {
      if (note !== undefined) {
        notes.set(name, note);
      } else if (!isFolder(name) && notes.get(name)?.isLeft) {
        notes.delete(name);
      }
    }
    return notes;
  }

  async look(name: string): Promise<DataSight> {
    const files = this.disk.visible.get(name);
    return {
      note: isFolder(name) ? this.disk.noteFile.get(name) : files?.note,
      place: files && `${files.inode}`,
    };
  }

  async isEmpty(name: string): Promise<boolean> {
    return this.disk.visible.get(name)?.rows.length === 0;
  }

  async write(name: string, note: DataNote): Promise<void> {
    const files = isFolder(name) ? undefined : this.disk.visible.get(name);
    if (files !== undefined) {
      files.note = note;
    }
    if (isFolder(name) || (files === undefined && note.isRemoved)) {
      this.disk.noteFile.set(name, note);
    } else {
      this.disk.noteFile.delete(name);
    }
  }

  async keep(name: string): Promise<void> {
    const files = this.disk.visible.get(name);
    if (files !== undefined && files.note === undefined) {
      files.isWritten = true;
    }
  }
}
