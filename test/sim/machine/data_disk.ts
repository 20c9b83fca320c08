// Simulates the disk that holds a machine's volumes and bound folders. It outlives processes, power losses and the
// machine's membership. A boot may leave it unmounted.
import type { MarkCount } from '../../../shared/model/volumes/mark.ts';
import type { Sighting } from '../../../worker/volume/databases/api.ts';
import type { DataNote } from '../../../worker/volume/marks/api.ts';

/** The content of one volume or folder. A container keeps the one that it was started on. */
export interface Files {
  readonly inode: number;
  rows: readonly number[];
  /** A health check has stopped the first import, and the next server skips it. */
  isImportCut?: true;
  /** These three are in the record of a volume. */
  note?: DataNote;
  isWritten?: true;
  arrivedBy?: string;
  /** Beside that record. */
  count?: MarkCount;
  /** The id of the mirrored disk that has its rows. They show only while it is bound. */
  mirror?: string;
  isBound?: true;
}

export class DataDisk {
  /** The node's own notes. They are on the system's disk. */
  readonly noteFile = new Map<string, DataNote>();
  readonly folderCounts = new Map<string, MarkCount>();
  readonly sightings = new Map<string, Sighting>();
  readonly arrivals = new Map<string, string>();
  readonly mounted = new Map<string, Files>();
  /** What is written to the bare mount point while the disk is missing. The disk hides it again. */
  private readonly bare = new Map<string, Files>();
  isMissing = false;
  private inodes = 0;

  get visible(): Map<string, Files> {
    return this.isMissing ? this.bare : this.mounted;
  }

  /** As a snapshot or a clone has it. Files keep their inodes. */
  copy(): DataDisk {
    return new DataDisk().load(this);
  }

  /** Replaces all content by a copy. Later files get inodes that this disk never had, because of their time of birth. */
  load(other: DataDisk): this {
    const inodes = Math.max(this.inodes, other.inodes);
    return Object.assign(this, structuredClone({ ...other }), { inodes });
  }

  /** Also if they are hidden, or their disk is missing. */
  has(name: string, files: Files | undefined): boolean {
    return files !== undefined && [this.mounted, this.bare].some((all) => all.get(name) === files);
  }

  /** Makes the volume or folder if it is not there. */
  open(name: string): Files {
    return this.visible.get(name) ?? this.install(name, []);
  }

  /** A mark counts only under the name that got it. */
  setAside(name: string, id: string): void {
    const files = this.visible.get(name);
    if (files !== undefined) {
      delete files.note;
      files.isWritten = true;
      this.visible.set(`${name}.before-${id.slice(0, 8)}`, files);
      this.visible.delete(name);
    }
  }

  /** Takes the place of what had this name. */
  install(name: string, rows: readonly number[]): Files {
    this.inodes += 1;
    const files = { inode: this.inodes, rows };
    this.visible.set(name, files);
    return files;
  }
}
