// Random histories of the whole control plane. A failure names its seed, and `npm run sim -- --seed S --shorten`
// replays it.
import { describe, expect, it } from 'vitest';
import { simulate } from './simulation.ts';

const SEEDS = Number(process.env['SKEIN_SIM_SEEDS'] ?? 12);
const FROM = Number(process.env['SKEIN_SIM_FROM'] ?? 1);

describe('one seed is one history', () => {
  it.each([3, 8])('seed %i gives the same history twice, byte for byte', async (seed) => {
    const [first, second] = [await simulate({ seed }), await simulate({ seed })];
    expect(first.fingerprint).toBe(second.fingerprint);
    expect(first.stats).toEqual(second.stats);
    expect((await simulate({ seed: seed + 1 })).fingerprint).not.toBe(first.fingerprint);
  });
});

describe('no rule is broken', () => {
  it(`in ${SEEDS} histories from seed ${FROM} on`, async () => {
    const total = {
      elections: 0,
      commits: 0,
      acknowledged: 0,
      unknown: 0,
      snapshots: 0,
      broken: 0,
      attached: 0,
      unattached: 0,
      completedRuns: 0,
      scheduledRuns: 0,
      moves: 0,
      versionRolls: 0,
      prunedVersions: 0,
    };
    for (let seed = FROM; seed < FROM + SEEDS; seed += 1) {
      const { violation, stats } = await simulate({ seed });
      expect(violation, `seed ${seed}`).toBeUndefined();
      for (const key of Object.keys(total) as (keyof typeof total)[]) {
        total[key] += stats[key];
      }
    }
    // The histories must contain what they are meant to test.
    expect(total.elections).toBeGreaterThan(SEEDS);
    expect(total.commits).toBeGreaterThan(SEEDS * 50);
    expect(total.acknowledged).toBeGreaterThan(SEEDS * 20);
    expect(total.unknown).toBeGreaterThan(0);
    expect(total.snapshots).toBeGreaterThan(SEEDS / 4);
    expect(Math.min(total.completedRuns, total.scheduledRuns, total.moves)).toBeGreaterThan(SEEDS / 4);
    expect(Math.min(total.versionRolls, total.prunedVersions)).toBeGreaterThan(SEEDS / 4);
    expect(total.broken).toBeGreaterThan(0);
    expect(total.attached).toBeGreaterThan(SEEDS * 5);
    expect(total.unattached).toBeGreaterThan(SEEDS / 4);
  });
});
