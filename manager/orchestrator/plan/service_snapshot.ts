// What the plan of a service or of a job starts from, and what it returns.
import type { Node } from '../../../shared/model/node.ts';
import type { Service } from '../../../shared/model/service.ts';
import type { Task } from '../../../shared/model/task.ts';
import type { UnseenMoves } from './moves.ts';
import type { Decision } from './plan.ts';
import type { Rejections } from './rejections.ts';
import type { Surroundings } from './silence.ts';
import type { Unseen } from '../update/update.ts';
import type { UpdateRun } from '../update/update_run.ts';

/** What a plan of some places must know about the rest of a job. */
export interface JobPart {
  /** How long the tasks of earlier runs may take to stop. */
  readonly stopMs: number;
  /** Counts the places of a run that have tasks and that the plan does not look at. */
  unseen(iteration: number): { readonly all: number; readonly working: number };
  /** The next places of a run that lack a task. */
  missing(iteration: number): readonly string[];
}

/** What a plan of some slots must know about the rest of its service. The service has no surplus slot. */
export interface Part {
  /** The free slots to fill. */
  readonly missing: readonly number[];
  readonly unseen: Unseen;
  readonly unseenMoves: UnseenMoves;
}

export interface ServiceSnapshot extends Surroundings {
  /** Undefined when the service was removed. */
  readonly service: Service | undefined;
  /** All tasks of the service, or with `part` all tasks of some slots. */
  readonly tasks: readonly Task[];
  readonly part?: Part;
  /** As `part`, for a job. */
  readonly jobPart?: JobPart;
  /** All nodes, or with `part` those of its slots; walked for global services only. */
  readonly allNodes: () => Iterable<Node>;
  /** The cluster's `--task-history-limit`. A job keeps the tasks of this many runs. */
  readonly historyLimit?: number;
  /** From the plan before. */
  readonly memory: ServiceMemory;
}

/** What the leader knows of a service beside the store. A new leader can work without it. */
export interface ServiceMemory {
  readonly run: UpdateRun | undefined;
  readonly rejections: Rejections;
}

export const NO_MEMORY: ServiceMemory = { run: undefined, rejections: new Map() };

export interface ServicePlan extends Decision {
  readonly memory: ServiceMemory;
}
