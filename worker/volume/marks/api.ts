// What a node notes about a volume or bound folder, and the storage of those notes.
import type { DataMark, MarkCount } from '../../../shared/model/volumes/mark.ts';

/** The place of a volume on a mirrored disk, while that is open. */
export const MIRRORED_PLACE = 'mirror';

export interface DataNote {
  readonly mark: DataMark;
  /** Identifies the folder that had the files. Empty if that cannot be known. */
  readonly place: string;
  /** The folders that tasks wrote before. One of them hides the present one when a missing disk is mounted again. */
  readonly formerPlaces?: readonly string[];
  /** The folder had no files when its last task ended. Absent while a task may write. */
  readonly wasEmpty?: true;
  /** The copy is no home any more. */
  readonly isLeft?: true;
  /** A person has deleted the volume. The note stays, so that the leader does not take that for a missing disk. */
  readonly isRemoved?: true;
  /** Never stored. The volume that has this mark is absent, or another one hides it. */
  readonly trouble?: 'missing' | 'other';
}

export interface DiskCount extends MarkCount {
  /** A store has had a higher counter, so this disk is no home, whatever a restored state says. */
  readonly isBehind?: true;
}

/** What the node has under a name now. */
export interface DataSight {
  readonly note: DataNote | undefined;
  /** See `DataNote`. Undefined if the volume or folder does not exist. */
  readonly place: string | undefined;
  /** The place of the files that a move or a restore has brought last. They get their mark only later. */
  readonly arrival: string | undefined;
}

export interface MarkStorage {
  /** By name. It must not touch a bound folder, because that may hang. */
  notes(): Promise<ReadonlyMap<string, DataNote>>;
  look(name: string): Promise<DataSight>;
  isEmpty(name: string): Promise<boolean>;
  /** Resolves when the note is on the disk. */
  write(name: string, note: DataNote): Promise<void>;
  /** It must not touch a bound folder either. */
  readCount(name: string): Promise<DiskCount | undefined>;
  /** Resolves when the counter is on the disk. It is apart from the note, because release 1.2.0 would drop it there. */
  writeCount(name: string, counted: DiskCount): Promise<void>;
  /** @param place undefined: forget it */
  writeArrival(name: string, place: string | undefined): Promise<void>;
  /** Gives files that were set aside their name back, if they exist. Files that have the name are set aside under this id. */
  takeBack(aside: string, name: string, id: string): Promise<void>;
  /** Notes that a service writes this volume, so that no prune deletes it. */
  keep(name: string): Promise<void>;
}
