// The flags that name a repository's keys and a moment. Secrets come from files, and no error repeats a line of them.
import { readKeyFile } from '../../shared/formats/key_file.ts';
import { CliError, UsageError } from '../errors.ts';
import { text, type Values } from '../flags/flag.ts';
import { readTextFile } from '../opts/text_file.ts';
import { parseTime } from '../opts/time.ts';

export const KEY_FLAGS = {
  'ca-cert': text("File with the certificate that signed the backup server's"),
  'keys-file': text("File with RESTIC_PASSWORD=, SKEIN_PASSPHRASE= and the backup server's login"),
  'known-hosts': text('File with the host key of the SFTP server'),
  'ssh-key': text('File with the private key for the SFTP server'),
};

export const MOMENT_FLAGS = {
  at: text('Restore the last backup up to this time (e.g. "2026-01-02T13:23:37Z", or "36h" ago)'),
  backup: text('Restore the backup with this ID'),
};

export function readMoment({ at, backup }: Values<typeof MOMENT_FLAGS>, now: number) {
  if (at !== undefined && backup !== undefined) {
    throw new UsageError('give either --at or --backup');
  }
  return {
    Backup: backup,
    At: at === undefined ? undefined : Math.round(Number(parseTime(at, now)) * 1_000),
  };
}

/** Undefined without a repository. */
export async function readAccess(repository: string | undefined, flags: Values<typeof KEY_FLAGS>) {
  const path = flags['keys-file'];
  if (
    repository === undefined &&
    (path ?? flags['ca-cert'] ?? flags['known-hosts'] ?? flags['ssh-key']) === undefined
  ) {
    return undefined;
  }
  if (repository === undefined || path === undefined) {
    throw new UsageError('give the target of the backups together with --keys-file');
  }
  const { SKEIN_PASSPHRASE, ...Environment } = parseKeys(await readTextFile(path, 'keys file'), path);
  if (SKEIN_PASSPHRASE === undefined) {
    throw new CliError(`${path} must set SKEIN_PASSPHRASE`);
  }
  const content = (file: string | undefined) => (file === undefined ? '' : readTextFile(file, 'file'));
  return {
    Target: {
      Repository: repository,
      Environment,
      SSHKey: await content(flags['ssh-key']),
      KnownHosts: await content(flags['known-hosts']),
      CACert: await content(flags['ca-cert']),
    },
    Passphrase: SKEIN_PASSPHRASE,
  };
}

export function parseKeys(content: string, path: string): Readonly<Record<string, string>> {
  const read = readKeyFile(content, { names: /^[A-Z_]+$/, earlierValue });
  if (read.keys === undefined) {
    throw new CliError(`line ${read.line} of ${path} ${read.problem}`);
  }
  return Object.fromEntries(read.keys.map(({ name, value }) => [name, value]));
}

function earlierValue(line: string): string | undefined {
  const [, plain, quoted] = /^(?:export )?[A-Z_]+=(?:([\w+/=.,:@%-]+)|'([^']+)')$/.exec(line) ?? [];
  return plain ?? quoted;
}
