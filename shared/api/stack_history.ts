// A stack's history as people see it. Each release is a config of the stack, and its labels say what is shown. They hold no
// value of a spec but images.

export const RELEASE_LABEL = 'skein.stack.release';
export const RELEASE_STATE_LABEL = 'skein.stack.state';
export const RELEASE_CAUSE_LABEL = 'skein.stack.cause';
export const RELEASE_CHANGES_LABEL = 'skein.stack.changes';
/** The project's folder on the machine that deployed it. */
export const RELEASE_FOLDER_LABEL = 'skein.stack.folder';
/** The project's git repository and its folder in that, such as `team/shop/docker`. */
export const RELEASE_REPOSITORY_LABEL = 'skein.stack.repository';
/** The images that no registry has. Each line has a service, a space, and the name or id of an image. */
export const RELEASE_IMAGES_LABEL = 'skein.stack.images';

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
