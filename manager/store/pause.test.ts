// A pause of long work delays commits, and loses none.
import { expect, test } from 'vitest';
import { ownTurn } from '../../shared/async/slices.ts';
import { jsonCodec } from '../../test/support/json_codec.ts';
import { config } from '../../test/support/objects.ts';
import { beginPause } from '../../test/support/pause.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { ReplicatedStore } from './store.ts';

test('transactions wait in a pause, and share an entry after it', async () => {
  const clock = new VirtualClock();
  let index = 0;
  const propose = async (data: Uint8Array): Promise<number> => {
    index += 1;
    store.apply({ index, term: 1, data });
    return index;
  };
  const store = new ReplicatedStore({ clock, codec: jsonCodec, proposer: { basis: () => 0, propose } });
  await ownTurn(clock);
  const end = beginPause(clock);
  const writes: Promise<unknown>[] = [];
  for (const id of ['a', 'b']) {
    writes.push(store.update((tx) => tx.create('config', config({ id }))));
    await clock.advance(300);
  }
  expect(index).toBe(0);
  end();
  await Promise.all(writes);
  expect([index, store.view.count('config')]).toEqual([1, 2]);
});
