// Histories of a mirrored database. A failure names its seed, and `npm run sim -- --mirrors --seed S --shorten` replays it.
import { describe, expect, it } from 'vitest';
import { MIRROR_MUTANTS } from '../mutants/mirrors.ts';
import { everyOneIsSeen } from '../mutants/seen.ts';
import { mirrorHistory } from './history.ts';

const SEEDS = 10;

it(`no acknowledged row is lost, and any one host may die, in ${SEEDS} histories`, async () => {
  let homes = 0;
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const { violation, stats } = await mirrorHistory({ seed });
    expect(violation, `seed ${seed}`).toBeUndefined();
    homes += stats.homes;
  }
  // The histories must contain failovers.
  expect(homes).toBeGreaterThan(2 * SEEDS);
});

describe('a broken mirror is seen', () => everyOneIsSeen(MIRROR_MUTANTS));
