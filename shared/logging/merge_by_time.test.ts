import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { mergeByTime } from './merge_by_time.ts';

const line = (time: number) => ({ Time: String(time).padStart(6, '0') });

it('merges sorted sources, however they are cut into batches', async () => {
  const source = fc.tuple(fc.array(fc.nat(50)), fc.integer({ min: 1, max: 4 }));
  await fc.assert(
    fc.property(fc.array(source), async (lists) => {
      const sources = lists.map(([times, size]) => {
        const lines = times.toSorted((a, b) => a - b).map(line);
        async function* open() {
          for (let at = 0; at < lines.length; at += size) {
            yield* [[], lines.slice(at, at + size)];
          }
        }
        return { from: lines[0]?.Time ?? '', open };
      });
      const merged = [];
      for await (const lines of mergeByTime(sources)) {
        merged.push(...lines);
      }
      const times = lists.flatMap(([one]) => one);
      expect(merged).toEqual(times.sort((a, b) => a - b).map(line));
    }),
    { seed: 70 },
  );
});

it('opens a source only when its time has come, and closes it with the reader', async () => {
  const events: string[] = [];
  const source = (time: number) => ({
    from: line(time).Time,
    async *open() {
      events.push(`open ${time}`);
      try {
        yield [line(time)];
      } finally {
        events.push(`close ${time}`);
      }
    },
  });
  for await (const lines of mergeByTime([3, 1, 2].map(source))) {
    if (lines[0]?.Time === line(2).Time) {
      break;
    }
  }
  expect(events).toEqual(['open 1', 'close 1', 'open 2', 'close 2']);
});
