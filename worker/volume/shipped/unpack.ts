// Unpacks the archive of shipped files that a config holds.
import { open } from 'node:fs/promises';
import { createGunzip } from 'node:zlib';
import { TreeWriter } from '../../../shared/file_tree/tree_writer.ts';
import { TarReader } from '../../../shared/formats/tar/reader.ts';

/** The limit of a config bounds the result, because gzip packs about a thousand bytes into one at best. */
export async function unpackArchive(archive: Uint8Array, folder: string, signal: AbortSignal): Promise<void> {
  const root = await open(folder, 'r');
  const writer = new TreeWriter(root.fd, '', { keepsKinds: true, owner: 'archive' });
  try {
    const reader = new TarReader(writer);
    for await (const chunk of createGunzip().end(archive)) {
      signal.throwIfAborted();
      reader.write(chunk);
    }
    reader.finish();
    writer.finish();
  } finally {
    writer.close();
    await root.close();
  }
}
