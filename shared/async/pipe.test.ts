import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { pipe } from './pipe.ts';

it('passes the bytes on, and leaves the last stream to its reader', async () => {
  const last = new PassThrough();
  await pipe(Readable.from(['a', 'b']), new PassThrough(), last);
  expect(await text(last)).toBe('ab');
});

it.each([0, 1, 2])('destroys all streams if number %i had closed before', async (closed) => {
  const streams = [new PassThrough(), new PassThrough(), new PassThrough()] as const;
  streams[closed]?.destroy();
  await expect(pipe(...streams)).rejects.toThrow();
  expect(streams.map(({ destroyed }) => destroyed)).toEqual([true, true, true]);
});
