import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { isSamePlace } from './repository.ts';

it.each([
  ['/absent/repo', '/absent/./repo/', true],
  ['/absent/repo', '/absent/other/..//repo', true],
  ['/absent/repo', '/absent/Repo', false],
  ['s3:nas.example/bucket', 's3:https://NAS.example:443/bucket/', true],
  ['rest:http://nas.example:8000', 'rest:http://nas.example:8000/', true],
  ['rest:http://nas.example:8000/', 'rest:http://nas.example:8001/', false],
  ['sftp:me@nas.example:/repo', 'sftp://me@nas.example:22//repo', true],
  ['sftp:me@nas.example:./repo', 'sftp://me@nas.example/repo', true],
  ['sftp:me@nas.example:/repo', 'sftp:me@nas.example:repo', false],
])('%s and %s are the same place: %s', async (one, other, isSame) => {
  expect(await isSamePlace(one, other)).toBe(isSame);
});

it('a link leads to the same place while the repository is missing', async () => {
  const top = mkdtempSync(join(tmpdir(), 'skt-repository-'));
  onTestFinished(() => rmSync(top, { recursive: true }));
  mkdirSync(join(top, 'disk'));
  symlinkSync('disk', join(top, 'link'));
  expect(await isSamePlace(join(top, 'disk/repo'), join(top, 'link/repo'))).toBe(true);
});
