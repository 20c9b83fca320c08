import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { findProgram } from './host_facts.ts';

const NAME = 'skt-program';
let first = '';
let second = '';

beforeEach(() => {
  first = mkdtempSync(join(tmpdir(), 'skt-path-'));
  second = join(first, 'second');
  mkdirSync(second);
  writeFileSync(join(second, NAME), '#!/bin/sh\n', { mode: 0o755 });
  vi.stubEnv('PATH', `${first}:${second}:${process.env['PATH']}`);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(first, { recursive: true });
});

it.each<[string, (path: string) => unknown]>([
  ['a folder', (path) => mkdirSync(path)],
  ['a special file with execute bits', (path) => execFileSync('mkfifo', ['-m', '777', path])],
  ['a file without execute bits', (path) => writeFileSync(path, '#!/bin/sh\n', { mode: 0o644 })],
  ['an empty file', (path) => writeFileSync(path, '', { mode: 0o755 })],
  ['a link to nothing', (path) => symlinkSync('nothing', path)],
])('the search for a program passes over %s', async (_what, make) => {
  make(join(first, NAME));
  expect(await findProgram(NAME)).toBe(join(second, NAME));
});

it('a link to a program is a program', async () => {
  symlinkSync(join(second, NAME), join(first, NAME));
  expect(await findProgram(NAME)).toBe(join(first, NAME));
});

it('a relative folder in PATH gives an absolute path', async () => {
  vi.stubEnv('PATH', relative('', second));
  expect(await findProgram(NAME)).toBe(join(second, NAME));
});
