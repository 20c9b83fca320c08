// deploy/fetch-node.sh, with a mirror in a folder.
import { appendFileSync, cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { run } from '../cluster/support/command.ts';
import { projectRoot } from '../cluster/support/lab.ts';
import { type NodeMirror, nodeMirror } from './node_mirror.ts';

let folder: string;
let target: string;
let mirror: NodeMirror;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'skt-node-'));
  target = join(folder, 'my node');
  mirror = await nodeMirror(folder, '24', '#!/bin/sh\necho v24.1.0\n');
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const fetchNode = (...choice: readonly string[]) =>
  run(`${projectRoot}deploy/fetch-node.sh`, [target, ...choice], { env: mirror.env, mayFail: true });

it('takes only the archive that deploy/node.sha256 names, whatever the mirror says', async () => {
  const named = readFileSync(`${projectRoot}deploy/node.sha256`, 'utf8');
  expect(named).toMatch(
    /^\w{64} {2}node-(v[\d.]+)-linux-arm64\.tar\.gz\n\w{64} {2}node-\1-linux-x64\.tar\.gz\n$/,
  );
  const version = /v[\d.]+/.exec(named)?.[0] ?? '';
  cpSync(mirror.archive, join(folder, version, `node-${version}-linux-${process.arch}.tar.gz`));
  expect(await fetchNode()).toMatchObject({ code: 1, stderr: expect.stringContaining('published checksum') });
  expect(existsSync(target)).toBe(false);
});

it('unpacks the newest release of a line', async () => {
  expect(await fetchNode('24')).toMatchObject({ code: 0, stdout: `Node.js v24.1.0 is in ${target}/bin\n` });
});

it.each([
  ['amd64', 'x64'],
  ['arm64', 'arm64'],
])('unpacks the build for %s, and does not run it', async (architecture, processor) => {
  await nodeMirror(folder, '24', 'no program of this machine', processor);
  expect(await fetchNode('24', architecture)).toMatchObject({
    code: 0,
    stderr: expect.not.stringContaining('node'),
  });
  expect(readFileSync(join(target, 'bin/node'), 'utf8')).toBe('no program of this machine');
});

it('unpacks nothing of a changed archive', async () => {
  appendFileSync(mirror.archive, '\0');
  expect(await fetchNode('24')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('published checksum'),
  });
  expect(existsSync(target)).toBe(false);
});

it.each([
  ['22', 'set NODEJS_ORG_MIRROR'],
  ['24.1', 'give a number such as 26'],
])('says what to do when there is no line %s', async (major, advice) => {
  expect(await fetchNode(major)).toMatchObject({ code: 1, stderr: expect.stringContaining(advice) });
});
