// Reads the public keys of a file. What is no public key is neither sent nor shown, because it may be a private one.
import { createReadStream } from 'node:fs';
import { isPrivateKey, PRIVATE_KEY_PROBLEM, readSshKey, readSshKeys } from '../../shared/formats/ssh_key.ts';
import { readBytes } from '../client/client.ts';
import type { Input } from '../context.ts';
import { CliError } from '../errors.ts';
import { textOf } from '../opts/text_file.ts';

/** Room for the most keys of a grant, each of the largest size. */
const MAX_FILE_BYTES = 256 * 1024;
/** Longer than the paths that people type, and shorter than a private key. */
const MAX_SHOWN_PATH = 200;

/** @param path `-` for standard input. @throws CliError */
export async function readKeyFile(path: string, stdin: Input): Promise<readonly string[]> {
  if (isPrivateKey(path) || path.includes('\n') || 'key' in readSshKey(path)) {
    throw new CliError('--ssh-key takes the name of a file, not its content: name the .pub file, or give -');
  }
  const shownPath = path.length > MAX_SHOWN_PATH ? 'the file of --ssh-key' : path;
  const name = path === '-' ? 'standard input' : shownPath;
  const bytes = await readBytes(path === '-' ? stdin : createReadStream(path), MAX_FILE_BYTES).catch(
    (error: NodeJS.ErrnoException) => {
      throw new CliError(`cannot read ${name} (${error.code ?? 'too large'}): --ssh-key takes a .pub file`);
    },
  );
  const content = textOf(bytes, name);
  if (isPrivateKey(content)) {
    throw new CliError(`${name} ${PRIVATE_KEY_PROBLEM}`);
  }
  const keys: string[] = [];
  for (const read of readSshKeys(content)) {
    if ('problem' in read) {
      throw new CliError(`line ${read.line} of ${name} ${read.problem}`);
    }
    keys.push(read.key);
  }
  if (keys.length === 0) {
    throw new CliError(`${name} has no key: --ssh-key takes a .pub file`);
  }
  return keys;
}
