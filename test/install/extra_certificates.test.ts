// The built command spares Node.js the reading of NODE_EXTRA_CA_CERTS, unless it needs these certificates.
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { run } from '../cluster/support/command.ts';
import { projectRoot } from '../cluster/support/lab.ts';
import { selfSigned } from '../support/self_signed.ts';

const LIST = ['service', 'ls', '-q'];

const skein = (words: readonly string[], env: Readonly<Record<string, string>>) =>
  run(`${projectRoot}bin/skein`, words, { env, mayFail: true });

async function makeFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'skt-extra certificates-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  return folder;
}

test('a daemon at an https address is checked against the extra certificates', async () => {
  const pair = await selfSigned('daemon');
  const env = { NODE_EXTRA_CA_CERTS: join(await makeFolder(), 'ca.pem') };
  await writeFile(env.NODE_EXTRA_CA_CERTS, pair.cert);
  const server = createServer(pair, (_request, response) => response.end('[]')).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const host = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;

  const answered = { code: 0, stdout: '', stderr: '' };
  expect(await skein([`--host=${host}`, ...LIST], env)).toEqual(answered);
  expect(await skein(LIST, { ...env, SKEIN_HOST: host })).toEqual(answered);
  expect(await skein(LIST, { ...env, DOCKER_HOST: host })).toEqual(answered);
  expect((await skein(['-H', host, ...LIST], {})).stderr).toMatch(/self.signed/);
});

test('other commands do not read the extra certificates', async () => {
  // Node.js warns of a file that it cannot read.
  const env = { NODE_EXTRA_CA_CERTS: join(await makeFolder(), 'missing.pem') };
  expect(await skein(['--version'], env)).toMatchObject({ code: 0, stderr: '' });
});

test('programs that the command starts get the variable as the user set it', async () => {
  const folder = await makeFolder();
  await writeFile(join(folder, 'ssh'), '#!/bin/sh\nenv >"$0.env"\n', { mode: 0o755 });
  const file = join(folder, 'ca.pem');
  await skein(['-H', 'ssh://127.0.0.1', ...LIST], {
    NODE_EXTRA_CA_CERTS: file,
    PATH: `${folder}:${process.env['PATH']}`,
  });

  const seen = await readFile(join(folder, 'ssh.env'), 'utf8');
  expect(seen.split('\n').filter((line) => line.includes(file))).toEqual([`NODE_EXTRA_CA_CERTS=${file}`]);
});
