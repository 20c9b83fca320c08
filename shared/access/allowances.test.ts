import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { ALLOWANCE_KINDS, allowanceProblem, isAllowed } from './allowances.ts';

const PIECES = [
  '/',
  'srv',
  '*',
  '.',
  '..',
  'example.com',
  '80',
  '-',
  '/udp',
  '10.0.0.0/8',
  'NET_ADMIN',
  '\n',
];
const value = fc.array(fc.constantFrom(...PIECES), { maxLength: 4 }).map((pieces) => pieces.join(''));

it('a valid allowance covers its own value, and only for its stack', async () => {
  await fc.assert(
    fc.property(fc.constantFrom(...ALLOWANCE_KINDS), value, (kind, value) => {
      const allowance = { stack: 'shop', kind, value };
      const isValid = allowanceProblem(allowance) === undefined;
      expect(!isValid || isAllowed([allowance], allowance)).toBe(true);
      expect(isAllowed([allowance], { ...allowance, stack: 'shop2' })).toBe(false);
    }),
    { seed: 72, numRuns: 2_000 },
  );
});

it.for([
  ['port', '8000-8100', '8080', '8080/udp'],
  ['domain', '*.example.com', 'a.b.example.com', 'badexample.com'],
  ['subnet', '10.0.0.0/16', '10.0.5.0/24', '10.0.0.0/8'],
  ['capability', 'cap_net_admin', 'NET_ADMIN', 'ALL'],
  ['bind-ro', '/var/log', '/var/log/nginx', '/var/logs'],
  ['secret', 'shared_*', 'shared_key', 'shared'],
] as const)('%s=%s covers %s, but not %s', ([kind, value, inside, outside]) => {
  const covers = (used: string) =>
    isAllowed([{ stack: 'shop*', kind, value }], { stack: 'shop', kind, value: used });
  expect([inside, outside].map(covers)).toEqual([true, false]);
});
