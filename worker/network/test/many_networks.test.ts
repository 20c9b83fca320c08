// A node with many networks, as when each stack brings its own. No work on all of them is done in one turn. Root only.
import { expect, it, onTestFinished } from 'vitest';
import { Fabric, applyView, checkNetworks } from './fabric.ts';
import { viewOf } from './views.ts';

const NETWORKS = 30;

/** In how many different turns of the event loop the pieces of work end. */
async function turnsOf(pieces: readonly Promise<unknown>[]): Promise<number> {
  let turn = 0;
  const count = (): void => {
    turn += 1;
    next = setImmediate(count);
  };
  let next = setImmediate(count);
  const ends = Promise.all(pieces.map((piece) => piece.then(() => turn)));
  return new Set(await ends.finally(() => clearImmediate(next))).size;
}

it.runIf(process.getuid?.() === 0)('networks are set up and removed over several turns', async () => {
  const fabric = new Fabric(1);
  onTestFinished(() => fabric.destroy());
  await fabric.start();
  const host = fabric.host(1);
  const views = Array.from({ length: NETWORKS }, (_, at) =>
    viewOf(fabric.hosts, `net${at}`, `10.100.${at}.0/24`, [], { vni: 5_000 + at }),
  );
  expect(await turnsOf(views.map((view) => applyView(host, view)))).toBeGreaterThan(1);
  expect(await checkNetworks(host.plane)).toEqual({});
  expect(await turnsOf(views.map(({ networkId }) => host.plane.discard(networkId)))).toBeGreaterThan(1);
});
