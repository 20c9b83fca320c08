// The scripts that make packages answer wrong arguments before they write anything.
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../rules/sources.ts';

it.each([
  ['package.sh --help', 0, 'usage: deploy/package.sh [FOLDER [ARCH…]]'],
  ['package.sh out -h', 0, 'usage:'],
  ['package.sh --arch=arm64', 2, 'usage:'],
  ['package.sh arm64', 1, 'run deploy/package.sh . arm64'],
  ['package.sh x86_64', 1, 'run deploy/package.sh . amd64'],
  ['release.sh --help', 0, 'usage: deploy/release.sh FOLDER KEY URL'],
  ['release.sh out', 2, 'usage:'],
  ['release.sh out key example.org', 1, 'begin it with https://'],
  ['package-cli.sh --help', 0, 'usage: deploy/package-cli.sh [FOLDER]'],
  ['package-cli.sh -x', 2, 'usage:'],
])('%s ends with %i and makes no folder', (line, code, text) => {
  const [name = '', ...args] = line.split(' ');
  const clone = mkdtempSync(join(tmpdir(), 'skt-package-'));
  onTestFinished(() => rmSync(clone, { recursive: true }));
  const script = join(clone, 'deploy', name);
  cpSync(join(ROOT, 'deploy', name), script);
  const { status, stdout, stderr } = spawnSync(script, args, { cwd: clone, encoding: 'utf8' });
  expect([status, code === 0 ? stdout : stderr]).toEqual([code, expect.stringContaining(text)]);
  expect(readdirSync(clone)).toEqual(['deploy']);
});
