import { expect, it } from 'vitest';
import { foldedWarnings } from './folded.ts';

const SERVICES = ['s_a', 's_ab', 's_c', 's_d'];
const about = (text: string, names = SERVICES) => names.map((name) => text.replaceAll('X', name));
const folded = (warnings: readonly string[]) => foldedWarnings(warnings, new Set([...SERVICES, 's_db']));

it('folds a warning about many services, and names them all', () => {
  expect(folded([...about('X waits for s_db: see `ps X`'), 'another one'])).toEqual([
    's_a waits for s_db: see `ps s_a` (the same for s_ab, s_c, s_d)',
    'another one',
  ]);
});

it('leaves a few warnings apart, and those that differ in more than the service', () => {
  const warnings = [...about('X is slow', SERVICES.slice(1)), ...about('X has /srv/X-data')];
  expect(folded(warnings)).toEqual(warnings);
});
