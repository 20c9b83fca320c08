// Stores what a node keeps about a disk. A home must note its order before its held writes go on, also while the node's own
// disk is full. So two files of a fixed size are overwritten in turn, and the newer whole one counts.
import { createHash } from 'node:crypto';
import { constants, mkdir, open } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { syncDirectory } from '../../../shared/durable_file.ts';
import { readIfThere } from '../volume_records.ts';
import type { Kept } from './api.ts';

/** Room for the names of 64 volumes. */
const FILE_BYTES = 20 * 1024;
const NAMES = ['state.0', 'state.1'];

export interface Stored {
  readonly serial: number;
  readonly kept: Kept;
}

/** Undefined if neither file is whole. */
export async function readKept(directory: string): Promise<Stored | undefined> {
  const texts = await Promise.all(NAMES.map((name) => readIfThere(join(directory, name))));
  const whole = texts.flatMap((text): Stored[] => {
    const [json = '', digest] = (text ?? '').split('\n');
    return digest === digestOf(json) ? [JSON.parse(json)] : [];
  });
  return whole.sort((a, b) => b.serial - a.serial)[0];
}

/** @param stored its serial is one more than that of the last call, and 1 at first */
export async function writeKept(directory: string, stored: Stored): Promise<void> {
  const isFirst = stored.serial === 1;
  const json = JSON.stringify(stored);
  if (isFirst) {
    await mkdir(directory, { recursive: true, mode: 0o700 });
  }
  for (const name of NAMES.filter((_, index) => isFirst || index === stored.serial % NAMES.length)) {
    const file = await open(join(directory, name), constants.O_WRONLY | constants.O_CREAT, 0o600);
    try {
      await file.writeFile(`${json}\n${digestOf(json)}\n`.padEnd(FILE_BYTES));
      await file.sync();
    } finally {
      await file.close();
    }
  }
  for (const path of isFirst ? [directory, dirname(directory), dirname(dirname(directory))] : []) {
    await syncDirectory(path);
  }
}

function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
