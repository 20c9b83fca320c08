// How a manager gets the parts of the history that it has missed. A manager of a release before 1.2.0 refuses these calls.
import type { CallContext } from './peer.ts';

export interface HistoryFile {
  readonly name: string;
  /** Equal on two managers when their files have the same entries. */
  readonly digest: string;
}

/** Served by every manager, for the other managers. */
export interface HistoryService {
  /** Newest first. */
  list(context: CallContext): Promise<readonly HistoryFile[]>;
  /** Empty when there is no such file. */
  read(name: string, context: CallContext): Promise<Uint8Array>;
}
