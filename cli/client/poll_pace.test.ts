import { expect, it } from 'vitest';
import { PollPace } from './poll_pace.ts';

it.each([
  ['quick polls get the shortest rest', [20, 30], 200],
  ['one slow poll changes nothing', [20, 3_000], 200],
  ['slow polls get a longer rest', [20, 1_000, 1_500], 2_000],
  ['the rest has a limit', [9_000, 9_000], 5_000],
])('%s', (_, polls, restMs) => {
  const pace = new PollPace({ leastMs: 200, mostMs: 5_000, restPerPoll: 2 });
  for (const tookMs of polls) {
    pace.note(tookMs);
  }
  expect(pace.restMs).toBe(restMs);
});
