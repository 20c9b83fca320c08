// The JSON of the calls about mirrors, for the daemon and its clients.
import type { MirrorState } from '../model/volumes/mirror.ts';

export interface MirrorFactsJson {
  readonly ID: string;
  readonly State: MirrorState;
  readonly SizeBytes: number;
  readonly LeftBytes: number;
  readonly IsLabelled: boolean;
  readonly BehindSince?: string;
}

export interface MirrorJson extends MirrorFactsJson {
  readonly Names: readonly string[];
  readonly Port: number;
  readonly HomeID: string;
  readonly Home: string;
  /** Both empty while no node is chosen. */
  readonly MirrorID: string;
  readonly Mirror: string;
  readonly IsServing: boolean;
  /** Why the death of the home would need a person now. Empty if it would not. */
  readonly Risk: string;
}

export interface MirrorListJson {
  readonly Mirrors: readonly MirrorJson[];
}

export interface MirrorAnswerJson {
  /** Empty if all is done. */
  readonly OperationID: string;
  readonly Notes: readonly string[];
}
