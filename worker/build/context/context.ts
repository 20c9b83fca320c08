// What the steps of a build know of a context, wherever its files come from.
import type { Selection } from '../files/job.ts';

export interface Context {
  /** At least the files that these patterns name. */
  select(patterns: readonly string[]): Promise<ContextFiles>;
}

export interface ContextFiles {
  /** The same for the same files. Undefined if the pattern names none. */
  digestOf(selection: Selection): string | undefined;
  /** The directory with the files. Nobody may write there. */
  files(): Promise<string>;
}
