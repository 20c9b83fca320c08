// Histories of an operator with data. A failure names its seed, and `npm run sim -- --operator --seed S --shorten`
// replays it.
import { expect, it } from 'vitest';
import { operate } from './operator/history.ts';

const SEEDS = Number(process.env['SKEIN_SIM_SEEDS'] ?? 40);
const FROM = Number(process.env['SKEIN_SIM_FROM'] ?? 1);

it('a seed gives the same history twice, also with a backup and a restore', async () => {
  const [first, second] = [await operate({ seed: 77 }), await operate({ seed: 77 })];
  expect(first.stats.backups).toBeGreaterThan(0);
  expect(first.fingerprint).toBe(second.fingerprint);
});

it(`no command and no advice loses a row in ${SEEDS} histories from seed ${FROM} on`, async () => {
  const total = {
    homecomings: 0,
    moved: 0,
    givenUp: 0,
    backups: 0,
    restores: 0,
    rollouts: 0,
    undone: 0,
    restoredStates: 0,
    adviceTaken: 0,
    returns: 0,
    clones: 0,
  };
  for (let seed = FROM; seed < FROM + SEEDS; seed += 1) {
    const { violation, stats } = await operate({ seed });
    expect(violation, `seed ${seed}`).toBeUndefined();
    for (const key of Object.keys(total) as (keyof typeof total)[]) {
      total[key] += stats[key];
    }
  }
  // The histories must contain what they are meant to test.
  expect(total.homecomings).toBeGreaterThan(SEEDS);
  for (const [key, count] of Object.entries(total)) {
    expect(count, key).toBeGreaterThan(SEEDS / 40);
  }
});
