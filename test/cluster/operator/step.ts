// The shape of a step. The files beside this one each have the steps of one subject.
import type { Day } from './day.ts';

/** One thing that the operator does, or that happens to a host. */
export interface Step {
  readonly name: string;
  /** How often it is chosen, compared with the others. */
  readonly weight: number;
  /** False if the step does not fit the moment, and has done nothing. */
  take(day: Day): Promise<boolean>;
}
