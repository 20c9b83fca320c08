// A node with many networks, as when each stack brings its own. No work on all of them is done in one turn. Root only.
import { expect, it, onTestFinished, vi } from 'vitest';
import { SliceQueue } from '../../../shared/async/slice_queue.ts';
import { Fabric, applyView, checkNetworks } from './fabric.ts';
import { viewOf } from './views.ts';

const NETWORKS = 30;

/** How many turns of the event loop the work claims. Its ends say nothing, because networks share one write of the host's table. */
async function turnsOf(work: () => Promise<unknown>): Promise<number> {
  const take = vi.spyOn(SliceQueue.prototype, 'take');
  onTestFinished(() => take.mockRestore());
  take.mockClear();
  await work();
  return take.mock.calls.length;
}

it.runIf(process.getuid?.() === 0)('networks are set up, compared and removed one at a time', async () => {
  const fabric = new Fabric(1);
  onTestFinished(() => fabric.destroy());
  await fabric.start();
  const host = fabric.host(1);
  const views = Array.from({ length: NETWORKS }, (_, at) =>
    viewOf(fabric.hosts, `net${at}`, `10.100.${at}.0/24`, [], { vni: 5_000 + at }),
  );
  const turns = [
    await turnsOf(() => Promise.all(views.map((view) => applyView(host, view)))),
    await turnsOf(async () => expect(await checkNetworks(host.plane)).toEqual({})),
    await turnsOf(() => Promise.all(views.map(({ networkId }) => host.plane.discard(networkId)))),
  ];
  expect(Math.min(...turns), `${turns}`).toBeGreaterThanOrEqual(NETWORKS);
});
