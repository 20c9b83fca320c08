// A node with many networks, as when each stack brings its own. No work on all of them is done in one turn. Root only.
import { readFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../shared/clock.ts';
import { Fabric, applyView, checkNetworks } from './fabric.ts';
import { viewOf } from './views.ts';

const NETWORKS = 30;

/** The processor time of this thread. V8's other threads work in bursts, which would look like long turns. */
const spent = (): number => Number.parseInt(readFileSync('/proc/thread-self/schedstat', 'latin1'), 10);

/** The largest share of the work's processor time that one turn of the event loop took. */
async function longestTurn(work: () => Promise<unknown>): Promise<number> {
  const begin = spent();
  let [last, longest] = [begin, 0];
  const note = (): void => {
    longest = Math.max(longest, spent() - last);
    last = spent();
  };
  const tick = (): void => {
    note();
    timer = systemClock.after(1, tick);
  };
  let timer = systemClock.after(1, tick);
  await work().finally(() => timer.cancel());
  note();
  return longest / (last - begin);
}

it.runIf(process.getuid?.() === 0)('networks are set up, compared and removed one at a time', async () => {
  const fabric = new Fabric(1);
  onTestFinished(() => fabric.destroy());
  await fabric.start();
  const host = fabric.host(1);
  const views = Array.from({ length: NETWORKS }, (_, at) =>
    viewOf(fabric.hosts, `net${at}`, `10.100.${at}.0/24`, [], { vni: 5_000 + at }),
  );
  expect(await longestTurn(() => Promise.all(views.map((view) => applyView(host, view))))).toBeLessThan(0.4);
  // The first comparison waits for a listing of each table.
  expect(await checkNetworks(host.plane)).toEqual({});
  expect(await longestTurn(() => checkNetworks(host.plane))).toBeLessThan(0.4);
  expect(
    await longestTurn(() => Promise.all(views.map(({ networkId }) => host.plane.discard(networkId)))),
  ).toBeLessThan(0.4);
});
