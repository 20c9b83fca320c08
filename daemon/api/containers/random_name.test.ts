import { describe, expect, it } from 'vitest';
import { seededRandom } from '../../../shared/random.ts';
import { randomName } from './random_name.ts';

describe('random names', () => {
  it('are valid as names of services, and differ', () => {
    const random = seededRandom(3);
    const names = Array.from({ length: 200 }, () => randomName(random));
    for (const name of names) {
      expect(name).toMatch(/^[a-z]+_[a-z]+$/);
      expect(name.length).toBeLessThanOrEqual(63);
    }
    expect(new Set(names).size).toBeGreaterThan(190);
    expect(randomName(random, 1)).toMatch(/^[a-z]+_[a-z]+\d$/);
  });
});
