// A pause of long work delays commits, and loses none.
import { expect, test, vi } from 'vitest';
import { ownTurn } from '../../shared/async/slices.ts';
import { jsonCodec } from '../../test/support/json_codec.ts';
import { config } from '../../test/support/objects.ts';
import { beginPause } from '../../test/support/pause.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { ReplicatedStore } from './store.ts';

async function busyStore() {
  const clock = new VirtualClock();
  let index = 0;
  const propose = async (data: Uint8Array): Promise<number> => {
    index += 1;
    store.apply({ index, term: 1, data });
    return index;
  };
  const store = new ReplicatedStore({ clock, codec: jsonCodec, proposer: { basis: () => 0, propose } });
  await ownTurn(clock);
  return { clock, store, entries: () => index };
}

test('transactions wait in a pause, and share an entry after it', async () => {
  const { clock, store, entries } = await busyStore();
  const end = beginPause(clock);
  const writes: Promise<unknown>[] = [];
  for (const id of ['a', 'b']) {
    writes.push(store.update((tx) => tx.create('config', config({ id }))));
    await clock.advance(300);
  }
  expect(entries()).toBe(0);
  end();
  await Promise.all(writes);
  expect([entries(), store.view.count('config')]).toEqual([1, 2]);
});

test('a transaction that has run but did not fit in its entry does not wait in a pause', async () => {
  const { clock, store, entries } = await busyStore();
  const large = (id: string) => {
    const made = config({ id });
    return { ...made, spec: { ...made.spec, labels: { text: 'x'.repeat(1_000_000) } } };
  };
  void store.update((tx) => tx.create('config', large('a')));
  void store.update((tx) => {
    tx.create('config', large('b'));
    // The slice ends here.
    vi.spyOn(clock, 'monotonic').mockReturnValue(clock.now() + 10);
    beginPause(clock);
  });
  await clock.advance(0);
  expect(entries()).toBe(2);
});
