// Tells projects apart that give their stacks the same name, such as two whose files lie in a folder named docker.
import { execFile } from 'node:child_process';
import { RELEASE_FOLDER_LABEL, RELEASE_REPOSITORY_LABEL } from '../../shared/api/stack_history.ts';
import type { Context } from '../context.ts';
import { printable } from '../format/cells.ts';
import type { Labels } from './model.ts';

/** git answers from two small files. */
const GIT_LIMIT_MS = 2_000;

/** The labels that say in a release where it came from. */
export async function readOrigin({ env }: Pick<Context, 'env'>, folder: string): Promise<Labels> {
  const git = (...words: readonly string[]) =>
    new Promise<string>((resolve) => {
      execFile('git', words, { cwd: folder, env, timeout: GIT_LIMIT_MS }, (error, text) =>
        resolve(error === null ? text.trim() : ''),
      );
    });
  const [url, prefix] = await Promise.all([
    git('remote', 'get-url', 'origin'),
    git('rev-parse', '--show-prefix'),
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
