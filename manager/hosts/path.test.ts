import { expect, it } from 'vitest';
import { Path } from './path.ts';

const CONTACT = { heardAt: 0, quietMs: 140, overdueMs: 0 };

/** The probes that a proved path misses until its host is gone, and the time from the first of them to the last. */
function missedUntilGone(stepMs: (probe: number) => number) {
  const path = new Path();
  while (!path.isProved) {
    path.sent(0);
    path.answered(0);
  }
  for (let probes = 1, now = 0; probes < 100; probes += 1) {
    const spanMs = now;
    path.sent(now);
    now += stepMs(probes);
    path.step(now, CONTACT, true);
    if (path.sign(now, CONTACT) === 'gone') {
      return { probes, spanMs };
    }
  }
  return undefined;
}

it.each([
  ['is on time', () => 40, { probes: 27, spanMs: 1_040 }],
  ['is a little late', () => 41, { probes: 27, spanMs: 1_066 }],
  ['is busy', () => 50, { probes: 23, spanMs: 1_100 }],
  ['is very busy', () => 200, { probes: 20, spanMs: 3_800 }],
  ['stalls after the first probe', (probe) => (probe === 1 ? 5_000 : 40), { probes: 20, spanMs: 5_720 }],
  ['stalls before it counts', (probe) => (probe === 20 ? 5_000 : 40), { probes: 21, spanMs: 5_760 }],
] satisfies [string, (probe: number) => number, object][])(
  'a prober that %s needs many missed probes, sent over more than a second',
  (_, stepMs, expected) => {
    expect(missedUntilGone(stepMs)).toEqual(expected);
  },
);
