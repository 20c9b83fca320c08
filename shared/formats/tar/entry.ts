// One entry of a tar archive. Names, link targets and attributes are bytes, because neither tar nor Linux has an encoding for
// them.

export type EntryType =
  'file' | 'directory' | 'symbolic-link' | 'hard-link' | 'character-device' | 'block-device' | 'fifo';

/** A point in time, exact to the nanosecond. */
export interface Timestamp {
  readonly seconds: number;
  /** 0 to 999,999,999, also for times before 1970. */
  readonly nanoseconds: number;
}

export interface TarEntry {
  readonly type: EntryType;
  readonly name: Buffer;
  /** The target of a link. Otherwise empty. */
  readonly linkName: Buffer;
  /** Permissions with the set-id and sticky bits. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly modified: Timestamp;
  /** Length of the file, including its holes. */
  readonly size: number;
  readonly major: number;
  readonly minor: number;
  /** Extended attributes by name. */
  readonly attributes: ReadonlyMap<string, Buffer>;
}

/** The archive is malformed, or ends too early. */
export class TarError extends Error {
  override readonly name = 'TarError';
}
