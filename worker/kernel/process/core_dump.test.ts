// Changes this test's own process, which ends with this file.
import { execFileSync } from 'node:child_process';
import koffi from 'koffi';
import { expect, it } from 'vitest';
import { forbidCoreDumps } from './core_dump.ts';

const PR_GET_DUMPABLE = 3;
const prctl = koffi.load('libc.so.6').func('int prctl(int option, unsigned long value)');

it('forbids core dumps of this process, but not of the programs that it starts', () => {
  expect(prctl(PR_GET_DUMPABLE, 0)).toBe(1);
  forbidCoreDumps();
  expect(prctl(PR_GET_DUMPABLE, 0)).toBe(0);
  const script = `process.stdout.write(String(
    require('koffi').load('libc.so.6').func('int prctl(int option, unsigned long value)')(3, 0)))`;
  expect(execFileSync(process.execPath, ['-e', script], { encoding: 'utf8' })).toBe('1');
});
