// Tells projects apart that give their stacks the same name, such as two whose files lie in a folder named docker.
// It also tells if a checkout is older than the release that runs.
import { execFile } from 'node:child_process';
import {
  RELEASE_COMMIT_LABEL,
  RELEASE_FOLDER_LABEL,
  RELEASE_MODIFIED_LABEL,
  RELEASE_REPOSITORY_LABEL,
  type ReleaseSummary,
} from '../../shared/api/stack_history.ts';
import type { Context } from '../context.ts';
import { printable } from '../format/cells.ts';
import type { Labels } from './model.ts';

/** git answers from its index and its commits, but a runner may be busy. */
const GIT_LIMIT_MS = 15_000;

/** Empty if git fails. */
function git({ env }: Pick<Context, 'env'>, cwd: string, ...words: readonly string[]): Promise<string> {
  return new Promise((resolve) => {
    execFile('git', words, { cwd, env, timeout: GIT_LIMIT_MS }, (error, text) =>
      resolve(error === null ? text.trim() : ''),
    );
  });
}

/** The labels that name the commit of a release. Files that git does not track, such as `.env`, do not count. */
export async function readCommit(context: Pick<Context, 'env'>, folder: string): Promise<Labels> {
  const [commit, changes] = await Promise.all([
    git(context, folder, 'rev-parse', '--verify', 'HEAD'),
    git(context, folder, '--no-optional-locks', 'status', '--porcelain', '--untracked-files=no'),
  ]);
  return commit === ''
    ? {}
    : { [RELEASE_COMMIT_LABEL]: commit, ...(changes !== '' && { [RELEASE_MODIFIED_LABEL]: 'true' }) };
}

export interface Age {
  /** False if git cannot tell. */
  readonly isOlder: boolean;
  readonly text: string;
}

/**
 * Undefined unless the commit is an ancestor of the one that runs, or may be one.
 * @param releases newest first
 */
export async function readAge(
  context: Pick<Context, 'env'>,
  folder: string,
  commit: string | undefined,
  releases: readonly Pick<ReleaseSummary, 'Release' | 'State' | 'Commit'>[],
): Promise<Age | undefined> {
  const running = releases.find(({ State }) => State !== 'failed');
  // The label comes from the cluster, and becomes an argument of git.
  if (
    !commit ||
    running === undefined ||
    running.Commit === commit ||
    !/^[0-9a-f]{40,64}$/.test(running.Commit)
  ) {
    return undefined;
  }
  const own = `commit ${commit.slice(0, 7)}`;
  const other = `commit ${running.Commit.slice(0, 7)} of release ${running.Release}`;
  const shared = await git(context, folder, 'merge-base', commit, running.Commit);
  if (shared === commit) {
    return { isOlder: true, text: `${own} is older than ${other}` };
  }
  if (shared !== '') {
    return undefined;
  }
  const isShallow = (await git(context, folder, 'rev-parse', '--is-shallow-repository')) === 'true';
  const fetch = isShallow ? 'git fetch --unshallow' : 'git fetch';
  return {
    isOlder: false,
    text: `${own} may be older than ${other}, which this checkout cannot relate to it. \`${fetch}\` gets the missing commits`,
  };
}

/** The labels that say in a release where it came from. */
export async function readOrigin(context: Pick<Context, 'env'>, folder: string): Promise<Labels> {
  const [url, prefix] = await Promise.all([
    git(context, folder, 'remote', 'get-url', 'origin'),
    git(context, folder, 'rev-parse', '--show-prefix'),
  ]);
  const repository = repositoryName(url);
  return {
    [RELEASE_FOLDER_LABEL]: folder,
    ...(repository !== '' && { [RELEASE_REPOSITORY_LABEL]: `${repository}/${prefix}`.replace(/\/$/, '') }),
  };
}

/** `owner/name`, the same by ssh and by HTTPS. It has no part of a login. */
export function repositoryName(url: string): string {
  const path = url
    .slice(url.lastIndexOf('@') + 1)
    .replace(/[?#].*/s, '')
    .replace(/^\w+:\/\//, '')
    .replace(/^[^/:]*(?::\d+(?=\/))?[/:]?/, '');
  return path
    .replace(/(?:\.git)?\/*$/, '')
    .split('/')
    .slice(-2)
    .join('/');
}

/**
 * Undefined if the stack comes from this project. Two checkouts of one repository are one project.
 * @param releases their labels, newest first
 */
export function otherOrigin(
  origin: Labels,
  releases: readonly Labels[],
): { readonly last: string; readonly present: string } | undefined {
  const last = releases.find((labels) => RELEASE_FOLDER_LABEL in labels) ?? origin;
  const key = [last, origin].every((one) => RELEASE_REPOSITORY_LABEL in one)
    ? RELEASE_REPOSITORY_LABEL
    : RELEASE_FOLDER_LABEL;
  return last[key] === origin[key]
    ? undefined
    : { last: printable(last[key] ?? ''), present: printable(origin[key] ?? '') };
}

export function originWarnings(
  stack: string,
  origin: Labels,
  releases: readonly Labels[],
): readonly string[] {
  const other = otherOrigin(origin, releases);
  return other === undefined
    ? []
    : [
        `stack ${stack} was deployed from ${other.last}, and ${other.present} now takes over its services and data. If this is another project, deploy it under another name`,
      ];
}
