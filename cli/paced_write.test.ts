// Output for a reader that is slow.
import { PassThrough } from 'node:stream';
import { expect, it } from 'vitest';
import { settle } from '../test/support/virtual_clock.ts';
import { writePaced } from './paced_write.ts';

it('a write to a full pipe ends when the reader has taken it, or with Ctrl-C', async () => {
  const pipe = new PassThrough({ highWaterMark: 1 });
  const interrupt = new AbortController();
  const ends: string[] = [];
  const write = (text: string) =>
    writePaced(pipe, text, interrupt.signal).then(
      () => ends.push(text),
      () => ends.push('interrupted'),
    );
  const first = write('first');
  await settle();
  expect(ends).toEqual([]);
  pipe.read();
  await first;
  const second = write('second');
  interrupt.abort();
  await second;
  expect(ends).toEqual(['first', 'interrupted']);
});
