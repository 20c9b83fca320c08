import { execFileSync } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { lsetxattr } from '../../shared/system_calls/files.ts';
import { attributesOf } from '../../shared/system_calls/open_file.ts';
import { mendTree } from './likeness.ts';

/** CAP_NET_RAW, as `setcap` writes it. */
const CAPABILITY = Buffer.from('0100000200200000000000000000000000000000', 'hex');

let root: string;
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'skt-likeness-'));
});
afterEach(() => rm(root, { recursive: true }));

const sh = (script: string) => execFileSync('bash', ['-ec', script], { cwd: root, encoding: 'utf8' });
const mend = () => mendTree(root, true, new AbortController().signal);

it.runIf(process.getuid?.() === 0)('frees the holes of a file, and changes nothing else of it', async () => {
  sh(
    '{ printf a; head -c 3M /dev/zero; printf b; head -c 2M /dev/zero; } >index; chmod 4755 index; ln index twin',
  );
  lsetxattr(join(root, 'index'), 'security.capability', CAPABILITY);
  const facts = () => [sh('sha1sum index; stat -c "%a %h %s %y" index'), attributesOf(join(root, 'index'))];
  const before = facts();
  expect(await mend()).toEqual([]);
  expect(facts()).toEqual(before);
  expect(Number(sh('du -k index | cut -f1'))).toBeLessThan(100);
});

it('finds the target of a spoilt link again, and names the links for which it cannot', async () => {
  sh(String.raw`bad=$'\xef\xbf\xbd'; mkdir $'d\xe9' in; echo found >$'d\xe9/caf\xe9\xe8'; touch $'x\xe8' $'x\xe9' own$bad
    ln -s "../d$bad/caf$bad$bad" in/good; ln -s own$bad whole; ln -s nowhere plain
    ln -s x$bad twofold; ln -s /x$bad absolute; ln -s ../x$bad outside`);
  const times = sh('stat -c %y in in/good');
  expect(await mend()).toEqual([expect.stringMatching(/: absolute, outside, twofold$/)]);
  expect(sh('cat in/good whole; stat -c %y in in/good')).toBe(`found\n${times}`);
});
