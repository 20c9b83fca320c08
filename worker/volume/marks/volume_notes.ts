// A volume's note is in its record, and so on the disk that may be missing. The node keeps a copy in its own file. So it
// knows what it last wrote, also when it sees no volume or an earlier one of that name. Pure.
import { isSameMark } from '../../../shared/model/volumes/mark.ts';
import { isFolder } from '../../../shared/model/volumes/volume.ts';
import type { DataNote } from './api.ts';

/** Undefined if there is none of that name. */
type Volume = { readonly note?: DataNote | undefined } | undefined;

/** @param file the node's own notes, of folders too */
export function allNotes(
  volumes: ReadonlyMap<string, Volume>,
  file: ReadonlyMap<string, DataNote>,
): ReadonlyMap<string, DataNote> {
  const notes = new Map<string, DataNote>();
  for (const name of new Set([...file.keys(), ...volumes.keys()])) {
    const note = isFolder(name) ? file.get(name) : noteOfVolume(volumes.get(name), file.get(name));
    if (note !== undefined) {
      notes.set(name, note);
    }
  }
  return notes;
}

/** @param last the note in the node's own file */
export function noteOfVolume(volume: Volume, last: DataNote | undefined): DataNote | undefined {
  if (volume === undefined) {
    return last === undefined || last.isRemoved ? last : { ...last, trouble: 'missing' };
  }
  if (volume.note === undefined) {
    // This volume is new, or a move or a restore has brought it. The leader must still hear that a home was removed.
    return last?.isRemoved && !last.isLeft ? last : undefined;
  }
  return last !== undefined && hides(volume.note, last) ? { ...last, trouble: 'other' } : volume.note;
}

/** True if the volume with this note is not the one that the node last wrote, and that one may still exist. */
export function hides(note: DataNote, last: DataNote): boolean {
  return !last.isRemoved && !isSameMark(note.mark, last.mark);
}
