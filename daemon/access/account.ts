// Finds and makes the account to which the keys of grants log in. An account of that name which skein did not make is never
// used, because it may be a person's.
import { execFile } from 'node:child_process';
import { chmod, mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { SSH_ACCOUNT } from '../../shared/api/access.ts';
import { errorMessage, SkeinError } from '../../shared/errors.ts';

/** Marks the account as skein's. deploy/debian/postrm looks for the same words. */
const COMMENT = 'skein grants';
/** Not in skeind's root, because sshd reads the keys with the account's rights. */
const HOME = '/var/lib/skein-ssh';
/** `nogroup` or `nobody`. A group of its own could be the one that somebody has given the API's socket. */
const NO_GROUP = '65534';

export interface Account {
  readonly uid: number;
  readonly gid: number;
  readonly home: string;
}

/** @param etc the folder with `passwd` */
export async function findAccount(etc: string): Promise<Account | 'no-account' | 'foreign-account'> {
  const lines = (await readFile(join(etc, 'passwd'), 'utf8').catch(() => '')).split('\n');
  const line = lines.find((one) => one.startsWith(`${SSH_ACCOUNT}:`));
  if (line === undefined) {
    return 'no-account';
  }
  const [, , uid, gid, comment, home = ''] = line.split(':');
  return comment === COMMENT && Number(uid) > 0
    ? { uid: Number(uid), gid: Number(gid), home }
    : 'foreign-account';
}

/** Does nothing if the account is there. @throws SkeinError `foreign-account`, `cannot-add-account` */
export async function addAccount(): Promise<void> {
  const found = await findAccount('/etc');
  if (found === 'foreign-account') {
    throw new SkeinError(
      'conflict',
      'foreign-account',
      `the account ${SSH_ACCOUNT} is not skein's, so grants cannot log in here. Rename it with \`usermod --login NAME ${SSH_ACCOUNT}\`, then run \`skeind --add-ssh-account\``,
    );
  }
  try {
    if (found === 'no-account') {
      await runUseradd();
    }
    const home = found === 'no-account' ? HOME : found.home;
    await mkdir(home, { recursive: true });
    await chmod(home, 0o755);
  } catch (error) {
    const reason = errorMessage(error).trim().split('\n').at(-1);
    throw new SkeinError(
      'unavailable',
      'cannot-add-account',
      `cannot add the account ${SSH_ACCOUNT}: ${reason}`,
    );
  }
}

async function runUseradd(): Promise<void> {
  const settings = [
    `--comment=${COMMENT}`,
    `--gid=${NO_GROUP}`,
    `--home-dir=${HOME}`,
    // sshd runs the forced command by the account's shell.
    '--shell=/bin/sh',
    // No password matches. Without PAM, sshd would take useradd's `!` for a locked account.
    '--password=*',
  ];
  await promisify(execFile)('useradd', ['--system', '--no-create-home', ...settings, SSH_ACCOUNT], {
    env: { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' },
  });
}
