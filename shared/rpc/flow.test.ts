import { Readable, Writable } from 'node:stream';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { writeAll } from './flow.ts';

const asParts = (message: unknown) => message as readonly Uint8Array[];

it('a large message leaves whole, in writes of at most a piece', async () => {
  const parts = fc.array(fc.uint8Array({ maxLength: 40, size: 'max' }), { minLength: 1 });
  await fc.assert(
    fc.asyncProperty(parts, fc.integer({ min: 1, max: 30 }), async (message, pieceBytes) => {
      const writes: Buffer[] = [];
      const sink = new Writable({
        writev: (chunks, done) => {
          writes.push(Buffer.concat(chunks.map(({ chunk }) => chunk)));
          setImmediate(done);
        },
      });
      await writeAll(Readable.from([message]), sink, asParts, new AbortController().signal, {
        pieceBytes: () => pieceBytes,
      });
      expect(Buffer.concat(writes)).toEqual(Buffer.concat(message));
      expect(writes.filter(({ length }) => length > pieceBytes)).toEqual([]);
    }),
    { seed: 1 },
  );
});

it('the wait for a piece that nobody takes ends with the call', async () => {
  const call = new AbortController();
  const sink = new Writable({ write: () => call.abort(new Error('gone')) });
  const writing = writeAll(Readable.from([[Buffer.alloc(10)]]), sink, asParts, call.signal, {
    pieceBytes: () => 4,
  });
  await expect(writing).rejects.toThrow('gone');
});

it.each([
  [0, 10],
  [35, 40],
])('with a burst of %i bytes, a slow sink holds %i bytes at most', async (burstBytes, mostBytes) => {
  const held: number[] = [];
  const sink = new Writable({
    highWaterMark: 1,
    write: (_chunk, _encoding, done) =>
      setImmediate(() => {
        held.push(sink.writableLength);
        done();
      }),
  });
  const messages = Readable.from(Array.from({ length: 12 }, () => [Buffer.alloc(10)]));
  await writeAll(messages, sink, asParts, new AbortController().signal, { burstBytes });
  expect([held.length, Math.max(...held)]).toEqual([12, mostBytes]);
});
