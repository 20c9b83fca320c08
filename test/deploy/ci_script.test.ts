// The script of deploy/examples/ci, with a `skein` that only says how it was called. test/cluster/laptop.test.ts has a real one.
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { parse } from 'yaml';
import { SKEIN_VERSION } from '../../cli/version.ts';
import { ROOT } from '../rules/sources.ts';

const EXAMPLE = join(ROOT, 'deploy/examples/ci');
const SKEIN = '#!/bin/sh\necho "$* | $DOMAIN | $DEPLOY_SSH_KEY$SKEIN_HOST"\n';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'skt-ci-'));
  mkdirSync(join(folder, 'tmp'));
  writeFileSync(join(folder, 'skein'), SKEIN, { mode: 0o755 });
  writeFileSync(join(folder, 'ssh'), '', { mode: 0o755 });
  return () => rmSync(folder, { recursive: true, force: true });
});

function script(action: string, branch: string, more: Readonly<Record<string, string>> = {}) {
  const env = {
    PATH: `${folder}:${process.env['PATH']}`,
    TMPDIR: join(folder, 'tmp'),
    SKEIN_HOST: 'unix:///of/the/runner',
    DEPLOY_STACK: 'shop',
    DEPLOY_DOMAIN: 'shop.test',
    DEPLOY_PREVIEW_DOMAIN: 'preview.test',
    DEPLOY_MANAGERS: 'ssh://skein@h1',
    DEPLOY_KNOWN_HOSTS: 'h1 key',
    DEPLOY_SSH_KEY: 'private',
    ...more,
  };
  return spawnSync(join(EXAMPLE, 'deploy.sh'), [action, branch], { cwd: folder, env, encoding: 'utf8' });
}

it('deploys the main branch as the live stack, and leaves no key behind', () => {
  expect(script('up', 'main').stdout).toBe(
    'stack deploy --yes --prune --keep-data --skip-older --rollback-on-failure shop | shop.test | \n',
  );
  expect(readdirSync(join(folder, 'tmp'))).toEqual([]);
});

it('lets no data that was left behind stop a preview', () => {
  expect(script('up', 'fix').stdout).toMatch(
    /^stack deploy --yes --prune --skip-older --rollback-on-failure shop-/,
  );
});

it('gives each branch a stack and a host name of its own, whatever the branch is called', () => {
  const long = 'x'.repeat(300);
  const alike = ['fix/a', 'fix-a', 'Fix/A', 'Main', `${long}1`, `${long}2`, '日本', '中国'];
  const hostile = ['--prune', '$(touch run)', '`touch run`', "';touch run;'", 'END', '*'];
  const stacks = [...alike, ...hostile].map((branch) => {
    const [, stack, host] = / (\S+) \| (\S+) \| \n$/.exec(script('up', branch).stdout) ?? [];
    expect(host).toMatch(/^[a-z0-9][a-z0-9-]{15,28}\.preview\.test$/);
    expect(stack).toBe(`shop-${host?.split('.')[0]}`);
    return stack;
  });
  expect(new Set(stacks).size).toBe(stacks.length);
  expect(readdirSync(folder)).not.toContain('run');
  expect(script('down', 'fix/a').stdout).toContain(`stack rm --yes --volumes --project-data ${stacks[0]} |`);
});

it.each([
  ['down', 'main', {}, 'never removes the live stack'],
  ['up', '', {}, 'usage'],
  ['sideways', 'main', {}, 'usage'],
  ['up', 'main', { DEPLOY_KNOWN_HOSTS: '' }, 'DEPLOY_KNOWN_HOSTS'],
])('refuses %s "%s" with %j', (action, branch, env, message) => {
  expect(script(action, branch, env)).toMatchObject({ stdout: '', stderr: expect.stringContaining(message) });
});

it.each(['github.yml', 'gitlab.yml'])('%s sets variables that the script reads', (name) => {
  const text = readFileSync(join(EXAMPLE, name), 'utf8');
  const source = readFileSync(join(EXAMPLE, 'deploy.sh'), 'utf8');
  expect(JSON.stringify(parse(text))).toContain(`skein-cli-${SKEIN_VERSION}.tgz`);
  expect(text.match(/DEPLOY_\w+/g)?.filter((variable) => !source.includes(variable))).toEqual([]);
});
