// What an operation on a plain container may use of it. Each operation has a file of its own, as rename.ts and attach.ts.
// Starts, stops and ends are container_life.ts's.
import type { ContainerRuntime } from '../runtime/runtime.ts';
import type { ContainerRecord, ContainerStatus } from './api.ts';
import type { Consoles } from './consoles.ts';

export interface OperationContext {
  readonly runtime: ContainerRuntime;
  readonly consoles: Consoles;
  readonly record: () => ContainerRecord;
  readonly status: () => ContainerStatus;
  /** Runs the work after all operations that were asked for before. */
  readonly inTurn: <T>(work: () => Promise<T>) => Promise<T>;
  /** Resolves when the changed record is on disk. */
  readonly change: (change: Partial<ContainerRecord>) => Promise<void>;
}
