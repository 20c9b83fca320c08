import fc from 'fast-check';
import { expect, it } from 'vitest';
import { isHopeless, reasonOf, resticFailure } from './restic_reason.ts';

const retry = (file: string, pause: string) =>
  `Stat(<${file}>) returned error, retrying after ${pause}: no such bucket`;

it('retries give their reason once, and only those that open the repository are hopeless', () => {
  const pauses = ['978.15ms', '2.99s', '1m3s'];
  const opening = pauses.map((pause) => retry('config/', pause));
  expect(reasonOf(opening)).toBe('Stat(<config/>): no such bucket');
  expect([isHopeless(opening), isHopeless(pauses.map((pause) => retry('data/1a', pause)))]).toEqual([
    true,
    false,
  ]);
});

it('an error in JSON is told in words', () => {
  const line = JSON.stringify({
    message_type: 'exit_error',
    code: 11,
    message: 'repository is already locked\nsince 3',
  });
  expect(resticFailure([line])).toMatchObject({
    code: 'repository-locked',
    message: 'restic: repository is already locked since 3',
  });
});

it.each([
  'dial tcp 192.0.2.1:8000: connect: connection refused',
  'subprocess ssh: ssh: connect to host nas port 22: Connection refused',
])('the repository is not called missing after "%s"', (line) => {
  expect(resticFailure([line, 'Is there a repository at the following location?'])).toMatchObject({
    code: 'backup-failed',
    message: expect.stringContaining('does not answer'),
  });
});

it('any output gives one line', () => {
  fc.assert(
    fc.property(fc.array(fc.oneof(fc.string(), fc.json())), (lines) => {
      expect(resticFailure(lines).message).toMatch(/^restic: [^\n]+$/);
    }),
    { seed: 1 },
  );
});
