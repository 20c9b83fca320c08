import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { systemClock } from './clock.ts';
import { silentLogger } from './log.ts';
import { returnFreeMemory } from './free_memory.ts';

const MIB = 1024 * 1024;

test('memory between living buffers goes back to the kernel after a full collection', async () => {
  setFlagsFromString('--expose-gc');
  const collect: () => void = runInNewContext('gc');
  let buffers = Array.from({ length: 8_000 }, () => Buffer.allocUnsafeSlow(32 * 1024).fill(1));
  const full = process.memoryUsage.rss();
  returnFreeMemory(systemClock, silentLogger);

  buffers = buffers.filter((_, at) => at % 100 === 99);
  const returnedMib = (): number => {
    collect();
    return (full - process.memoryUsage.rss()) / MIB;
  };

  await expect.poll(returnedMib, { interval: 300, timeout: 10_000 }).toBeGreaterThan(150);
  expect(buffers.every((buffer) => buffer.every((byte) => byte === 1))).toBe(true);
});
