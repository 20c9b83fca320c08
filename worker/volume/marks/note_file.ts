// One file on the system's disk, with a note for each name of a volume or folder.
import { WorkQueue } from '../../../shared/async/work_queue.ts';
import { writeDurably } from '../../../shared/durable_file.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import { readIfThere } from '../volume_records.ts';

/** Of each kind. The oldest go first. A node has far fewer folders, and the leader hears of a removal within seconds. */
const MAX_NOTES = 500;

interface NoteFileOptions<Note> {
  readonly path: string;
  /** @returns undefined unless the value is a note */
  readonly read: (value: unknown) => Note | undefined;
  /** Notes of one kind do not push out those of another. */
  readonly kindOf: (name: string, note: Note) => string;
  /** Of each kind, instead of `MAX_NOTES`. */
  readonly limit?: number;
}

export class NoteFile<Note> {
  private readonly log: Logger;
  private readonly options: NoteFileOptions<Note>;
  private readonly writes = new WorkQueue();
  /** Oldest first. */
  private notes: ReadonlyMap<string, Note> | undefined;

  constructor(dependencies: { readonly log: Logger }, options: NoteFileOptions<Note>) {
    this.log = dependencies.log;
    this.options = options;
  }

  async all(): Promise<ReadonlyMap<string, Note>> {
    if (this.notes === undefined) {
      const text = await readIfThere(this.options.path);
      this.notes ??= this.parse(text ?? '{}');
    }
    return this.notes;
  }

  /** @param note undefined: forget it */
  put(name: string, note: Note | undefined): Promise<void> {
    return this.writes.run(async () => {
      const next = new Map(await this.all());
      if (!next.delete(name) && note === undefined) {
        return;
      }
      if (note !== undefined) {
        next.set(name, note);
        const { kindOf, limit = MAX_NOTES } = this.options;
        const ofItsKind = [...next].filter(([key, other]) => kindOf(key, other) === kindOf(name, note));
        for (const [oldest] of ofItsKind.slice(0, -limit)) {
          next.delete(oldest);
        }
      }
      await writeDurably(this.options.path, JSON.stringify(Object.fromEntries(next)));
      this.notes = next;
    });
  }

  /** Without its note, a folder counts as missing if it is empty. So a damaged file loses no data. */
  private parse(text: string): ReadonlyMap<string, Note> {
    const notes = new Map<string, Note>();
    try {
      for (const [name, value] of Object.entries(JSON.parse(text))) {
        const note = this.options.read(value);
        if (note !== undefined) {
          notes.set(name, note);
        }
      }
    } catch (error) {
      this.log.warn(
        { path: this.options.path, error: errorMessage(error) },
        'the notes of bound folders are damaged',
      );
    }
    return notes;
  }
}
