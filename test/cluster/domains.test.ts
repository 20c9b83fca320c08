// Domains on three hosts with the real HAProxy: who answers, what stays apart, and that no request fails through changes.
import { existsSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { connect } from 'node:tls';
import { expect, onTestFinished, test } from 'vitest';
import type { DomainList } from '../../shared/api/domain_list.ts';
import { chromiumAt } from './support/browser.ts';
import { useCluster, WEB_IMAGE } from './support/cluster.ts';
import { run } from './support/command.ts';
import { abruptApplication, startDomainLoad } from './support/domain_load.ts';
import { echoByGrpc, site, siteClient } from './support/domain_site.ts';
import type { TaskJson } from './support/engine.ts';
import { eventually } from './support/eventually.ts';
import {
  addressOf,
  clientAddress,
  type Host,
  lab,
  namespaceOf,
  subnet,
  taskNamespaceOf,
} from './support/lab.ts';
import { proveNetworks } from './support/network_truth.ts';
import { scaled, SECOND, service, withContainer } from './support/services.ts';
import { compose } from './support/stack_bed.ts';
import { StackFolder } from './support/stack_folder.ts';

const long = process.env['SKEIN_LONG_TESTS'] === '1';
const REQUESTS = long ? 100_000 : 1;
const PROXY_ADDRESS = '169.254.255.1';
const LOGIN = 'ann:sesame';

const cluster = useCluster({ managers: 1, workers: 2 });
const engine = cluster.on('h1');
const labelsOf = (domain: string, rules: Readonly<Record<string, string>> = {}) => ({
  'skein.domain': domain,
  ...Object.fromEntries(Object.entries(rules).map(([name, value]) => [`skein.domain.${name}`, value])),
});
const labelled = (domain: string) => (spec: object) => ({ ...spec, Labels: labelsOf(domain) });
const on = (host: Host) => ({ Constraints: [`node.hostname==${host}`] });
const skein = (...words: string[]) => lab.exec('h1', ['skein', ...words]);
const listed = async () => (await engine.call('GET', '/skein/domains')) as DomainList;
const localCa = async () => (await skein('domain', 'ca')).stdout;

function ask(host: Host, name: string, ...flags: string[]) {
  const curl = ['curl', '-fksS', '-m', '5', '--noproxy', '*', '--resolve', `${name}:443:${addressOf(host)}`];
  return run(
    'nsenter',
    [`--net=${namespaceOf('client')}`, ...curl, '-u', LOGIN, ...flags, `https://${name}/`],
    {
      mayFail: true,
    },
  );
}

async function answers(name: string, hosts = cluster.hosts): Promise<void> {
  for (const host of hosts) {
    await expect
      .poll(() => ask(host, name), { message: `${name} at ${host}` })
      .toMatchObject({ code: 0, stderr: '' });
  }
}

async function hasNoProxy(host: Host): Promise<void> {
  await expect
    .poll(() => lab.exec(host, ['ss', '-Hltn', 'sport = 80 or sport = 443']))
    .toMatchObject({ stdout: '' });
  await expect.poll(() => existsSync(taskNamespaceOf(host, 'entry'))).toBe(false);
}

function serialAt(host: Host): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect({
      host: addressOf(host),
      port: 443,
      servername: 'shop.test',
      rejectUnauthorized: false,
    });
    socket.on('error', reject).on('secureConnect', () => {
      resolve(socket.getPeerCertificate().serialNumber);
      socket.end();
    });
  });
}

/** With all rights in the task's network, as with NET_ADMIN. */
function inNetworkOf(task: TaskJson | undefined, line: string) {
  return run('nsenter', ['-t', String(task?.Status.ContainerStatus?.PID), '-n', 'sh', '-c', line], {
    mayFail: true,
  });
}

function addressIn(task: TaskJson | undefined): string {
  return task?.NetworksAttachments?.[0]?.Addresses[0]?.split('/')[0] ?? '';
}

/** Waits until so many tasks of `shop` run, none of them is one of `gone`, and all others have ended. */
async function settled(count: number, gone: readonly TaskJson[] = []): Promise<void> {
  await eventually(`${count} replicas of shop and no others`, 90_000, async () => {
    const living = (await engine.tasks('shop')).filter(({ Status }) => Status.State === 'running');
    const isWanted = (task: TaskJson) =>
      task.DesiredState === 'running' && !gone.some(({ ID }) => ID === task.ID);
    return living.length === count && living.every(isWanted);
  });
}

test('a running service gets a domain on every host, and keeps its tasks', async () => {
  await engine.createNetwork('front');
  await engine.createService(
    service('shop', {
      replicas: 2,
      networks: ['front'],
      container: abruptApplication(8000),
      update: { Order: 'start-first', Parallelism: 0, Monitor: SECOND / 10 },
    }),
  );
  const before = await cluster.whole('shop', 2, 60_000);
  await hasNoProxy('h1');
  // This host's firewall drops ports 80 and 443.
  await lab.exec('h3', [
    'sh',
    '-c',
    'iptables -A INPUT -p tcp ! --dport 80:443 -j ACCEPT && iptables -A INPUT ! -p tcp -j ACCEPT && iptables -P INPUT DROP',
  ]);
  await expect(engine.updateService('shop', labelled('shop.test'))).rejects.toThrow('write shop.test:PORT');
  await engine.updateService('shop', labelled('Shop.Test.:8000'));
  await answers('shop.test');
  expect((await cluster.running('shop')).map(({ ID }) => ID)).toEqual(before.map(({ ID }) => ID));
  for (const host of cluster.hosts) {
    const { stdout } = await ask(host, 'shop.test', '-H', 'X-Forwarded-For: 192.0.2.1');
    expect(JSON.parse(stdout)).toMatchObject({ client: clientAddress });
  }
  await expect
    .poll(async () => (await listed()).Nodes.map(({ State }) => State))
    .toEqual(['serving', 'serving', 'serving']);
});

test('the access log has the requests of all entry nodes', async () => {
  const line = new RegExp(`shop@(h\\d) \\| ${clientAddress} GET shop.test / 200 `, 'g');
  await expect
    .poll(async () => {
      const { stdout } = await skein('service', 'logs', '--requests', 'shop');
      return new Set(Array.from(stdout.matchAll(line), ([, host]) => host));
    })
    .toEqual(new Set(cluster.hosts));
});

test('a service needs no network, no virtual IP, no way out, and no port if its image exposes one', async () => {
  const second = cluster.on('h2');
  await second.call('POST', '/containers/create?name=base', { Image: WEB_IMAGE });
  await second.call('POST', '/commit?container=base&repo=exposing&tag=1&changes=EXPOSE+80');
  await second.call('DELETE', '/containers/base');
  await engine.createNetwork('back', { Internal: true });
  const container = { Image: 'exposing:1', Labels: { 'skein.domain': 'bare.test' } };
  await engine.createService(service('bare', { placement: on('h2'), container }));
  await engine.createService(service('late', { placement: on('h3') }));
  await engine.createService(
    labelled('inner.test:80')(
      service('inner', { placement: on('h2'), networks: ['back'], endpoint: { Mode: 'dnsrr' } }),
    ),
  );
  await engine.createService(
    labelled('open.test:80')(service('open', { placement: on('h2'), publish: 8080 })),
  );
  await cluster.whole('late', 1);
  await engine.updateService('late', labelled('late.test:80'));
  for (const name of ['bare', 'late', 'inner', 'open']) {
    await answers(`${name}.test`);
  }
});

test('tasks without a common network reach neither each other nor the proxy', async () => {
  const names = ['inner', 'bare', 'late', 'open'];
  const tasks = await Promise.all(names.map(async (name) => (await cluster.whole(name, 1))[0]));
  const targets = [...tasks.map(addressIn), PROXY_ADDRESS];
  const routes = targets
    .slice(1)
    .map((address) => `ip route add ${address} via ${PROXY_ADDRESS} dev eth0 onlink`);
  expect(await inNetworkOf(tasks[0], routes.join(' && '))).toMatchObject({ code: 0 });
  const reached = await Promise.all(
    tasks.map((task) => {
      // Each must reach itself, however busy the machine is.
      const ping = (to: string) => `busybox ping -c 1 -W ${to === addressIn(task) ? 30 : 1} ${to} >/dev/null`;
      return inNetworkOf(task, `${targets.map((to) => `${ping(to)} && echo ${to} &`).join(' ')} wait`);
    }),
  );
  expect(reached.map(({ stdout }) => stdout.trim())).toEqual(tasks.map(addressIn));
  const forwards = await run('nsenter', [
    `--net=${taskNamespaceOf('h2', 'entry')}`,
    'cat',
    '/proc/sys/net/ipv4/ip_forward',
  ]);
  expect(forwards.stdout).toBe('0\n');
  for (const host of cluster.hosts) {
    const reports = (await cluster.on(host).call('POST', '/skein/network/check')) as {
      Differences: string[];
    }[];
    expect(reports.flatMap(({ Differences }) => Differences)).toEqual([]);
  }
});

test('a network can be removed right after its service', async () => {
  await engine.removeService('inner');
  expect((await engine.ask('DELETE', '/networks/back')).status).toBe(204);
  await cluster.remove('bare', 'late', 'open');
});

/** Deploys the stack `site`, which may use the secret `users`. */
function siteFolder() {
  const folder = new StackFolder();
  onTestFinished(() => folder.remove());
  const deploy = (services: object, users = LOGIN) => {
    folder.write({ users, ...compose(services, { secrets: { users: { file: './users' } } }) });
    return folder.skein('stack deploy --prune site');
  };
  return { folder, deploy };
}

const SITE = labelsOf('site.test:80', { login: 'users', 'redirect-from': 'www.site.test' });

test('a change of rules cuts no connection, and a domain moves to another service without a gap', async () => {
  const { folder, deploy } = siteFolder();
  const client = siteClient('h2', 'site.test');
  onTestFinished(client.close);
  await deploy({ old: site('old', SITE) });
  const tasks = await folder.taskIds('site');
  await expect.poll(async () => (await client.ask(LOGIN)).status).toBe(200);

  await deploy({ old: site('old', { ...SITE, 'skein.domain.header.X-Frame-Options': 'DENY' }) }, 'bob:other');
  expect(await client.ask('bob:other')).toMatchObject({
    status: 200,
    connections: 1,
    headers: { 'x-frame-options': 'DENY' },
  });
  expect(await client.ask(LOGIN)).toMatchObject({ status: 401, connections: 1 });
  if (long) {
    await folder.skein('stack rollback site');
    expect(await client.ask(LOGIN)).toMatchObject({ status: 200, connections: 1 });
  }
  expect(await folder.taskIds('site')).toEqual(tasks);

  const users = `${LOGIN}\nbob:other`;
  const seen = new Set<string>();
  let isMoving = true;
  const moved = deploy({ new: site('new', SITE, 1_000) }, users).finally(() => {
    isMoving = false;
  });
  while (isMoving) {
    const { status, body } = await client.ask(long ? LOGIN : 'bob:other');
    seen.add(`${status} ${/\w+(?= got)/.exec(await body)}`).add(`${(await client.ask('eve:guess')).status}`);
    await delay(20);
  }
  await moved;
  expect([...seen]).toEqual(['200 old', '401', '200 new']);
});

test.runIf(long)('Chromium follows the redirects, logs in and uploads, and grpc-js calls', async () => {
  const rpc = site('rpc', labelsOf('rpc.test:81', { protocol: 'grpc' }));
  const { folder, deploy } = siteFolder();
  await deploy({ new: site('new', SITE, 1_000), rpc });
  const browser = await chromiumAt(addressOf('h2'));
  onTestFinished(() => browser.close());
  const httpCredentials = { username: 'ann', password: 'sesame' };
  const page = await browser.newPage({ ignoreHTTPSErrors: true, httpCredentials });
  await page.goto('http://www.site.test/form?a=1');
  expect(page.url()).toBe('https://site.test/form?a=1');
  folder.write({ upload: Buffer.alloc(20_000_000) });
  await page.setInputFiles('input', `${folder.path}/upload`);
  await page.click('button');
  await expect.poll(() => page.textContent('body')).toMatch(/new got 20000\d{3}/);
  expect(await echoByGrpc('h2', 'rpc.test', await localCa(), 'hello')).toBe('hello');
});

test('the removal of a service cuts no request at its domain', async () => {
  const client = siteClient('h2', 'site.test');
  onTestFinished(client.close);
  const { body } = await client.ask(LOGIN, '/slow');
  await engine.removeService('site_new');
  expect(await body).toContain('new got 0');
  await skein('stack', 'rm', 'site');
});

/** Every rule that an application with plain HTTP can have. Some of them differ with each round. */
function withAllRules(port: number) {
  const Labels = labelsOf(`shop.test:${port},shop.test/api:${port}`, {
    'redirect-from': 'www.shop.test',
    login: 'users',
    allow: `${subnet}.0/24,192.0.2.${port % 256}`,
    'strip-prefix': 'true',
    sticky: 'true',
    'plain-http': 'true',
    page: 'sorry',
    'header.Strict-Transport-Security': `max-age=${port}`,
    [`header.X-Round-${port}`]: 'yes',
  });
  return (spec: object) => ({ ...spec, Labels });
}

test('no request fails through updates, scaling, a drain, a renewal and restarts, with all rules on', {
  timeout: 1_200_000,
}, async () => {
  await engine.call('POST', '/secrets/create', { Name: 'users', Data: btoa(LOGIN) });
  await engine.call('POST', '/configs/create', { Name: 'sorry', Data: btoa('<p>Back soon') });
  await updateShop(withAllRules(8000));
  const load = await startDomainLoad(cluster.hosts, {
    name: 'shop.test',
    ca: await localCa(),
    pauseMs: long ? 0 : 40,
    auth: LOGIN,
    prefix: '/api',
  });
  let report = await load.read();
  try {
    let port = 8000;
    do {
      port += 1;
      await changeEverything(port);
      report = await load.read();
    } while (report.answered < REQUESTS && report.failures.length === 0);
  } finally {
    report = await load.end();
  }
  // As the message, because the run's summary shows only that.
  expect(report.failures, report.failures.join(', ')).toEqual([]);
  expect(report.answered).toBeGreaterThanOrEqual(REQUESTS);
  process.stdout.write(`${report.answered} requests were answered, and none failed\n`);
});

/** The managers may write the service between the read and the update. */
async function updateShop(change: (spec: Record<string, unknown>) => unknown): Promise<void> {
  await eventually('an accepted update', 5_000, () => engine.updateService('shop', change).then(() => true));
}

async function changeEverything(port: number): Promise<void> {
  const old = await cluster.running('shop');
  await updateShop((spec) => withAllRules(port)(withContainer(abruptApplication(port))(spec)));
  await settled(2, old);
  await updateShop(scaled(3));
  await settled(3);

  const [moved] = await cluster.running('shop');
  const drained = await cluster.hostOf(moved as TaskJson);
  await skein('node', 'drain', drained);
  await settled(3, [moved as TaskJson]);
  await engine.updateNode(drained, { Availability: 'active' });
  await updateShop(scaled(2));

  const serial = await serialAt('h1');
  await engine.call('POST', '/skein/domains/renew?name=shop.test');
  for (const host of cluster.hosts) {
    await expect.poll(() => serialAt(host)).not.toBe(serial);
  }
  await settled(2);

  // The worker comes back while no manager runs.
  await Promise.all([lab.stop('h1'), lab.stop('h2', { hard: true })]);
  await lab.start('h2');
  await lab.start('h1');
  await eventually('all proxies are reported again', 60_000, async () => {
    const isReady = (await engine.nodes()).every(({ Status }) => Status.State === 'ready');
    return isReady && (await listed()).Nodes.every(({ State }) => State === 'serving');
  });
}

test.runIf(long)('the replicas of a dead host leave the proxies', async () => {
  await updateShop(scaled(4));
  await settled(4);
  expect(await cluster.runsOn('h3', 'shop')).toBe(true);
  await lab.kill('h3');
  await eventually('h3 is down', 60_000, async () => (await cluster.node('h3'))?.Status.State === 'down');
  await cluster.whole('shop', 4, 60_000);
  for (let count = 0; count < 12; count += 1) {
    expect(await ask('h2', 'shop.test')).toMatchObject({ code: 0 });
  }
  await lab.boot('h3');
  await answers('shop.test');
});

test.runIf(long)('ufw and firewalld let requests in', async () => {
  await lab.shape('h1', 'ufw');
  await lab.shape('h2', 'firewalld');
  await answers('shop.test');
});

test('only the nodes that the constraint names answer, and none after the last domain', async () => {
  await skein('swarm', 'update', '--entry-constraint', 'node.hostname==h2');
  await hasNoProxy('h1');
  await hasNoProxy('h3');
  await answers('shop.test', ['h2']);
  await expect
    .poll(async () => (await lab.exec('h3', ['iptables', '-S', 'INPUT'])).stdout)
    .not.toContain('skein');
  const client = siteClient('h2', 'shop.test');
  onTestFinished(client.close);
  await (await client.ask(LOGIN)).body;
  const slow = client.ask(LOGIN, '/slow');
  await updateShop(labelled(''));
  expect((await slow).status).toBe(200);
  await hasNoProxy('h2');
  await proveNetworks(cluster.hosts, 'h1');
});
