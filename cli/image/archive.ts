// The archives that commands read and write: files, or the standard streams if these are no terminals.
import { createReadStream } from 'node:fs';
import { rename, rm, stat } from 'node:fs/promises';
import { pipeToFile } from '../../shared/pipe_to_file.ts';
import type { Context, Output } from '../context.ts';
import { CliError, messageOf, UsageError } from '../errors.ts';
import { writePaced } from '../paced_write.ts';

export async function openArchive(
  { stdin }: Pick<Context, 'stdin'>,
  path: string | undefined,
): Promise<NodeJS.ReadableStream> {
  if (path === undefined || path === '-') {
    if (stdin.isTTY === true) {
      throw new UsageError(
        'requested load from stdin, but stdin is a terminal: name a file, or redirect one',
      );
    }
    return stdin;
  }
  try {
    if ((await stat(path)).isDirectory()) {
      throw new CliError(`${path} is a directory: an archive is needed`);
    }
  } catch (error) {
    throw error instanceof CliError
      ? error
      : new CliError(`open ${path}: ${messageOf(error)}`, { cause: error });
  }
  return createReadStream(path);
}

/** @param file absent: standard output */
export function requireNoTerminal(file: string | undefined, stdout: Output): void {
  if (file === undefined && stdout.isTTY === true) {
    throw new CliError('cowardly refusing to save to a terminal. Use the -o flag or redirect');
  }
}

/** @param file absent: standard output */
export async function receiveArchive(
  archive: NodeJS.ReadableStream,
  file: string | undefined,
  stdout: Output,
): Promise<void> {
  if (file === undefined) {
    await writeAll(archive, stdout);
  } else {
    await writeFile(archive, file);
  }
}

async function writeAll(from: AsyncIterable<unknown>, out: Output): Promise<void> {
  for await (const chunk of from) {
    await writePaced(out, chunk);
  }
}

/** Writes the whole file or none: a broken archive never gets the requested name. */
async function writeFile(from: NodeJS.ReadableStream, path: string): Promise<void> {
  const partial = `${path}.partial-${process.pid}`;
  try {
    await pipeToFile([from], partial, { flags: 'wx', mode: 0o600 });
    await rename(partial, path);
  } catch (error) {
    await rm(partial, { force: true });
    throw new CliError(`cannot write ${path}: ${messageOf(error)}`, { cause: error });
  }
}
