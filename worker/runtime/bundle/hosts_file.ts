// Changes /etc/hosts of a container that runs. The file is mounted there, so it is rewritten in place. Lines that the container
// added stay.
import { open } from 'node:fs/promises';

/** A larger file is the container's own work, and stays as it is. */
const FILE_MAX_BYTES = 1024 * 1024;

/** Adds the lines whose address the file lacks. */
export function addHosts(path: string, lines: readonly string[]): Promise<void> {
  return rewrite(path, (present) => {
    const addresses = new Set(present.map(addressOf));
    const added = lines.filter((line) => !addresses.has(addressOf(line)));
    return [...present, ...added.map((line) => line.replace(/\s+/g, '\t'))];
  });
}

/** @param addresses with or without the length of their subnet */
export function removeHosts(path: string, addresses: readonly string[]): Promise<void> {
  const gone = new Set(addresses.map((address) => address.split('/')[0]));
  return rewrite(path, (present) => present.filter((line) => !gone.has(addressOf(line))));
}

function addressOf(line: string): string | undefined {
  return line.split(/\s/, 1)[0];
}

async function rewrite(path: string, change: (lines: readonly string[]) => readonly string[]): Promise<void> {
  const file = await open(path, 'r+');
  try {
    const { size } = await file.stat();
    if (size > FILE_MAX_BYTES) {
      return;
    }
    const { buffer, bytesRead } = await file.read(Buffer.alloc(size), 0, size, 0);
    const lines = buffer.toString('latin1', 0, bytesRead).replace(/\n$/, '').split('\n');
    const { bytesWritten } = await file.write(`${change(lines).join('\n')}\n`, 0, 'latin1');
    await file.truncate(bytesWritten);
  } finally {
    await file.close();
  }
}
