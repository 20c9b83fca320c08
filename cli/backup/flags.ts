// The flags that name a repository's keys and a moment. Secrets come from files, and no error repeats a line of them.
import { readKeyFile } from '../../shared/formats/key_file.ts';
import { typedLines } from '../../shared/formats/typed_text.ts';
import { CliError, UsageError } from '../errors.ts';
import { text, type Values } from '../flags/flag.ts';
import { readTextFile } from '../opts/text_file.ts';
import { parseTime } from '../opts/time.ts';

const KEY_RULES = { names: /^[A-Z_]+$/, earlierValue };
/** The lines from which a shell takes the same value. */
const FOR_A_SHELL = /^(?:export\s+)?[A-Z_]+=(?:[\w+/=.,:@%-]+|'[^']+'|"[^"\\$`]+")(?: +#.*)?$/;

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

/** Undefined without a repository. @param warn gets the doubts about a keys file that is to be kept */
export async function readAccess(
  repository: string | undefined,
  flags: Values<typeof KEY_FLAGS>,
  warn?: (doubt: string) => void,
) {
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
  const keys = await readTextFile(path, 'keys file');
  const { SKEIN_PASSPHRASE, ...Environment } = parseKeys(keys, path);
  for (const doubt of doubtsAboutKeys(keys, path)) {
    warn?.(doubt);
  }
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
  const read = readKeyFile(content, KEY_RULES);
  if (read.keys === undefined) {
    throw new CliError(`line ${read.line} of ${path} ${read.problem}`);
  }
  return Object.fromEntries(read.keys.map(({ name, value }) => [name, value]));
}

/** In a disaster, a person gives this file to a shell and restores with restic alone. */
export function doubtsAboutKeys(content: string, path: string): readonly string[] {
  const lines = typedLines(content);
  const { keys = [] } = readKeyFile(content, KEY_RULES);
  const lastLines = new Map(keys.map(({ name, line }) => [name, line]));
  const doubts: string[] = [];
  for (const { name, line } of keys) {
    if (lastLines.get(name) !== line) {
      doubts.push(
        `line ${line} of ${path} does not count, because line ${lastLines.get(name)} sets that key again`,
      );
    } else if (!FOR_A_SHELL.test(lines[line - 1]?.trim() ?? '')) {
      doubts.push(
        `a shell would misread line ${line} of ${path}. For a restore with restic alone, write NAME='value'`,
      );
    }
  }
  return doubts;
}

function earlierValue(line: string): string | undefined {
  const [, plain, quoted] = /^(?:export )?[A-Z_]+=(?:([\w+/=.,:@%-]+)|'([^']+)')$/.exec(line) ?? [];
  return plain ?? quoted;
}
