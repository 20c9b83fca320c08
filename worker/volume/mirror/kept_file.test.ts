// What a node keeps about a disk outlives a write that a power cut has torn.
import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { keptDisk } from '../../../test/support/mirrored_disks.ts';
import { readKept, type Stored, writeKept } from './kept_file.ts';

const SECTOR_BYTES = 512;

async function newDirectory(): Promise<string> {
  const root = await mkdtemp(join(tmpdir(), 'skt-kept-'));
  onTestFinished(() => rm(root, { recursive: true }));
  return join(root, 'mirrors', 'disk');
}

/** Its text spans many sectors. */
function stored(serial: number, volumes = 64): Stored {
  const names = Array.from({ length: volumes }, (_, index) => `${serial}-${index}`.padEnd(255, 'v'));
  return { serial, kept: keptDisk({ epoch: serial, names }) };
}

it('the last write counts, and none changes the size of a file', async () => {
  const directory = await newDirectory();
  expect(await readKept(directory)).toBeUndefined();
  const sizes = new Set<number>();
  for (const next of [stored(1, 1), stored(2), stored(3), stored(4, 1)]) {
    await writeKept(directory, next);
    expect(await readKept(directory)).toEqual(next);
    for (const name of await readdir(directory)) {
      sizes.add((await stat(join(directory, name))).size);
    }
  }
  expect(sizes.size).toBe(1);
});

it.each([2, 3])('the write before counts if write %i is torn, and it can be repeated', async (serial) => {
  const directory = await newDirectory();
  for (let earlier = 1; earlier < serial; earlier += 1) {
    await writeKept(directory, stored(earlier));
  }
  const path = join(directory, `state.${serial % 2}`);
  const old = await readFile(path);
  await writeKept(directory, stored(serial));
  const fresh = await readFile(path);
  const torn = [
    Buffer.concat([fresh.subarray(0, SECTOR_BYTES), old.subarray(SECTOR_BYTES)]),
    Buffer.concat([old.subarray(0, SECTOR_BYTES), fresh.subarray(SECTOR_BYTES)]),
    Buffer.from(fresh).fill(0, SECTOR_BYTES, 2 * SECTOR_BYTES),
    Buffer.alloc(0),
  ];
  for (const bytes of torn) {
    await writeFile(path, bytes);
    expect(await readKept(directory)).toEqual(stored(serial - 1));
  }
  await writeKept(directory, stored(serial));
  expect(await readKept(directory)).toEqual(stored(serial));
});

it('a first write that is torn leaves nothing', async () => {
  const directory = await newDirectory();
  await writeKept(directory, stored(1));
  await rm(join(directory, 'state.1'));
  const path = join(directory, 'state.0');
  await writeFile(path, (await readFile(path)).subarray(0, SECTOR_BYTES));
  expect(await readKept(directory)).toBeUndefined();
});
