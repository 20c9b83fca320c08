// Histories in which a user moves volumes, beside all faults, updates, removals and drains.
import { expect, it } from 'vitest';
import { Simulation } from './simulation.ts';

const HISTORIES = Number(process.env['SKEIN_SIM_SEEDS'] ?? 3);

it('a moved volume has all writes and one home', async () => {
  let moved = 0;
  for (let seed = 1; seed <= HISTORIES; seed += 1) {
    const simulation = new Simulation({
      seed,
      life: true,
      dataMoves: true,
      size: { managers: 3, workers: 1 },
    });
    expect(await simulation.run(), `seed ${seed}`).toBeUndefined();
    moved += simulation.storeChecks.homes.moved;
  }
  process.stderr.write(`measured: ${moved} volumes moved in ${HISTORIES} histories\n`);
  expect(moved).toBeGreaterThan(0);
});
