// Writes a stream into a file so that the caller can remove the file after a failure.
import { createWriteStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';

type FileOptions = Exclude<Parameters<typeof createWriteStream>[1], string | undefined>;

/**
 * Settles only when the file is closed. `pipeline` alone rejects at once if a source fails early, and the file is then
 * created after its removal.
 * @param streams the source, and the transforms that follow it
 */
export async function pipeToFile(
  streams: readonly [NodeJS.ReadableStream, ...NodeJS.ReadWriteStream[]],
  path: string,
  { signal, ...options }: FileOptions,
): Promise<void> {
  const file = createWriteStream(path, options);
  const closed = new Promise<void>((resolve) => file.once('close', resolve));
  try {
    await pipeline([...streams, file], signal ? { signal } : {});
  } finally {
    await closed;
  }
}
