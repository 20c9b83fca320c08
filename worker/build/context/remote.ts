// A context that the client names by its address: a git repository, an archive, or one file, which gets the Dockerfile's name.
import { createReadStream } from 'node:fs';
import { mkdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import type { Clock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { looksLikeArchive } from '../../../shared/file_tree/context_packer.ts';
import { isGitAddress } from '../../../shared/file_tree/git_checkout.ts';
import { BLOCK } from '../../../shared/formats/tar/header.ts';
import { ARCHIVE_END, padding, tarEntry, writeHeader } from '../../../shared/formats/tar/writer.ts';
import { isUrl } from '../../dockerfile/copy.ts';
import { download, fetchRepository } from '../download.ts';
import type { FileWorkers } from '../files/file_workers.ts';
import type { RemoteSource } from '../api.ts';
import { ArchiveContext, type ContextOptions } from './archive_context.ts';
import { readTextIn } from './text_file.ts';

/** The context as an archive. @throws SkeinError `bad-context`, `download-failed`, `git-failed` */
export async function* remoteContext(
  { clock, workers }: { readonly clock: Clock; readonly workers: FileWorkers },
  address: string,
  { directory, dockerfile, signal, keepsGitFolder }: ContextOptions & { readonly keepsGitFolder: boolean },
): AsyncGenerator<Buffer> {
  const place = join(directory, 'remote');
  await mkdir(place);
  if (isGitAddress(address)) {
    const { folder } = await fetchRepository(address, place, { keepsGitFolder, signal });
    const ignored = `${(await readTextIn(folder, '.dockerignore')) ?? ''}\n!.dockerignore\n!${dockerfile}`;
    yield* workers.read({ kind: 'pack', root: folder, ignored }, signal);
    return;
  }
  if (!isUrl(address)) {
    throw new SkeinError(
      'invalid',
      'bad-context',
      'a remote context is a git repository, or begins with http:// or https://',
    );
  }
  const path = join(place, (await download(clock, address, place, signal)).name);
  if (looksLikeArchive(await buffer(createReadStream(path, { end: BLOCK })))) {
    yield* createReadStream(path);
    return;
  }
  const { size } = await stat(path);
  yield writeHeader(tarEntry({ type: 'file', name: dockerfile, size }));
  yield* createReadStream(path);
  yield Buffer.concat([padding(size), ARCHIVE_END]);
}

/** One small file of a source. A source that is a file has any name. Undefined if there is none. */
export async function readRemoteText(
  tools: Parameters<typeof remoteContext>[0],
  { kind, address }: RemoteSource,
  path: string,
  { directory, signal }: Omit<ContextOptions, 'dockerfile'>,
): Promise<string | undefined> {
  if (kind === 'repository') {
    const { folder } = await fetchRepository(address, directory, { keepsGitFolder: false, signal });
    return readTextIn(folder, path);
  }
  if (kind === 'file') {
    return readTextIn(directory, (await download(tools.clock, address, directory, signal)).name);
  }
  const place = { directory, signal, dockerfile: 'context', keepsGitFolder: false };
  const context = new ArchiveContext(tools, place);
  await context.receive(remoteContext(tools, address, place));
  return context.text(path);
}
