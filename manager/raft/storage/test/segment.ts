// For tests: reads a segment of the log.
import { readFile } from 'node:fs/promises';

/** The segment up to the end of its last record. Releases before 1.0.0 write it so. */
export async function withoutPadding(path: string): Promise<Buffer> {
  const content = await readFile(path);
  return content.subarray(0, content.findLastIndex((byte) => byte !== 0) + 1);
}
