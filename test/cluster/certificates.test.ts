// Certificates on three hosts: from the local CA, from secrets, and from pebble, which checks through HAProxy.
// Each test continues from the one before.
import { X509Certificate } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { DomainList } from '../../shared/api/domain_list.ts';
import { join, useCluster } from './support/cluster.ts';
import { run } from './support/command.ts';
import { addressOf, type Host, lab, logOf, namespaceOf, socketOf } from './support/lab.ts';
import { Pebble, writeSelfSigned } from './support/pebble.ts';

const isLong = process.env['SKEIN_LONG_TESTS'] === '1';
const PATIENCE = { timeout: 90_000, interval: 250 };
const folder = mkdtempSync('/tmp/skt-certificates-');
const LOCAL_ROOT = `${folder}/local.crt`;
const COMPOSE = {
  services: {
    site: { image: 'web:1', stop_grace_period: '0s', labels: { 'skein.domain': 'a.own.test:80' } },
  },
  secrets: { tls: { file: 'own.pem', labels: { 'skein.certificate': true } } },
};

const cluster = useCluster({ managers: 3, swarm: false });
let pebble = new Pebble(folder);
let living = cluster.hosts;

const manager = () => living[0] ?? 'h1';
const skein = async (line: string) => (await lab.exec(manager(), ['skein', ...line.split(' ')])).stdout;
const usePebble = () =>
  skein(
    `swarm update --acme-email ops@example.com --acme-directory ${pebble.directory} --acme-root ${pebble.serverRoot}`,
  );

async function listed(name: string) {
  const { Domains } = (await cluster.on(manager()).call('GET', '/skein/domains')) as DomainList;
  return Domains.find(({ Name }) => Name === name);
}

/** The serial number of the certificate with which curl gets the page. */
async function serialAt(host: Host, name: string, root: string): Promise<string> {
  const line = `curl -fsS -m 5 --noproxy * --cacert ${root} --resolve ${name}:443:${addressOf(host)} -w %{certs} https://${name}/`;
  const { stdout } = await run('nsenter', [`--net=${namespaceOf('client')}`, ...line.split(' ')]);
  expect(stdout).toContain('replica=');
  return new X509Certificate(stdout.slice(stdout.indexOf('-----BEGIN'))).serialNumber;
}

/** Waits until all hosts serve one certificate of this root, other than the former. */
async function served(name: string, root: string, former = ''): Promise<string> {
  let serials: readonly string[] = [];
  await expect
    .poll(async () => {
      serials = await Promise.all(living.map((host) => serialAt(host, name, root)));
      return new Set(serials).size === 1 && !serials.includes(former);
    }, PATIENCE)
    .toBe(true);
  return serials[0] ?? '';
}

/** Chromium learns the root from a policy, which only its own mount namespace has. */
async function pageInChromium(name: string, root: string): Promise<string> {
  const home = mkdtempSync(`${folder}/chromium-`);
  const CACertificates = [new X509Certificate(readFileSync(root)).raw.toString('base64')];
  mkdirSync(`${home}/policies/managed`, { recursive: true });
  writeFileSync(`${home}/policies/managed/root.json`, JSON.stringify({ CACertificates }));
  const line = [
    `mount --bind ${home} /etc/chromium && HOME=${home} exec chromium --headless --no-sandbox --disable-gpu --no-proxy-server`,
    `--host-resolver-rules='MAP ${name} ${addressOf('h3')}, MAP * ~NOTFOUND' --dump-dom https://${name}/`,
  ].join(' ');
  return (await run('nsenter', [`--net=${namespaceOf('client')}`, 'unshare', '--mount', 'sh', '-c', line]))
    .stdout;
}

async function buyWildcard(): Promise<string> {
  await writeSelfSigned(`${folder}/own`, 'DNS:*.own.test');
  writeFileSync(
    `${folder}/own.pem`,
    ['key', 'crt'].map((end) => readFileSync(`${folder}/own.${end}`)).join(''),
  );
  return `${folder}/own.crt`;
}

beforeAll(async () => {
  await pebble.start(90 * 86_400);
  await pebble.point('shop.test', addressOf('h2'));
});

afterAll(() => {
  pebble.signal('SIGKILL');
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
});

test('swarm init checks and takes the settings', async () => {
  const init = `swarm init --advertise-addr ${addressOf('h1')} --entry-constraint`;
  await expect(skein(`${init} edge`)).rejects.toThrow('invalid --entry-constraint');
  await skein(`${init} node.platform.os==linux`);
  expect(await skein('info')).toContain('Entry Constraint: node.platform.os==linux');
  await join('h2', 'Manager');
  await join('h3', 'Manager');
  await expect
    .poll(
      async () =>
        (await cluster.on('h1').nodes()).map(
          ({ Status, ManagerStatus }) => `${Status.State} ${ManagerStatus?.Reachability}`,
        ),
      PATIENCE,
    )
    .toEqual(Array(3).fill('ready reachable'));
});

test('without ACME the local CA signs, which is not the CA of the nodes', async () => {
  await skein('service create -d --name web --mode global --domain shop.test:80 --domain late.test:80 web:1');
  writeFileSync(LOCAL_ROOT, await skein('domain ca'));
  await served('shop.test', LOCAL_ROOT);
  writeFileSync(`${folder}/nodes.crt`, await skein('swarm ca'));
  await expect(serialAt('h1', 'shop.test', `${folder}/nodes.crt`)).rejects.toThrow('(60)');
});

test('a wildcard from a compose file is served, replaced, and kept while it is used', async () => {
  const deploy = `stack deploy --detach -c ${folder}/compose.yaml own`;
  writeFileSync(`${folder}/compose.yaml`, JSON.stringify(COMPOSE));
  for (const line of [deploy, deploy, `secret update own_tls ${folder}/own.pem`]) {
    const root = await buyWildcard();
    await skein(line);
    await served('a.own.test', root);
  }
  await expect(skein(`secret update own_tls ${folder}/own.crt`)).rejects.toThrow('no private key');
  await expect(skein('secret rm own_tls')).rejects.toThrow('certificate of a.own.test');
  await skein('secret update --label-rm skein.certificate own_tls');
  await served('a.own.test', LOCAL_ROOT);
  await skein('service rm own_site');
});

test('pebble issues one certificate, which curl and Chromium accept', async () => {
  await usePebble();
  await served('shop.test', pebble.root);
  await expect.poll(() => pageInChromium('shop.test', pebble.root), PATIENCE).toContain('replica=');
  expect(pebble.issued).toBe(1);
});

test.runIf(isLong)('Chromium accepts a local certificate only with the local root', async () => {
  expect(await pageInChromium('late.test', pebble.root)).toContain('ERR_CERT_AUTHORITY_INVALID');
  expect(await pageInChromium('late.test', LOCAL_ROOT)).toContain('replica=');
});

test('docker swarm update keeps the settings', async () => {
  await run('docker', ['-H', `unix://${socketOf('h1')}`, 'swarm', 'update', '--task-history-limit', '3']);
  expect(await skein('info')).toContain(`ACME Directory: ${pebble.directory}`);
});

test('a failed order says why, and succeeds when the name leads to the cluster', async () => {
  await expect
    .poll(async () => (await listed('late.test'))?.Order?.Error, PATIENCE)
    .toMatch(/DNS records.*late\.test/);
  await served('late.test', LOCAL_ROOT);
  await pebble.point('late.test', addressOf('h3'));
  await skein('domain renew late.test');
  await served('late.test', pebble.root);
});

test('a new leader finishes the renewal that a dead one has begun', async () => {
  const former = await served('shop.test', pebble.root);
  const { issued } = pebble;
  await pebble.freezeInOrder(() => skein('domain renew shop.test'));
  const { orders } = pebble;
  const leader = await cluster.leader();
  await lab.kill(leader);
  living = living.filter((host) => host !== leader);
  pebble.signal('SIGCONT');
  await served('shop.test', pebble.root, former);
  expect([pebble.orders, pebble.issued]).toEqual([orders, issued + 1]);
});

test.runIf(isLong)(
  'a CA that has lost its accounts issues again, and the leader renews unasked',
  async () => {
    pebble.signal('SIGKILL');
    pebble = new Pebble(folder);
    await pebble.start(60);
    await pebble.point('shop.test', addressOf(manager()));
    await usePebble();
    await skein('domain renew shop.test');
    const first = await served('shop.test', pebble.root);
    expect(await served('shop.test', pebble.root, first)).not.toBe(first);
  },
);

test('no key is in an answer, an event or a log', async () => {
  const paths = ['/swarm', '/info', '/secrets', '/skein/domains', '/skein/domains/ca'];
  const texts = await Promise.all([
    ...paths.map((path) => cluster.on(manager()).call('GET', path)),
    ...cluster.hosts.map(logOf),
    skein('events --since 1h --until 0s'),
  ]);
  // Every P-256 key begins so.
  const key = /PRIVATE KEY|MIGHAgEAMBMG/;
  expect(readFileSync(`${folder}/own.key`, 'utf8').split('\n')[1]).toMatch(key);
  expect(JSON.stringify(texts)).not.toMatch(key);
});
