import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, assert, expect, test } from 'vitest';
import { checkRootFormat } from '../root/root_format.ts';
import { compareWithDocker } from './docker_settings.ts';
import { readInvocation } from './invocation.ts';
import { SETTING_KEYS } from './setting_keys.ts';

const page = readFileSync(new URL('../../docs/settings.md', import.meta.url), 'utf8');
const EXAMPLE = /```json\n(.*?)```/s.exec(page)?.[1] ?? '';
const etc = mkdtempSync(join(tmpdir(), 'skt-etc-'));
const path = join(etc, 'skein', 'daemon.json');
mkdirSync(join(etc, 'skein'));
afterAll(() => rmSync(etc, { recursive: true }));

async function read(content: string | Buffer, ...flags: string[]) {
  writeFileSync(path, content);
  const invocation = await readInvocation(flags, { SKEIN_ETC: etc });
  assert(invocation.kind === 'run');
  return invocation.options;
}

test.each([
  ['as it is', EXAMPLE],
  ['from Windows', Buffer.from(`\ufeff${EXAMPLE.replaceAll('\n', '\r\n')}`, 'utf16le')],
  ['with a comment and a last comma', EXAMPLE.replace('\n}', ', // ours\n}')],
])('the example of the docs is read %s', async (_how, content) => {
  expect(await read(content)).toMatchObject({
    root: '/data/skein',
    registryMirrors: ['https://mirror.example/'],
    insecureRegistries: ['registry.example:5000'],
    logDriver: { name: 'json-file', options: { 'max-size': '50m' } },
    dns: { nameservers: ['10.0.0.53'] },
    mtu: 1400,
    addressPools: [{ base: { length: 16 }, size: 24 }],
    ulimits: [{ name: 'nofile', soft: 1024, hard: 4096 }],
    labels: { zone: 'east' },
    proxyVariables: { HTTPS_PROXY: 'http://proxy.example:3128', no_proxy: '.example' },
  });
});

test("dockerd's other spellings are read", async () => {
  const tls = '"tls": true, "tlscacert": "/a", "tlscert": "/b", "tlskey": "/c"';
  const { logLevel, hosts } = await read(`{"log-level": "WARNING", "hosts": ["tcp://127.0.0.1"], ${tls}}`);
  expect([logLevel, hosts]).toEqual(['warn', ['tcp://127.0.0.1:2376']]);
  expect((await read('{"debug": true, "log-level": "info"}')).logLevel).toBe('debug');
  expect((await read('{"debug": false, "log-level": "error"}')).logLevel).toBe('error');
});

test('--validate lists what was understood, without passwords', async () => {
  writeFileSync(
    path,
    '{"mtu": 1400, "labels": ["a=b@c"], "proxies": {"http-proxy": "http://me:s@cret@a:1"}}',
  );
  expect(await readInvocation(['--validate', '--mtu=1300'], { SKEIN_ETC: etc })).toMatchObject({
    understood: ['--mtu=1300  (flag)', '--label=a=b@c', '--http-proxy=http://***@a:1'],
  });
});

test('a flag replaces its key', async () => {
  const { root, labels, logDriver, mtu } = await read(
    EXAMPLE,
    '--data-root=/x',
    '--label=a=b',
    '--log-driver=none',
  );
  expect([root, labels, logDriver, mtu]).toEqual(['/x', { a: 'b' }, { name: 'none', options: {} }, 1400]);
});

test.each([
  ['"mtu": 5', 'a number from 68'],
  ['"mtu": big', 'not JSON'],
  ['"dns": "10.0.0.1"', 'a list'],
  ['"dns": ["ns.example"]', 'an IP address'],
  ['"dns": ["\\u001b[2J"]', "not '?[2J'"],
  ['"group": "b"', 'twice'],
  ['"storage-driver": "zfs"', 'no such setting'],
  ['"log-opts": {"max-size": "much"}', 'max-size'],
  ['"default-address-pools": [{"base": "10.0.0.0/16", "size": 8}]', 'fits it'],
  ['"default-ulimits": {"nofile": {"Soft": 2, "Hard": 1}}', 'up to the hard one'],
  ['"proxies": {"http_proxy": "a"}', 'not "http_proxy"'],
  ['"proxies": {"http-proxy": "ftp://me:secret@a"}', 'of type ftp'],
  ['"hosts": ["tcp://127.0.0.1:2375"]', 'tlscacert'],
])('%s is refused with its line and key', async (line, problem) => {
  const message = await read(`{\n"group": "a",\n${line}\n}`, '--validate').catch(String);
  expect(message).toContain(`${path}, line 3, key ${line.split(':')[0]}: `);
  expect(message).toContain(problem);
  expect(message).not.toContain('secret');
});

test('any value of any key is read, or refused with its key', async () => {
  const holds = fc.property(fc.constantFrom(...SETTING_KEYS.keys()), fc.jsonValue(), async (key, value) => {
    await read(JSON.stringify({ [key]: value })).catch((error: unknown) =>
      expect(String(error)).toContain(`line 1, key "${key}"`),
    );
  });
  await fc.assert(holds, { seed: 1, numRuns: 300 });
});

test('only a file that a flag names must exist', async () => {
  const env = { SKEIN_ETC: join(etc, 'none') };
  expect(await readInvocation(['--validate'], env)).toMatchObject({ kind: 'validate', hasFile: false });
  await expect(readInvocation(['--config-file', env.SKEIN_ETC], env)).rejects.toThrow(env.SKEIN_ETC);
});

test("dockerd's keys are named unless skeind has them", async () => {
  writeFileSync(
    path,
    '{"mtu":1400,"dns":["10.0.0.1"],"bip":"x","live-restore":true,"log-driver":"json-file"}',
  );
  expect(await compareWithDocker(path, ['mtu'])).toEqual({ unset: ['dns'], unknown: ['bip'] });
});

test('the data root of dockerd is refused', async () => {
  const root = join(etc, 'root');
  mkdirSync(join(root, 'overlay2'), { recursive: true });
  await expect(checkRootFormat(root)).rejects.toThrow('data of dockerd');
  expect(readdirSync(root)).toEqual(['overlay2']);
});
