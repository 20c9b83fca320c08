// Histories of a mirrored database. A failure names its seed, and `npm run sim -- --mirrors --seed S --shorten` replays it.
import { describe, expect, it } from 'vitest';
import { HANG_MS } from '../../../shared/model/volumes/mirror.ts';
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

it('the home may lose its power while the mirror goes to another node', async () => {
  const step = { who: 'home', forMs: 1_000, dice: 0, pauseMs: 30 } as const;
  const steps = [
    { ...step, kind: 'other-node' },
    { ...step, kind: 'power-cut' },
  ] as const;
  const { violation, stats } = await mirrorHistory({ seed: 3, steps });
  expect([violation, stats.promotions]).toEqual([undefined, 0]);
});

it('a swap ends when its mirror goes to another node', async () => {
  const step = { who: 'mirror', forMs: 1_000, dice: 0.6, pauseMs: 55 } as const;
  const steps = [
    { ...step, kind: 'other-node' },
    { ...step, kind: 'swap' },
  ] as const;
  expect((await mirrorHistory({ seed: 147, steps })).violation).toBeUndefined();
});

it.each([
  ['a swap', 28],
  ['a failover', 148],
])('the advice keeps every row if a state is restored between %s and its mark', async (_title, seed) => {
  const { violation, stats } = await mirrorHistory({ seed });
  expect([violation, stats.choices, stats.excusedRows]).toEqual([undefined, 1, 0]);
});

it('a mirror ends although its failed disk has missed the removal of the folder', async () => {
  const step = { who: 'home', forMs: 7_000, dice: 0 } as const;
  const steps = [
    { ...step, kind: 'disk-fails', pauseMs: 160 },
    { ...step, kind: 'off', pauseMs: 0 },
  ] as const;
  const lines: string[] = [];
  const { violation, stats } = await mirrorHistory({ seed: 143, steps, onLine: (line) => lines.push(line) });
  expect([violation, stats.excusedRows]).toEqual([undefined, 0]);
  expect(lines.join()).toMatch(/is still on the disk.*no mirror/);
});

it.each([
  ['home', 'all of the disk', 0],
  ['home', 'only the mirrored files', 0.9],
  ['mirror', 'all of the disk', 0],
] as const)('the rows go on while the %s hangs, with %s', async (who, _title, dice) => {
  // It lasts four minutes, and the times are virtual.
  const steps = [{ kind: 'disk-hangs', who, forMs: HANG_MS, dice, pauseMs: 0 }] as const;
  const { violation, stats } = await mirrorHistory({ seed: 4, steps });
  expect([violation, stats.promotions, stats.excusedRows]).toEqual([undefined, 0, 0]);
  expect(stats.longestPauseMs).toBeGreaterThan(HANG_MS);
  expect(stats.longestPauseMs).toBeLessThan(HANG_MS + 20_000);
});

describe('a broken mirror is seen', () => everyOneIsSeen(MIRROR_MUTANTS));
