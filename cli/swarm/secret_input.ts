// The passphrase or unlock key of a backup: from a file, typed without being shown, or from stdin.
import { readFile } from 'node:fs/promises';
import type { Context } from '../context.ts';
import { CliError } from '../errors.ts';
import { readHidden } from '../hidden_input.ts';
import { readTextFile } from '../opts/text_file.ts';

/** @throws CliError when it is empty, or when a passphrase that is typed twice is not the same */
export async function readSecret(
  context: Pick<Context, 'stdin' | 'stderr'>,
  path: string | undefined,
  what: 'passphrase' | 'unlock key',
  options: { readonly isNew: boolean },
): Promise<string> {
  const line =
    path === undefined ? await readHidden(context, `Please enter the ${what}: `) : await firstLine(path);
  if (line === '') {
    throw new CliError(`no ${what}: type it, pass it on stdin, or name a file that holds it`);
  }
  if (path === undefined && options.isNew && context.stdin.isTTY === true) {
    // Nobody sees a typing error here, and then nobody could open the backup.
    const again = await readHidden(context, `Please enter the ${what} again: `);
    if (again !== line) {
      throw new CliError(`the two are not the same: nothing was done`);
    }
  }
  return line;
}

async function firstLine(path: string): Promise<string> {
  const [line = ''] = (await readTextFile(path, 'file')).split('\n');
  return line;
}

/**
 * The line as releases before 1.0.0 read it from a file with a byte-order mark or in another encoding. They sealed backups with
 * that text. Undefined when it is the same.
 */
export async function earlierReading(path: string, line: string): Promise<string | undefined> {
  const [earlier = ''] = (await readFile(path, 'utf8')).split(/\r?\n/);
  return earlier === line ? undefined : earlier;
}
