// The labs answer a command that cannot work with one plain line.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ROOT } from '../rules/sources.ts';

it.runIf(process.getuid?.() === 0).each([
  ['lab-vm.sh kill', 'a host is missing in the command'],
  ['lab-vm.sh cut client', 'a host is missing in the command'],
  ['lab-vm.sh kill h4', 'the lab is not up'],
  ['lab-vm.sh heal', 'the lab is not up'],
  ['lab.sh kill', 'a host is missing in the command'],
  ['lab.sh cut h1 h2', 'the lab is not up'],
])('%s says that %s', (line, text) => {
  const [name = '', ...args] = line.split(' ');
  const env = { ...process.env, SKEIN_LAB: `absent${process.pid}` };
  const { status, stderr } = spawnSync(join(ROOT, 'deploy', name), args, { env, encoding: 'utf8' });
  expect([status, stderr.trim().split('\n')]).toEqual([1, [expect.stringContaining(text)]]);
});
