import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { readinessOf, readinessProblems } from './readiness.ts';

it.each(['test -e /up', '[ "$A" = "b" ]'])('a shell runs %s', (line) => {
  expect(readinessOf({ 'skein.ready': line, 'skein.ready.interval': '1m' })).toMatchObject({
    test: ['CMD-SHELL', line],
    intervalMs: 60_000,
    retries: 3,
  });
});

it('any JSON list of texts runs without a shell', async () => {
  await fc.assert(
    fc.property(fc.array(fc.string(), { minLength: 1 }), (words) => {
      expect(readinessOf({ 'skein.ready': JSON.stringify(words) })?.test).toEqual(['CMD', ...words]);
    }),
    { seed: 1 },
  );
});

it.each([
  ['', '["a", 1]', /JSON list/],
  ['.interval', '5', /a duration/],
  ['.retries', '0', /a number/],
  ['.cmd', 'true', /unknown label/],
  ['.timeout', '1s', /needs ready-cmd/],
])('refuses skein.ready%s=%s', (option, text, problem) => {
  expect(readinessProblems({ [`skein.ready${option}`]: text }).join()).toMatch(problem);
});
