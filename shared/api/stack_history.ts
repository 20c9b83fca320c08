// A stack's history as people see it. A config stands beside each release, and its labels repeat what is shown. They hold
// no value of a spec but images.

export const RELEASE_LABEL = 'skein.stack.release';
export const RELEASE_STATE_LABEL = 'skein.stack.state';
export const RELEASE_CAUSE_LABEL = 'skein.stack.cause';
export const RELEASE_CHANGES_LABEL = 'skein.stack.changes';
/** The project's folder on the machine that deployed it. */
export const RELEASE_FOLDER_LABEL = 'skein.stack.folder';
/** The project's git repository and its folder in that, such as `team/shop/docker`. */
export const RELEASE_REPOSITORY_LABEL = 'skein.stack.repository';
export const RELEASE_AUTHOR_LABEL = 'skein.stack.author';
export const RELEASE_COMMIT_LABEL = 'skein.stack.commit';
/** `true`: tracked files differed from the commit. */
export const RELEASE_MODIFIED_LABEL = 'skein.stack.modified';
/** The images that no registry has. Each line has a service, a space, and the name or id of an image. */
export const RELEASE_IMAGES_LABEL = 'skein.stack.images';

/** A release remembers so many commits. A late job of CI is rarely further behind, and each costs 14 bytes. */
export const MAX_RELEASE_COMMITS = 250;
/** The id of a git commit, with 12 digits or more. */
export const COMMIT_ID = /^[0-9a-f]{12,64}$/;

/** `detached`: the command of 1.1.0 did not wait for the result. `found`: another program had deployed it. */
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
  /** These are empty where they are unknown. */
  readonly Author: string;
  readonly Commit: string;
  /** Tracked files differed from the commit. */
  readonly Modified: boolean;
  readonly OperationID: string;
}

/** As git abbreviates it, with `+` if files differed from it. */
export function commitText({ Commit, Modified }: Pick<ReleaseSummary, 'Commit' | 'Modified'>): string {
  return Commit.slice(0, 7) + (Modified ? '+' : '');
}

/** A rollback returns to such a release. */
export function isGood({ State }: ReleaseSummary): boolean {
  return State === 'deployed' || State === 'detached' || State === 'found';
}
