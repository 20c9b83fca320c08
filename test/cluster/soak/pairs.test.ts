import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { Pairs } from './pairs.ts';
import { parseRounds, roundText } from './plan.ts';

it('a later run draws the pairs that have not met, and none that cannot meet', () => {
  const folder = mkdtempSync(join(tmpdir(), 'skt-pairs-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [steps = []] = parseRounds('deploy + reboot a host + reboot all');
  const [deploy, reboot] = steps;
  if (deploy === undefined || reboot === undefined) {
    throw new Error('the steps are missing');
  }
  new Pairs(steps, join(folder, 'pairs')).noteMet([reboot, deploy]);
  const later = new Pairs(steps, join(folder, 'pairs'));
  expect(later.rarest(steps).map(roundText)).toEqual(['deploy + reboot all']);
  expect(later.rarest(steps, reboot).map(roundText)).toEqual(['deploy + reboot a host']);
  expect(String(later)).toBe('1 of 2 pairs have met');
});
