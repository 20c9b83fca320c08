// What the builder gets from outside, and what it gives to each build.
import type { Clock } from '../../shared/clock.ts';
import type { Logger } from '../../shared/log.ts';
import type { Random } from '../../shared/random.ts';
import type { ImageStore } from '../image/api.ts';
import type { Containers } from '../plain_container/containers.ts';
import type { AgentSockets } from './agent_sockets.ts';
import type { KeptDirectories } from './kept_directories.ts';
import type { FileWorkers } from './files/file_workers.ts';
import type { Locks } from './locks.ts';
import type { StepKeeper } from './step_keeper.ts';

export interface BuilderDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly images: ImageStore;
  readonly containers: Containers;
}

/** What all builds share. */
export interface BuildTools extends BuilderDependencies {
  readonly workers: FileWorkers;
  readonly caches: KeptDirectories;
  /** The copies of clients' folders. */
  readonly folders: KeptDirectories;
  readonly agents: AgentSockets;
  readonly steps: StepKeeper;
  readonly stepLocks: Locks;
}
