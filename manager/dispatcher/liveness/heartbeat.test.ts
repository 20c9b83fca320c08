import { describe, expect, it } from 'vitest';
import { seededRandom } from '../../../shared/random.ts';
import { heartbeatPeriodMs, jittered } from './heartbeat.ts';

describe('the heartbeat period', () => {
  it.each([
    [1, 5_000, 1_000],
    [100, 5_000, 1_000],
    [300, 5_000, 3_000],
    [5_000, 5_000, 5_000],
    [5_000, 20_000, 20_000],
    [3, 20_000, 20_000],
    [3, 500, 500],
  ])('of %d nodes, configured to %d ms, is %d ms', (nodes, ceiling, expected) => {
    expect(heartbeatPeriodMs(nodes, ceiling)).toBe(expected);
  });

  it('varies by a tenth either way', () => {
    const random = seededRandom(3);
    const told = Array.from({ length: 500 }, () => jittered(1_000, random));
    expect(Math.min(...told)).toBeGreaterThanOrEqual(900);
    expect(Math.max(...told)).toBeLessThanOrEqual(1_100);
    expect(new Set(told).size).toBeGreaterThan(50);
  });
});
