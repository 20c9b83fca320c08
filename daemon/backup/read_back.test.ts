import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { subsetsDue } from './read_back.ts';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const SHARES = Array.from({ length: 24 }, (_, index) => `${index + 1}/24`);

it('each share is read within a month, or by the next backup after that, whatever the schedule', async () => {
  const gaps = fc.array(fc.oneof(fc.integer({ min: 1, max: 30 }), fc.integer({ min: 1, max: 300 })), {
    minLength: 40,
  });
  await fc.assert(
    fc.property(gaps, (hours) => {
      let now = 1_000 * DAY_MS;
      const readAt = new Map(SHARES.map((share) => [share, now]));
      for (const gap of hours) {
        const subsets = subsetsDue(now, now + gap * HOUR_MS, true);
        now += gap * HOUR_MS;
        for (const share of subsets.includes('100%') ? SHARES : subsets.filter(Boolean)) {
          readAt.set(share, now);
        }
        expect(now - Math.min(...readAt.values())).toBeLessThan(24 * DAY_MS);
      }
    }),
    { seed: 1 },
  );
});

it("a second backup of a day reads no data, unless it is a person's", () => {
  expect([true, false].map((isScheduled) => subsetsDue(1, HOUR_MS, isScheduled))).toEqual([[''], ['128M']]);
});

it('a check under a clock that was ahead does not stop the reading', () => {
  expect(subsetsDue(900 * DAY_MS, DAY_MS, true)).toEqual(['2/24']);
});
