// Git repositories as the context of a build, or as a source of ADD: `ADDRESS#REFERENCE:FOLDER`. The git command fetches them.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { realpath, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { SkeinError } from '../errors.ts';
import { hasErrno } from '../system_calls/errors.ts';

/** For one git command. */
const GIT_TIMEOUT_MS = 30 * 60_000;
/** The end of git's output says what failed. */
const PROBLEM_MAX_LENGTH = 1000;

export interface GitOptions {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly keepsGitFolder: boolean;
  readonly signal: AbortSignal;
}

export function isGitAddress(text: string): boolean {
  return /^(?:git@[^/]+:|(?:git|ssh|file):\/\/|https?:\/\/[^#]+\.git(?:#|$))/.test(text);
}

/** For messages: without the users and passwords of addresses. */
export function withoutPasswords(text: string): string {
  return text.replace(/:\/\/[^/\s]*@/g, '://');
}

/**
 * Checks one version out into an empty directory, with its submodules.
 * @returns the folder that the address names, and the commit
 * @throws SkeinError `git-failed`
 */
export async function checkOut(
  address: string,
  directory: string,
  options: GitOptions,
): Promise<{ readonly folder: string; readonly commit: string }> {
  const [, remote = '', reference = '', inner = ''] = /^([^#]*)#?([^:]*):?(.*)$/s.exec(address) ?? [];
  // In the environment, because all users can read arguments, and the address may have a password.
  const count = Number(options.env['GIT_CONFIG_COUNT'] ?? 0);
  const env = {
    ...Object.fromEntries(Object.entries(options.env).filter(([name]) => !OTHER_REPOSITORY.test(name))),
    GIT_CONFIG_COUNT: String(count + 1),
    [`GIT_CONFIG_KEY_${count}`]: 'remote.origin.url',
    [`GIT_CONFIG_VALUE_${count}`]: remote,
  };
  const git = (...args: readonly string[]) => runGit(args, directory, address, { ...options, env });
  const wanted = ['--', 'origin', reference || 'HEAD'];
  await git('init', '-q');
  // Plain web servers cannot send a part of the history.
  await git('fetch', '-q', '--depth=1', ...wanted).catch(() => git('fetch', '-q', ...wanted));
  await git('checkout', '-q', 'FETCH_HEAD');
  const commit = await git('rev-parse', 'HEAD');
  await git('submodule', '-q', 'init');
  // Submodules have origins of their own.
  await runGit(['submodule', '-q', 'update', '--init', '--recursive'], directory, address, {
    ...options,
    env: { ...env, GIT_CONFIG_COUNT: String(count) },
  });
  if (!options.keepsGitFolder) {
    await rm(join(directory, '.git'), { recursive: true, force: true });
  }
  const folder = await realpath(join(directory, inner)).catch(() => '');
  if (!`${folder}/`.startsWith(`${await realpath(directory)}/`) || !(await stat(folder)).isDirectory()) {
    throw gitFailed(address, `the repository has no folder ${inner}`);
  }
  return { folder, commit };
}

/** Hooks of git run with these. The checkout would go into their repository. */
const OTHER_REPOSITORY = /^GIT_(?:DIR|WORK_TREE|INDEX_FILE|OBJECT_DIRECTORY|COMMON_DIR|QUARANTINE_PATH)$/;

async function runGit(
  args: readonly string[],
  cwd: string,
  address: string,
  { env, signal }: GitOptions,
): Promise<string> {
  signal.throwIfAborted();
  const child = spawn('git', args, {
    cwd,
    env,
    signal,
    timeout: GIT_TIMEOUT_MS,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk: Buffer) => {
      output = (output + chunk.toString()).slice(-PROBLEM_MAX_LENGTH);
    });
  }
  const [code] = await once(child, 'close').catch((error: unknown) => {
    signal.throwIfAborted();
    throw hasErrno(error, 'ENOENT') ? gitFailed(address, 'the git command is missing: install git') : error;
  });
  if (code !== 0) {
    throw gitFailed(address, output.trim() || `git ${args[0]} did not end in time`);
  }
  return output.trim();
}

function gitFailed(address: string, problem: string): SkeinError {
  return new SkeinError('invalid', 'git-failed', withoutPasswords(`cannot fetch ${address}: ${problem}`));
}
