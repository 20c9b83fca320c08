import { expect, it } from 'vitest';
import { WaitingLines } from './waiting_lines.ts';

const asker = (place: string, waitedMs = 0, name = 'shop') => ({ name, place, waitedMs });

it('gives the turn in the order of arrival, whoever asks first', () => {
  const lines = new WaitingLines();
  expect(['a', 'b', 'c'].map((id) => lines.stand(asker(id), 0))).toEqual([true, false, false]);
  expect(lines.stand(asker('d', 0, 'blog'), 0)).toBe(true);
  lines.leave(asker('a'));
  expect(['c', 'b'].map((id) => lines.stand(asker(id, 500), 500))).toEqual([false, true]);
});

it('passes over a command that has stopped asking', () => {
  const lines = new WaitingLines();
  lines.stand(asker('killed'), 0);
  expect([1, 9_999, 10_000].map((now) => lines.stand(asker('b'), now))).toEqual([false, false, true]);
});

it('finds the order again on a new leader, also if the last command asks first', () => {
  const lines = new WaitingLines();
  expect(lines.stand(asker('late', 20_000), 0)).toBe(false);
  lines.stand(asker('early', 61_000), 1_000);
  expect([lines.stand(asker('late', 23_000), 3_000), lines.stand(asker('early', 63_000), 3_000)]).toEqual([
    false,
    true,
  ]);
});

it('refuses a place in a full line', () => {
  const lines = new WaitingLines();
  for (let at = 0; at < 100; at += 1) {
    lines.stand(asker(String(at)), at);
  }
  expect(() => lines.stand(asker('more'), 100)).toThrow('100 commands already wait');
  expect(lines.stand(asker('0'), 100)).toBe(true);
});
