// Reads and writes small files with plain descriptors. A start of a container has fifteen such files. `node:fs/promises`
// makes a `FileHandle` for each, which costs more than the system calls.
import { close, open, read, rename, writeFile } from 'node:fs';
import { promisify } from 'node:util';

/** Twice the longest line of /proc/PID/stat. */
const LINE_BYTES = 2_048;

export const writeSmallFile = promisify(writeFile);

/** Readers see the old or the new content. Nothing is synced, and only the owner can read the file. */
export function replaceSmallFile(path: string, data: string | Uint8Array): Promise<void> {
  const temporary = `${path}.tmp`;
  return new Promise((resolve, reject) => {
    const end = (error: Error | null) => (error ? reject(error) : resolve());
    writeFile(temporary, data, { mode: 0o600 }, (error) =>
      error ? end(error) : rename(temporary, path, end),
    );
  });
}

/** For a file of one short line. It reads only once, so a longer file is cut. */
export function readShortFile(path: string): Promise<string> {
  return new Promise((resolve, reject) => {
    open(path, 'r', (openError, descriptor) => {
      if (openError) {
        reject(openError);
        return;
      }
      read(descriptor, Buffer.allocUnsafe(LINE_BYTES), 0, LINE_BYTES, 0, (error, length, bytes) => {
        close(descriptor, () => (error ? reject(error) : resolve(bytes.toString('utf8', 0, length))));
      });
    });
  });
}
