// deploy/fetch-node.sh, with a mirror in a folder.
import { appendFileSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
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

const fetchNode = (...major: readonly string[]) =>
  run(`${projectRoot}deploy/fetch-node.sh`, [target, ...major], { env: mirror.env, mayFail: true });

it('unpacks the newest release of the line', async () => {
  expect(await fetchNode()).toMatchObject({ code: 0, stdout: `Node.js v24.1.0 is in ${target}/bin\n` });
});

it('unpacks nothing of a changed archive', async () => {
  appendFileSync(mirror.archive, '\0');
  expect(await fetchNode()).toMatchObject({ code: 1, stderr: expect.stringContaining('published checksum') });
  expect(existsSync(target)).toBe(false);
});

it.each([
  ['22', 'set NODEJS_ORG_MIRROR'],
  ['24.1', 'give a number such as 24'],
])('says what to do when there is no line %s', async (major, advice) => {
  expect(await fetchNode(major)).toMatchObject({ code: 1, stderr: expect.stringContaining(advice) });
});
