// Reads text files that a flag names, such as certificates.
import { readFile } from 'node:fs/promises';
import { errorMessage, readableMessage, SkeinError } from '../../shared/errors.ts';
import { NotText, readUnixText } from '../../shared/formats/typed_text.ts';

/** @param flag for the message. @throws SkeinError `bad-file` with the reason, such as the line that is not text */
export async function readTextFile(path: string, flag: string): Promise<string> {
  try {
    return readUnixText(await readFile(path));
  } catch (error) {
    const problem = error instanceof NotText ? `${path} ${errorMessage(error)}` : readableMessage(error);
    throw new SkeinError('invalid', 'bad-file', `${flag}: ${problem}`, { cause: error });
  }
}
