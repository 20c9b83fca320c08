// A mutant is a defect that is put into the real code while a test runs, and taken out again.
import type { MirrorStep } from '../mirrors/steps.ts';
import type { Step } from '../operator/steps.ts';
import type { SimulationOptions } from '../simulation.ts';
import type { Rule } from '../world.ts';

export interface Mutant {
  readonly name: string;
  /** The rule that finds the defect. Several, when the history decides which one breaks first. */
  readonly rules: readonly Rule[];
  /** The seed of a history that shows the defect. */
  readonly seed: number;
  /** Options for histories that show the defect, when few do. */
  readonly histories?: Omit<SimulationOptions, 'seed'>;
  /** Whether an operator's histories show it. They take no options. */
  readonly hasOperator?: true;
  /** The operator's steps, when few seeds have those that show the defect. */
  readonly steps?: readonly Step[];
  /** The steps of a mirror's history that shows the defect. */
  readonly mirrorSteps?: readonly MirrorStep[];
  /** Puts the defect in. Returns a function that takes it out. */
  readonly breakIt: () => () => void;
}

export type Method = (this: never, ...args: never[]) => unknown;

/** Replaces a method of a class. Returns a function that restores it. */
export function patch<T extends object>(
  prototype: T,
  name: string,
  make: (original: Method) => Method,
): () => void {
  const original = Reflect.get(prototype, name) as Method | undefined;
  if (original === undefined) {
    throw new Error(`there is no method ${name} to break: the mutant has to follow the code`);
  }
  Reflect.set(prototype, name, make(original));
  return () => {
    Reflect.set(prototype, name, original);
  };
}

/** Joins the functions that undo several patches. */
export function patchAll(patches: readonly (() => void)[]): () => void {
  return () => {
    for (const undo of patches) {
      undo();
    }
  };
}
