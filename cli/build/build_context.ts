// Finds the context of a build and its Dockerfile: in a folder, a git repository, an archive, or on standard input.
import { createReadStream, existsSync, realpathSync, statSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import {
  looksLikeArchive,
  OUTSIDE_DOCKERFILE,
  packContext,
  packedFile,
} from '../../shared/file_tree/context_packer.ts';
import { IgnoreRules } from '../../shared/file_tree/ignore_rules.ts';
import { ARCHIVE_END } from '../../shared/formats/tar/writer.ts';
import { readBytes } from '../client/client.ts';
import type { Context } from '../context.ts';
import { CliError, EXIT_USAGE, messageOf, UsageError } from '../errors.ts';
import { readTextFile, textOf } from '../opts/text_file.ts';

/** The daemon reads no larger one. */
const DOCKERFILE_MAX_BYTES = 1024 * 1024;
/** Enough to tell an archive from a Dockerfile. */
const HEAD_BYTES = 512;

export interface BuildContext {
  readonly archive?: Iterable<Buffer> | AsyncIterable<Buffer>;
  /** In place of an archive: the address at which the daemon gets one. */
  readonly remote?: string;
  /** Path in the archive. */
  readonly dockerfile: string | undefined;
  /** Of the Dockerfile. Empty if only the daemon reads it. */
  readonly text: string;
}

/** @param file as `--file` names it */
export async function withBuildContext<T>(
  context: Context,
  source: string,
  file: string | undefined,
  work: (found: BuildContext) => Promise<T>,
): Promise<T> {
  const status = source === '-' ? undefined : statSync(source, { throwIfNoEntry: false });
  if (status?.isDirectory() === true) {
    return work(await ofFolder(context, source, file));
  }
  const { checkOut, isGitAddress } = await import('../../shared/file_tree/git_checkout.ts');
  if (isGitAddress(source)) {
    // Here and not in the daemon, because the user's keys and logins are here.
    const directory = await mkdtemp(join(tmpdir(), 'skein-build-'));
    try {
      const options = { env: context.env, keepsGitFolder: false, signal: context.interrupt.signal() };
      const { folder } = await checkOut(source, directory, options).catch(refuse);
      return await work(
        await ofFolder(context, folder, file === undefined || file === '-' ? file : join(folder, file)),
      );
    } finally {
      await rm(directory, { recursive: true, force: true });
    }
  }
  const isRemote = /^https?:\/\//.test(source);
  if (status === undefined && source !== '-' && !isRemote) {
    throw new CliError(`path "${source}" not found, or no folder`, { exitCode: EXIT_USAGE });
  }
  if (file === '-') {
    throw new UsageError('--file - needs a folder or a git repository as the context');
  }
  return work(
    isRemote ? { remote: source, dockerfile: file, text: '' } : await ofStream(context, source, file),
  );
}

async function ofFolder({ stdin }: Context, folder: string, file: string | undefined): Promise<BuildContext> {
  const usual = ['Dockerfile', 'dockerfile'].map((name) => join(folder, name));
  const path = file ?? usual.find((one) => existsSync(one)) ?? join(folder, 'Dockerfile');
  if (path !== '-' && !existsSync(path)) {
    throw new CliError(`unable to read the Dockerfile: ${path}: no such file (see --file)`);
  }
  const text = path === '-' ? await readDockerfile(stdin) : await readTextFile(path, 'the Dockerfile');
  const ignoreFile = [`${path}.dockerignore`, join(folder, '.dockerignore')].find((one) => existsSync(one));
  const rules = await readRules(ignoreFile).catch(refuse);
  const own =
    path !== '-' && statSync(path).isFile() ? relative(realpathSync(folder), realpathSync(path)) : '../';
  const isPacked = !own.startsWith('../') && !rules.ignores(own);
  function* archive(): Generator<Buffer> {
    if (!isPacked) {
      yield packedFile(OUTSIDE_DOCKERFILE, Buffer.from(text));
    }
    try {
      yield* packContext(folder, rules);
    } catch (error) {
      // A broken upload ends the packer too. Its error has no path.
      throw error instanceof Error && 'path' in error
        ? new CliError(`cannot read ${error.path}: ${messageOf(error)}: name it in .dockerignore`)
        : error;
    }
  }
  return { archive: archive(), dockerfile: isPacked ? own : OUTSIDE_DOCKERFILE, text };
}

/** An archive, or on standard input a Dockerfile alone. */
async function ofStream({ stdin }: Context, source: string, file: string | undefined): Promise<BuildContext> {
  const chunks: AsyncIterator<Buffer> = (
    source === '-' ? (stdin as AsyncIterable<Buffer>) : createReadStream(source)
  )[Symbol.asyncIterator]();
  let head = Buffer.alloc(0);
  while (head.length < HEAD_BYTES) {
    const { done, value } = await chunks.next();
    if (done === true) {
      break;
    }
    head = Buffer.concat([head, Buffer.from(value)]);
  }
  async function* whole(): AsyncGenerator<Buffer> {
    yield head;
    yield* { [Symbol.asyncIterator]: () => chunks };
  }
  if (looksLikeArchive(head)) {
    return { archive: whole(), dockerfile: file, text: '' };
  }
  if (source !== '-') {
    throw new UsageError(`"${source}" is neither a folder nor an archive: name a Dockerfile with --file`);
  }
  const text = await readDockerfile(whole());
  return { archive: [packedFile('Dockerfile', Buffer.from(text)), ARCHIVE_END], dockerfile: undefined, text };
}

async function readDockerfile(input: AsyncIterable<unknown>): Promise<string> {
  return textOf(await readBytes(input, DOCKERFILE_MAX_BYTES), 'the Dockerfile');
}

async function readRules(path: string | undefined): Promise<IgnoreRules> {
  return new IgnoreRules(path === undefined ? '' : await readTextFile(path, 'the file'));
}

function refuse(error: unknown): never {
  throw new CliError(messageOf(error), { cause: error });
}
