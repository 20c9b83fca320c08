import { execFile } from 'node:child_process';
import { chmod, copyFile, mkdtemp, open, readdir, readlink, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { silentLogger } from '../../../shared/log.ts';
import { SealedCrun } from './sealed_crun.ts';

const run = promisify(execFile);
let directory: string;
let installed: string;
let sealed: SealedCrun;

/** As a package manager does it. */
async function install(program: string): Promise<void> {
  await copyFile(program, `${installed}.new`);
  await rename(`${installed}.new`, installed);
}

async function openCopies(): Promise<number> {
  const links = (await readdir('/proc/self/fd')).map((fd) => readlink(`/proc/self/fd/${fd}`).catch(() => ''));
  return (await Promise.all(links)).filter((link) => link.startsWith('/memfd:crun')).length;
}

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'skein-sealed-'));
  installed = join(directory, 'installed');
  const trial = async (path: string) => void (await run(path));
  sealed = new SealedCrun({ log: silentLogger, trial }, { installed, link: join(directory, 'bin/crun') });
  await install('/bin/pwd');
  await sealed.follow();
});

afterEach(async () => {
  sealed.close();
  await rm(directory, { recursive: true });
});

it('runs from a copy that root can neither write to nor keep from running', async () => {
  await rm(installed);
  expect((await run(sealed.path, [], { cwd: '/' })).stdout).toBe('/\n');
  await expect(open(sealed.path, 'r+')).rejects.toMatchObject({ code: 'EPERM' });
  await expect(chmod(sealed.path, 0)).rejects.toMatchObject({ code: 'EPERM' });
});

it('takes up an upgrade, and keeps two copies at most', async () => {
  for (const program of ['/bin/true', '/bin/uname']) {
    await install(program);
    await sealed.follow();
  }
  expect((await run(sealed.path)).stdout).toBe('Linux\n');
  expect(await openCopies()).toBe(2);
  sealed.close();
  expect(await openCopies()).toBe(0);
});

it('copies nothing while the program stays the same', async () => {
  await sealed.follow();
  expect(await openCopies()).toBe(1);
});

it('gives the installed program if the copy does not run', async () => {
  await install('/bin/false');
  await sealed.follow();
  expect(sealed.path).toBe(installed);
});
