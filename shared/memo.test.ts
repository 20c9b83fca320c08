import { expect, it, vi } from 'vitest';
import { memo, memoOfFew, memoOfText, memoWith } from './memo.ts';

it('computes once for each object, also if the result is undefined', () => {
  const compute = vi.fn((list: readonly number[]) => list[0]);
  const [empty, full] = [[], [1]];
  expect([empty, full, empty, full].map(memo(compute))).toEqual([undefined, 1, undefined, 1]);
  expect(compute).toHaveBeenCalledTimes(2);
});

it('computes again when the second argument changes', () => {
  const compute = vi.fn((list: readonly string[], at: number) => list[at]);
  const [itemOf, list] = [memoWith(compute), ['a', 'b']];
  expect([0, 0, 1].map((at) => itemOf(list, at))).toEqual(['a', 'a', 'b']);
  expect(compute).toHaveBeenCalledTimes(2);
});

it('forgets texts beyond its limit', () => {
  const compute = vi.fn((text: string) => text.length);
  ['aa', 'bb', 'aa', 'cc', 'aa'].forEach(memoOfText(3, compute));
  expect(compute.mock.calls.flat()).toEqual(['aa', 'bb', 'cc', 'aa']);
});

it('forgets objects beyond its limit', () => {
  const compute = vi.fn((list: readonly string[]) => [...list]);
  const [a, b, c] = [['a'], ['b'], ['c']];
  [a, b, a, c, a].forEach(memoOfFew(2, compute));
  expect(compute.mock.calls.flat(2)).toEqual(['a', 'b', 'c', 'a']);
});
