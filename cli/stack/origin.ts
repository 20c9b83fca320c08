// Tells projects apart that give their stacks the same name, such as two whose files lie in a folder named docker.
// It also tells if a checkout is older than the release that runs.
import { execFile } from 'node:child_process';
import {
  COMMIT_ID,
  MAX_RELEASE_COMMITS,
  RELEASE_COMMIT_LABEL,
  RELEASE_FOLDER_LABEL,
  RELEASE_MODIFIED_LABEL,
  RELEASE_REPOSITORY_LABEL,
  type ReleaseSummary,
} from '../../shared/api/stack_history.ts';
import type { StackJson } from '../../shared/api/stacks.ts';
import type { Client } from '../client/client.ts';
import type { Context } from '../context.ts';
import { printable } from '../format/cells.ts';
import type { Labels } from './model.ts';
import { stackPath, unlessOlder } from './read_cluster.ts';

/** git answers from its index and its commits, but a runner may be busy. */
const GIT_LIMIT_MS = 15_000;
/** Digits. They tell the commits of the largest repositories apart. */
const SHORT_ID_LENGTH = 12;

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

/** The folder's commit and its recent ancestors. No commit comes before its child. Empty without git. */
export async function readRecentCommits(
  context: Pick<Context, 'env'>,
  folder: string,
): Promise<readonly string[]> {
  const limit = `--max-count=${MAX_RELEASE_COMMITS}`;
  const ids = await git(context, folder, 'rev-list', '--date-order', limit, 'HEAD', '--');
  return ids.split('\n').filter(Boolean).map(shortId);
}

function shortId(commit: string): string {
  return commit.slice(0, SHORT_ID_LENGTH);
}

export interface Running {
  readonly release: number;
  /** Its commit, and the recent ancestors that the cluster knows. */
  readonly commits: readonly string[];
}

/** @param releases newest first */
export async function readRunning(
  api: Pick<Client, 'get'>,
  stack: string,
  releases: readonly Pick<ReleaseSummary, 'Release' | 'State' | 'Commit'>[],
): Promise<Running | undefined> {
  const running = releases.find(({ State }) => State !== 'failed');
  if (running === undefined) {
    return undefined;
  }
  const stored = await api.get<StackJson>(stackPath(stack)).catch(unlessOlder);
  return { release: running.Release, commits: stored?.Commits ?? [shortId(running.Commit)] };
}

export interface Age {
  /** False if git cannot tell. */
  readonly isOlder: boolean;
  readonly text: string;
}

/**
 * Undefined unless the folder's commit is an ancestor of the one that runs, or may be one.
 * @param commits from `readRecentCommits`
 */
export async function readAge(
  context: Pick<Context, 'env'>,
  folder: string,
  commits: readonly string[],
  running: Running | undefined,
): Promise<Age | undefined> {
  const [commit] = commits;
  const head = running?.commits[0] ?? '';
  // The id comes from the cluster, and becomes an argument of git.
  if (commit === undefined || running === undefined || head === commit || !COMMIT_ID.test(head)) {
    return undefined;
  }
  const own = `commit ${commit.slice(0, 7)}`;
  const other = `commit ${head.slice(0, 7)} of release ${running.release}`;
  const older = { isOlder: true, text: `${own} is older than ${other}` };
  if (running.commits.includes(commit)) {
    return older;
  }
  // The cluster's list reaches back to an ancestor of this commit. It would have this commit too, if that were older.
  if (commits.some((id) => running.commits.includes(id))) {
    return undefined;
  }
  const shared = await git(context, folder, 'merge-base', commit, head);
  if (shared !== '') {
    return shortId(shared) === commit ? older : undefined;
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
