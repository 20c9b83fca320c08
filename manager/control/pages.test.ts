import { expect, it } from 'vitest';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { joined, slicesOf } from './pages.ts';

it('long lists that begin together take turns, and a short one does not wait for them', async () => {
  const clock = new VirtualClock();
  const ended: number[] = [];
  const list = async (length: number) => {
    ended.push((await joined(slicesOf(Array.from({ length }), () => true, {}, clock))).length);
  };
  const [first, second] = [list(300), list(200)];
  await first;
  await list(100);
  expect(ended).toEqual([300, 100]);
  await clock.advance(1);
  await second;
  expect(ended).toEqual([300, 100, 200]);
});
