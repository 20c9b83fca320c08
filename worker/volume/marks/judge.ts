// Compares the data that a node has with the data that a task last wrote. Pure.
import {
  type DataMark,
  type DataTrouble,
  type ExpectedData,
  isEarlierMark,
  isSameMark,
} from '../../../shared/model/volumes/mark.ts';
import { dataText, isFolder } from '../../../shared/model/volumes/volume.ts';
import type { DataNote, DataSight } from './api.ts';

/** Each restore of a folder adds one. */
const MAX_FORMER_PLACES = 8;
const TROUBLE_TEXT: Readonly<Record<DataTrouble, string>> = {
  missing: 'is missing on this node',
  older: 'is an older copy on this node',
  other: 'on this node is not the one that was last written',
};

/** @param isEmpty matters only where `hasChangedPlace` */
export function troubleOf(
  { name, mark, accepts }: ExpectedData,
  sight: DataSight,
  isEmpty: boolean,
): DataTrouble | undefined {
  const note = sight.note?.isRemoved ? undefined : sight.note;
  if (accepts === 'any') {
    // A generation begins once. A task that comes later, as from a restored state, needs what the node has written since.
    const hasBegun = note !== undefined && (isSameMark(mark, note.mark) || isEarlierMark(mark, note.mark));
    return hasBegun ? troubleOf({ name, mark: note.mark, accepts: 'marked' }, sight, isEmpty) : undefined;
  }
  if (sight.place === undefined) {
    return 'missing';
  }
  if (note !== undefined && isSameMark(note.mark, mark)) {
    if (note.isLeft) {
      return 'older';
    }
    if (note.trouble === 'other' || note.formerPlaces?.includes(sight.place)) {
      return 'other';
    }
    return hasChangedPlace(sight) && isEmpty && !note.wasEmpty ? 'missing' : undefined;
  }
  // A volume that has arrived has no note. One with a note is on a disk that hides it.
  if (accepts === 'unmarked' && (note === undefined || isFolder(name))) {
    if (isBesideArrival(sight)) {
      return isEmpty ? 'missing' : 'other';
    }
    return isEarlierMark(mark, note?.mark) ? 'other' : undefined;
  }
  if (note === undefined && isFolder(name)) {
    // A folder's note is not in the folder, so a host that was installed anew has only the files.
    return isEmpty ? 'missing' : undefined;
  }
  // An earlier generation need not be older: a person may have chosen a snapshot, and the newest disk returns.
  return 'other';
}

/** For data whose counter is lower than the store's. */
export function troubleOfCount({ note, place }: DataSight): DataTrouble | undefined {
  if (note?.isRemoved) {
    // A person has deleted the volume with its counter, and the task may begin it anew.
    return undefined;
  }
  return place === undefined ? 'missing' : 'older';
}

/** The note for data that has passed `troubleOf`. */
export function nextNote({ note }: DataSight, mark: DataMark, place: string): DataNote {
  const formerPlaces = (note === undefined ? [] : [...(note.formerPlaces ?? []), note.place])
    .filter((former) => former !== place)
    .slice(-MAX_FORMER_PLACES);
  return { mark, place, ...(formerPlaces.length > 0 && { formerPlaces }) };
}

/** True unless the note is of this very folder. */
export function hasChangedPlace({ note, place }: DataSight): boolean {
  return note?.place !== place;
}

/** True if a move or a restore has brought other files than those that the node sees now. */
export function isBesideArrival({ arrival, place }: DataSight): boolean {
  return arrival !== undefined && arrival !== place;
}

export function troubleText(name: string, trouble: DataTrouble): string {
  return `waits for its data, because ${dataText(name)} ${TROUBLE_TEXT[trouble]}`;
}
