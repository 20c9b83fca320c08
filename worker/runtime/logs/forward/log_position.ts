// How far a log has been forwarded, and the file that keeps this over a restart of skeind.
import { readFile, rename, writeFile } from 'node:fs/promises';
import { hasErrno } from '../../../../shared/system_calls/errors.ts';

export interface LogPosition {
  /** See `LogFile.sequence`. */
  readonly sequence: number;
  /** Bytes of that file that were read, before any compression. */
  readonly offset: number;
  /** See `LogParser.held`. */
  readonly held: Buffer;
}

/** Undefined if the file is missing or torn. The log is then forwarded from its beginning. */
export async function loadPosition(path: string): Promise<LogPosition | undefined> {
  try {
    const bytes = await readFile(path);
    const [head, sequence, offset] = /^(-?\d{1,15}) (\d{1,15})\n/.exec(bytes.toString('latin1')) ?? [];
    return head === undefined
      ? undefined
      : { sequence: Number(sequence), offset: Number(offset), held: bytes.subarray(head.length) };
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) {
      return undefined;
    }
    throw error;
  }
}

/** No fsync: after a power cut, some lines are sent twice. */
export async function savePosition(path: string, { sequence, offset, held }: LogPosition): Promise<void> {
  await writeFile(`${path}.tmp`, Buffer.concat([Buffer.from(`${sequence} ${offset}\n`), held]), {
    mode: 0o600,
  });
  await rename(`${path}.tmp`, path);
}
