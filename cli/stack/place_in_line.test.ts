import { expect, it, vi } from 'vitest';
import { PlaceInLine } from './place_in_line.ts';

it('asks a rollout to give way only while it waits for its turn', async () => {
  const get = vi.fn(async (_path: string, _options: { query: object }) => ({ Busy: false }));
  const sleep = () => new Promise((resolve) => setImmediate(resolve));
  const place = new PlaceInLine({ api: { get }, now: () => 0, sleep } as never, 'shop');
  await place.awaitTurn(1_000);
  await vi.waitUntil(() => get.mock.calls.length > 1);
  await place.leave();
  const [turn, renewal, ...later] = get.mock.calls.map(([, { query }]) => Object.keys(query));
  expect([turn, renewal, later.at(-1)]).toEqual([
    ['place', 'waited', 'awaited'],
    ['place', 'waited'],
    ['place'],
  ]);
});
