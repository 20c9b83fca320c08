// Files of text that the command reads for a person.
import { readFile } from 'node:fs/promises';
import { NotText, readUnixText } from '../../shared/formats/typed_text.ts';
import { CliError, messageOf } from '../errors.ts';

/**
 * @param what how the file is called in messages, e.g. `env file`
 * @param hint what to do when it cannot be opened
 * @throws CliError naming the file, and the line that is no text
 */
export async function readTextFile(path: string, what: string, hint = ''): Promise<string> {
  let bytes: Buffer;
  try {
    bytes = await readFile(path);
  } catch (error) {
    throw new CliError(`cannot read ${what} ${path}: ${messageOf(error)}${hint}`, { cause: error });
  }
  return textOf(bytes, `${what} ${path}`);
}

/** Text with `\n` at its line ends, whatever ended them. @throws CliError */
export function textOf(bytes: Uint8Array, name: string): string {
  try {
    return readUnixText(bytes);
  } catch (error) {
    throw error instanceof NotText ? new CliError(`${name} ${error.message}`, { cause: error }) : error;
  }
}
