import { expect, it } from 'vitest';
import { AnswerTally } from './answer_tally.ts';

type Stretch = readonly [seconds: number, status: number, everySeconds?: number, replica?: string];
const silence = (seconds: number): Stretch => [seconds, 0];

it.each<[string, readonly Stretch[], string]>([
  [
    'errors after good answers are the most within half a minute',
    [
      [600, 200],
      [29, 500],
    ],
    '29 of 29',
  ],
  [
    'good answers end them as soon',
    [
      [600, 500],
      [10, 200],
    ],
    '0 of 30',
  ],
  ['one burst is none', [[15, 500], silence(20)], '0 of 15'],
  ['rare visitors are enough', [[150, 500, 30], silence(20)], '5 of 5'],
  ['old errors are forgotten', [[60, 500], silence(180)], '0 of 0'],
  ['errors without a replica count while they go on', [[60, 503, 1, '']], '30 of 30'],
  ['the gap of a deploy does not last', [[60, 503, 1, ''], silence(20)], '0 of 10'],
  [
    "the proxy's refusals hide no errors",
    [
      [30, 500],
      [30, 401, 1, ''],
    ],
    '30 of 30',
  ],
])('%s', (_title, stretches, expected) => {
  const tally = new AnswerTally();
  let second = 0;
  for (const [seconds, Status, every = 1, Replica = 'r'] of stretches) {
    for (const end = second + seconds; second < end; second += every) {
      if (Status > 0) {
        tally.add({ Status, Replica }, second * 1_000);
      }
    }
  }
  const { errors, answers } = tally.read(second * 1_000);
  expect(`${errors} of ${answers}`).toBe(expected);
});
