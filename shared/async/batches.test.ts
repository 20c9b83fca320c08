import { once } from 'node:events';
import { PassThrough, Readable, Writable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { inBatches, pipeInBatches } from './batches.ts';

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

it('a pipe writes chunks together, and the rest at the end', async () => {
  const clock = new VirtualClock();
  const seen: string[] = [];
  const from = new PassThrough();
  const to = new Writable({
    writev(chunks, done) {
      seen.push(chunks.map(({ chunk }) => chunk).join(''));
      done();
    },
  });
  pipeInBatches(clock, from, to);
  for (const text of ['a', 'b']) {
    await Promise.all([once(from, 'data'), from.write(text)]);
  }
  await clock.advance(5);
  expect(seen).toEqual(['ab']);
  from.end('c');
  await once(to, 'finish');
  expect(seen).toEqual(['ab', 'c']);
});

it('a pipe waits for a late reader, who gets every byte in order', async () => {
  const chunks = Array.from({ length: 250 }, (_, at) => Buffer.alloc(16_000, at));
  const [from, to] = [Readable.from(chunks), new PassThrough()];
  pipeInBatches(new VirtualClock(), from, to);
  await once(from, 'pause');
  expect(to.writableLength).toBeLessThan(1_000_000);
  expect((await buffer(to)).equals(Buffer.concat(chunks))).toBe(true);
});

it('a pipe passes on an end that came before it', async () => {
  const [from, to] = [Readable.from([]), new PassThrough()];
  await once(from.resume(), 'end');
  pipeInBatches(new VirtualClock(), from, to);
  expect(to.writableEnded).toBe(true);
});
