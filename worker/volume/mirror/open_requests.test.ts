// Storage that hangs, from files in the form in which the kernel writes its counters.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { HANG_MS } from '../../../shared/model/volumes/mirror.ts';
import { HangWatch } from './hang_watch.ts';
import { openRequestsBelow } from './open_requests.ts';

interface Look {
  readonly open: readonly [reads: number, writes: number];
  readonly ended: readonly [reads: number, writes: number];
}

let device: string;
beforeEach(() => {
  device = mkdtempSync(join(tmpdir(), 'skein-block-'));
});
afterEach(() => rmSync(device, { recursive: true }));

function count(slave: string, { open, ended: [reads, writes] }: Look): void {
  const folder = join(device, 'slaves', slave);
  const line = (numbers: readonly number[]) => `${numbers.map((one) => `${one}`.padStart(8)).join(' ')}\n`;
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'inflight'), line(open));
  writeFileSync(join(folder, 'stat'), line([reads, 0, 8, 1, writes, 0, 8, 1, open[0] + open[1], 5, 5]));
}

it.each<[string, Look, Look, number, boolean]>([
  ['an idle disk', { open: [0, 0], ended: [5, 5] }, { open: [0, 0], ended: [5, 5] }, HANG_MS, false],
  ['a slow disk', { open: [0, 9], ended: [5, 5] }, { open: [0, 9], ended: [5, 6] }, HANG_MS, false],
  ['a long read', { open: [4, 0], ended: [5, 5] }, { open: [4, 0], ended: [9, 5] }, HANG_MS, false],
  ['a first write', { open: [0, 0], ended: [5, 5] }, { open: [0, 1], ended: [5, 5] }, HANG_MS, false],
  ['a short stall', { open: [0, 1], ended: [5, 5] }, { open: [0, 3], ended: [5, 5] }, HANG_MS - 1, false],
  ['stalled writes', { open: [0, 1], ended: [5, 5] }, { open: [0, 3], ended: [5, 5] }, HANG_MS, true],
  ['the same beside reads', { open: [2, 1], ended: [5, 5] }, { open: [2, 1], ended: [9, 5] }, HANG_MS, true],
  ['stalled reads', { open: [1, 0], ended: [5, 5] }, { open: [1, 0], ended: [5, 5] }, HANG_MS, true],
])('%s', (_title, first, second, afterMs, hangs) => {
  const watch = new HangWatch();
  count('loop0', { open: [0, 1], ended: [0, 1] });
  count('loop1', first);
  expect(watch.hangs(openRequestsBelow(device), 1_000)).toBe(false);
  count('loop0', { open: [0, 1], ended: [0, 2] });
  count('loop1', second);
  expect(watch.hangs(openRequestsBelow(device), 1_000 + afterMs)).toBe(hangs);
});

it('a device that is down has no requests', () => {
  expect(openRequestsBelow(join(device, 'drbd700'))).toEqual([]);
});
