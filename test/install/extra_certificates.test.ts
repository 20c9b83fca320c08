// The built command trusts the certificates in NODE_EXTRA_CA_CERTS.
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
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
