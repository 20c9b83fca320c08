// What `cp` needs of this machine's files.
import type { TarVisitor } from '../../../shared/formats/tar/reader.ts';

/** Hears of a device or FIFO that this system cannot copy. */
export type OnSkipped = (name: string) => void;

export interface ArchiveWriter extends TarVisitor {
  /** Must be called after the last entry. */
  finish(): void;
  /** Must be called at the end, also after an error. */
  close(): void;
}

export interface FileSystem {
  /** The archive of a file or directory, under another name. */
  pack(path: string, name: string, onSkipped: OnSkipped): Iterable<Buffer>;
  /** It writes nothing outside the directory. */
  writer(directory: string, onSkipped: OnSkipped): ArchiveWriter;
}
