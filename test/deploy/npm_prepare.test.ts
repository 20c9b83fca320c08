// deploy/npm-prepare.sh under the real npm, in a tiny package that needs no registry. The long form of
// test/install/npm.test.ts does the same with skein itself.
import { execFile } from 'node:child_process';
import { cpSync, lstatSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../rules/sources.ts';

const SCRIPT = 'deploy/npm-prepare.sh';
/** npm starts five times. */
const LIMIT_MS = 120_000;

const FILES: Readonly<Record<string, string>> = {
  'package.json': JSON.stringify({
    name: 'skein',
    version: '1.0.0',
    bin: { skein: 'skein' },
    files: ['dist'],
    scripts: { prepare: SCRIPT, build: 'mkdir -p dist && cp node_modules/typescript/output dist/' },
    devDependencies: { typescript: 'file:compiler' },
  }),
  skein: '#!/bin/sh\ncat "$(dirname "$(readlink -f "$0")")/dist/output"\n',
  'compiler/package.json': JSON.stringify({ name: 'typescript', version: '1.0.0' }),
  'compiler/output': 'built',
};

it('a global install from a git URL gives a built program', { timeout: LIMIT_MS }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'skt-npm-git-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const [clone, prefix] = [join(folder, 'clone'), join(folder, 'prefix')];
  for (const [name, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(clone, name)), { recursive: true });
    writeFileSync(join(clone, name), text);
  }
  cpSync(join(ROOT, SCRIPT), join(clone, SCRIPT));
  // None of the settings that `npx` leaves in the environment.
  const env = {
    PATH: process.env['PATH'],
    HOME: folder,
    npm_config_audit: 'false',
    npm_config_update_notifier: 'false',
  };
  const sh = (line: string) =>
    promisify(execFile)('sh', ['-c', line], { cwd: clone, env, timeout: LIMIT_MS });

  await sh('npm install --offline --package-lock-only --ignore-scripts');
  await sh('git init -q && git add . && git -c user.name=a -c user.email=a@example.com commit -qm first');
  await sh(`npm install --global --prefix '${prefix}' --offline --allow-git=all 'git+file://${clone}'`);

  expect(lstatSync(join(prefix, 'lib/node_modules/skein')).isDirectory()).toBe(true);
  expect((await sh(`'${prefix}/bin/skein'`)).stdout).toBe('built');
});
