import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { damageIn, isHopeless, reasonOf, resticFailure, withLine } from './restic_reason.ts';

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

it('a stack trace does not hide its error', () => {
  const printed = [
    `Unknown blob ${'4412b9e6'.repeat(8)}`,
    'github.com/restic/restic/internal/restorer.(*fileRestorer).forEachBlob',
    '\tgithub.com/restic/restic/internal/restorer/filerestorer.go:96',
    'runtime.main',
    '\truntime/proc.go:250',
    'runtime.goexit',
    '\truntime/asm_amd64.s:1594',
  ];
  expect(reasonOf(printed.reduce(withLine, []))).toBe('Unknown blob 4412b9e6');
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

it('any output gives one line', async () => {
  await fc.assert(
    fc.property(fc.array(fc.oneof(fc.string(), fc.json())), (lines) => {
      expect(resticFailure(lines).message).toMatch(/^restic: [^\n]+$/);
    }),
    { seed: 1 },
  );
});

it('pages of errors give a line or two, with their cause', () => {
  const lines = Array.from(
    { length: 40 },
    (_, index) => `ignoring error for /${'deep/'.repeat(200)}${index}: no space left on device`,
  );
  const { message } = resticFailure([...lines, 'Fatal: There were 40 errors']);
  expect(message).toMatch(/no space left on device Fatal: There were 40 errors$/);
  expect(message.length).toBeLessThan(350);
});

it.each([
  [
    'error: load <snapshot/1e0bf2ae5b>: invalid data returned',
    { kind: 'corrupt', file: 'snapshots/1e0bf2ae5b' },
  ],
  ['error: error loading index 21fa: LoadRaw(<index/21fa966624>): invalid data returned', { kind: 'index' }],
  ['pack 79132655: unexpected file size: got 1000, expected 3000356', { kind: 'index' }],
  ['  id 1a11189c not found in repository', { kind: 'lost' }],
])('"%s" is damage', (line, damage) => {
  expect(damageIn(line)).toMatchObject(damage);
});

it('a pack that could not be fetched is no damage', () => {
  expect(
    damageIn(`pack ${'a'.repeat(64)} contains 1 errors: [partial download error: dial tcp]`),
  ).toBeUndefined();
});
