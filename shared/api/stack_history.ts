// A stack's history as people see it. Each release is a config of the stack, and its labels say what is shown. They hold no
// value of a spec.

export const RELEASE_LABEL = 'skein.stack.release';
export const RELEASE_STATE_LABEL = 'skein.stack.state';
export const RELEASE_CAUSE_LABEL = 'skein.stack.cause';
export const RELEASE_CHANGES_LABEL = 'skein.stack.changes';

/** `detached`: nobody waited for the result. `found`: another program had deployed it. */
export const RELEASE_STATES = [
  'deploying',
  'deployed',
  'detached',
  'found',
  'failed',
  'interrupted',
] as const;
export type ReleaseState = (typeof RELEASE_STATES)[number];

export interface ReleaseSummary {
  readonly ID: string;
  readonly Release: number;
  readonly CreatedAt: string;
  readonly State: ReleaseState;
  readonly Cause: string;
  readonly Changes: string;
}
