// deploy/prepare.sh on a tree of its own. Scripts stand in for npm and the package manager.
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, readFile, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, expect, it } from 'vitest';

const PREPARE = new URL('../../deploy/prepare.sh', import.meta.url).pathname;
const SOURCES =
  'bin shared manager worker daemon cli ui bench deploy/build deploy/lab-vm proto test/support'.split(' ');
const FILES = ['package.json', 'package-lock.json', 'tsconfig.json', 'tsconfig.build.json'];
const STAND_INS = {
  id: 'echo 0',
  'dpkg-query': 'echo installed',
  npm: `case $1 in
    ci) rm -rf node_modules && mkdir -p node_modules/typescript && echo "$VERSION" >node_modules/.package-lock.json ;;
    run) [ -e node_modules/typescript ] && mkdir -p dist && echo "$VERSION" >dist/program && [ "$VERSION" != broken ] ;;
    prune) rmdir node_modules/typescript ;;
  esac`,
};

let tree: string;
beforeEach(async () => {
  tree = await mkdtemp(join(tmpdir(), 'skt-prepare-'));
  for (const folder of [...SOURCES, 'stand-ins']) {
    await mkdir(join(tree, folder), { recursive: true });
  }
  for (const file of FILES) {
    await writeFile(join(tree, file), '{}');
  }
  for (const [name, script] of Object.entries(STAND_INS)) {
    await writeFile(join(tree, 'stand-ins', name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }
  await cp(PREPARE, join(tree, 'deploy', 'prepare.sh'));
});
afterEach(() => rm(tree, { recursive: true, force: true }));

async function prepare(version: string, ...args: readonly string[]): Promise<void> {
  const env = { ...process.env, PATH: `${join(tree, 'stand-ins')}:${process.env['PATH']}`, VERSION: version };
  await promisify(execFile)(join(tree, 'deploy', 'prepare.sh'), args, { env });
}

const installed = () =>
  Promise.all(
    ['dist/program', 'node_modules/.package-lock.json'].map(async (path) =>
      (await readFile(join(tree, path), 'utf8')).trim(),
    ),
  );

it('an upgrade that fails leaves the installed program whole; the next one replaces all of it', async () => {
  await prepare('one');
  await writeFile(join(tree, 'package-lock.json'), '{ }');
  await expect(prepare('broken')).rejects.toThrow();
  expect(await installed()).toEqual(['one', 'one']);
  await prepare('two');
  expect(await installed()).toEqual(['two', 'two']);
});

it('a change of the sources alone is built with the packages that are there', async () => {
  await prepare('one');
  const source = join(tree, 'daemon', 'main.ts');
  await writeFile(source, '');
  const later = Date.now() / 1_000 + 60;
  await utimes(source, later, later);
  await prepare('two');
  expect(await installed()).toEqual(['two', 'one']);
});

it.each(['--test', '--dev'])('the compiler stays only after a run with %s', async (option) => {
  const hasCompiler = () => existsSync(join(tree, 'node_modules/typescript'));
  await prepare('one');
  expect(hasCompiler()).toBe(false);
  await prepare('two', option);
  expect(hasCompiler()).toBe(true);
  await writeFile(join(tree, 'package-lock.json'), '{ }');
  await prepare('three');
  expect(hasCompiler()).toBe(true);
});

it.each([
  ['skein', 'cli'],
  ['skeind', 'daemon'],
])('%s still starts the build of the first release after a pull', async (program, folder) => {
  await cp(new URL('../../bin', import.meta.url), join(tree, 'bin'), { recursive: true });
  await writeFile(join(tree, 'package.json'), '{"type": "module"}');
  await mkdir(join(tree, 'dist', folder), { recursive: true });
  await writeFile(join(tree, 'dist', folder, 'main.js'), 'process.stdout.write(await process.argv[2]);');
  const { stdout } = await promisify(execFile)(join(tree, 'bin', program), ['started']);
  expect(stdout).toBe('started');
});
