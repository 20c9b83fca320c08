// The keys of daemon.json take effect in a real daemon and its containers.
import { mkdir, writeFile } from 'node:fs/promises';
import { beforeAll, expect, test } from 'vitest';
import { useCluster, WEB_IMAGE } from './support/cluster.ts';
import { lab, logOf, stateOf } from './support/lab.ts';

const FILES = {
  skein: {
    'registry-mirrors': ['http://127.0.0.1:1/hub'],
    'insecure-registries': ['127.0.0.2:5000'],
    'log-driver': 'local',
    'log-opts': { 'max-size': '7m' },
    dns: ['127.0.0.54'],
    'dns-search': ['corp.test'],
    mtu: 1400,
    'default-address-pools': [{ base: '10.231.0.0/23', size: 24 }],
    'default-ulimits': { nofile: { Name: 'nofile', Soft: 333, Hard: 444 } },
    labels: ['zone=east'],
    proxies: { 'https-proxy': 'http://127.0.0.1:2' },
  },
  docker: { mtu: 1400, 'dns-opts': ['ndots:2'], 'storage-driver': 'zfs' },
};
const WAIT = { timeout: 30_000 };

useCluster({ managers: 1, workers: 0 });

beforeAll(async () => {
  await lab.stop('h1');
  for (const [program, settings] of Object.entries(FILES)) {
    await mkdir(`${stateOf('h1')}/etc/${program}`, { recursive: true });
    await writeFile(`${stateOf('h1')}/etc/${program}/daemon.json`, JSON.stringify(settings));
  }
  await lab.start('h1');
});

async function skein(line: string, ...more: string[]): Promise<string> {
  const { stdout, stderr } = await lab.exec('h1', ['skein', ...line.split(' '), ...more], { mayFail: true });
  return (stdout + stderr).trim();
}

const inContainer = (flags: string, script: string) => skein(`run ${flags} ${WEB_IMAGE} sh -c`, script);

test('the daemon has the registries, proxy and labels', async () => {
  expect(JSON.parse(await skein('info --format json'))).toMatchObject({
    Labels: ['zone=east'],
    HttpsProxy: expect.stringContaining('127.0.0.1:2'),
    RegistryConfig: {
      Mirrors: ['http://127.0.0.1:1/hub'],
      IndexConfigs: { '127.0.0.2:5000': { Secure: false } },
    },
  });
});

test('a container gets the defaults, unless it has its own values', async () => {
  expect(await inContainer('--name app', 'ulimit -n; cat /sys/class/net/eth0/mtu /etc/resolv.conf')).toMatch(
    /^333\n1400\nsearch corp.test\n/,
  );
  expect(await skein('inspect app -f', '{{json .HostConfig.LogConfig}}')).toMatch(/"local".*"7m"/);
  expect(
    await inContainer('--network host --ulimit nofile=222', 'ulimit -n; grep ^nameserver /etc/resolv.conf'),
  ).toBe('222\nnameserver 127.0.0.54');
});

test('a task gets the defaults, and the log names who made its service', async () => {
  await expect.poll(() => skein('node ls'), WAIT).toContain('Ready');
  await skein(`service create -d --no-resolve-image --name s ${WEB_IMAGE} sh -c`, 'ulimit -n');
  await expect.poll(() => skein('service logs --raw s'), WAIT).toMatch(/^333/);
  expect((await logOf('h1')).filter((line) => line.includes('/services/create'))).toEqual([
    expect.stringMatching(/"client":"uid 0.*"object":"s /),
  ]);
  await expect.poll(() => skein('doctor --format json'), WAIT).toContain('ends with 0');
});

test('networks take their subnets from the pool until it is empty', async () => {
  await skein('network create -d bridge one');
  await skein('network create -d bridge two');
  expect(await skein('network inspect one two')).toMatch(/10\.231\.0\.0\/24.*10\.231\.1\.0\/24/s);
  expect(await skein('network create -d bridge three')).toContain('fully subnetted');
});

test("the doctor names dockerd's settings that skeind lacks", async () => {
  expect(await skein('doctor --format json')).toContain(
    'daemon.json: dns-opts. skein has no such settings: storage-driver.',
  );
});
