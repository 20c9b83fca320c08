import { expect, it } from 'vitest';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { inBatches } from './batches.ts';

it('joins chunks that come together, and holds none back for long', async () => {
  const clock = new VirtualClock();
  const seen: string[] = [];
  const stream = inBatches(clock).on('data', (chunk) => seen.push(String(chunk)));
  stream.write('a');
  stream.write('b');
  await clock.advance(5);
  expect(seen).toEqual(['ab']);
  stream.end('c');
  await expect.poll(() => seen).toEqual(['ab', 'c']);
});

it('makes a slow writer wait when nobody reads', async () => {
  const clock = new VirtualClock();
  const stream = inBatches(clock);
  let writes = 0;
  while (writes < 1_000 && stream.write(Buffer.alloc(4_096))) {
    writes += 1;
    await clock.advance(5);
  }
  expect(writes).toBeLessThan(100);
});
