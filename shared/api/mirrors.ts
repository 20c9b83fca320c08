// The JSON of the calls about mirrors, for the daemon and its clients.
import type { MirrorState } from '../model/volumes/mirror.ts';

export interface MirrorJson {
  readonly ID: string;
  readonly Names: readonly string[];
  readonly SizeBytes: number;
  readonly Port: number;
  readonly State: MirrorState;
  readonly HomeID: string;
  readonly Home: string;
  /** Both empty while no node is chosen. */
  readonly MirrorID: string;
  readonly Mirror: string;
  readonly IsServing: boolean;
  readonly LeftBytes: number;
  readonly BehindSince?: string;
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
