// Tells projects apart that give their stacks the same name, such as two whose files lie in a folder named docker.
import { execFile } from 'node:child_process';
import {
  RELEASE_COMMIT_LABEL,
  RELEASE_FOLDER_LABEL,
  RELEASE_MODIFIED_LABEL,
  RELEASE_REPOSITORY_LABEL,
} from '../../shared/api/stack_history.ts';
import type { Context } from '../context.ts';
import { printable } from '../format/cells.ts';
import type { Labels } from './model.ts';

/** git answers from small files and its index. */
const GIT_LIMIT_MS = 2_000;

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
