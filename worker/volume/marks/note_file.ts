// One file with the notes of bound folders and of removed volumes, and a copy of each other volume's note.
import { WorkQueue } from '../../../shared/async/work_queue.ts';
import { writeDurably } from '../../../shared/durable_file.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import { isFolder } from '../../../shared/model/volumes/volume.ts';
import { readIfThere } from '../volume_records.ts';
import type { DataNote } from './api.ts';
import { readNote } from './read_note.ts';

/** Of each kind. The oldest go first. A node has far fewer folders, and the leader hears of a removal within seconds. */
const MAX_NOTES = 500;

export class NoteFile {
  private readonly log: Logger;
  private readonly path: string;
  private readonly writes = new WorkQueue();
  /** Oldest first. */
  private notes: ReadonlyMap<string, DataNote> | undefined;

  constructor(dependencies: { readonly log: Logger }, options: { readonly path: string }) {
    this.log = dependencies.log;
    this.path = options.path;
  }

  async all(): Promise<ReadonlyMap<string, DataNote>> {
    if (this.notes === undefined) {
      const text = await readIfThere(this.path);
      this.notes ??= this.parse(text ?? '{}');
    }
    return this.notes;
  }

  /** @param note undefined: forget it */
  put(name: string, note: DataNote | undefined): Promise<void> {
    return this.writes.run(async () => {
      const next = new Map(await this.all());
      if (!next.delete(name) && note === undefined) {
        return;
      }
      if (note !== undefined) {
        next.set(name, note);
        const ofItsKind = [...next].filter(
          ([key, other]) => other.isRemoved === note.isRemoved && isFolder(key) === isFolder(name),
        );
        for (const [oldest] of ofItsKind.slice(0, -MAX_NOTES)) {
          next.delete(oldest);
        }
      }
      await writeDurably(this.path, JSON.stringify(Object.fromEntries(next)));
      this.notes = next;
    });
  }

  /** Without its note, a folder counts as missing if it is empty. So a damaged file loses no data. */
  private parse(text: string): ReadonlyMap<string, DataNote> {
    const notes = new Map<string, DataNote>();
    try {
      for (const [name, value] of Object.entries(JSON.parse(text))) {
        const note = readNote(value);
        if (note !== undefined) {
          notes.set(name, note);
        }
      }
    } catch (error) {
      this.log.warn(
        { path: this.path, error: errorMessage(error) },
        'the notes of bound folders are damaged',
      );
    }
    return notes;
  }
}
