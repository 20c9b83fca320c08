// A context that the client names by its address: a git repository, an archive, or a Dockerfile alone.
import { createReadStream } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import type { Clock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { looksLikeArchive, packedFile } from '../../../shared/file_tree/context_packer.ts';
import { isGitAddress } from '../../../shared/file_tree/git_checkout.ts';
import { ARCHIVE_END } from '../../../shared/formats/tar/writer.ts';
import { isUrl } from '../../dockerfile/copy.ts';
import { download, fetchRepository } from '../download.ts';
import type { FileWorkers } from '../files/file_workers.ts';
import type { ContextOptions } from './context.ts';
import { readTextIn, TEXT_MAX_BYTES } from './text_file.ts';

/** The context as an archive. @throws SkeinError `bad-context`, `download-failed`, `git-failed` */
export async function* remoteContext(
  { clock, workers }: { readonly clock: Clock; readonly workers: FileWorkers },
  address: string,
  { directory, dockerfile, signal }: ContextOptions,
): AsyncGenerator<Buffer> {
  const place = join(directory, 'remote');
  await mkdir(place);
  if (isGitAddress(address)) {
    const { folder } = await fetchRepository(address, place, { keepsGitFolder: false, signal });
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
  // One byte more than a Dockerfile may have.
  const head = await buffer(createReadStream(path, { end: TEXT_MAX_BYTES }));
  yield* looksLikeArchive(head) ? createReadStream(path) : [packedFile(dockerfile, head), ARCHIVE_END];
}
