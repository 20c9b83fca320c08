// An image on one node reaches five others: through the cluster, and from Debian's registry on that node, in turn. The time runs
// from the creation of a service until its five tasks run.
// Build, then as root: node dist/bench/image_travel.js [--megabytes 300] [--rounds 3] [--from manager|worker] [--mbit 1000]
//   [--tls]
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { makeLayer, tarOf } from './support/big_image.ts';
import { PROJECT, run, say, webArchive } from './support/contender.ts';
import { Engine, until } from './support/engine.ts';
import { Lab, labOptions } from './support/lab.ts';
import { median, seconds, table } from './support/numbers.ts';
import { listProcesses, processorMs } from './support/processes.ts';
import { digestOf, LocalRegistry } from './support/registry.ts';
import { readOptions } from './support/options.ts';

const HOSTS = ['h1', 'h2', 'h3', 'h4', 'h5', 'h6'];
const LAYERS = 6;
/** No way may profit from the one before. For 10 s, the manager keeps relayed layers and a node its thread that unpacks. */
const PAUSE_MS = 11_000;
const LIMIT_MS = 180_000;

const { values } = readOptions({
  options: {
    megabytes: { type: 'string', default: '300' },
    rounds: { type: 'string', default: '3' },
    from: { type: 'string', default: 'manager' },
    mbit: { type: 'string' },
    tls: { type: 'boolean', default: false },
  },
});
const source = values.from === 'worker' ? 'h2' : 'h1';
const others = HOSTS.filter((host) => host !== source);
const address = `${labOptions().subnet}.${source.slice(1)}:5000`;
const lab = new Lab({
  ...labOptions(),
  flags: `--default-registry ${address} --insecure-registry ${address}`,
});
const manager = new Engine(lab.socket('h1'));
const directory = await mkdtemp(join(tmpdir(), 'skein-bench-'));
const registry = new LocalRegistry({ directory, address, namespace: `${lab.options.name}-${source}` });

function skein(host: string, ...args: readonly string[]): Promise<string> {
  return run(`${PROJECT}/bin/skein`, ['-H', `unix://${lab.socket(host)}`, ...args]);
}

async function raise(): Promise<void> {
  await lab.raise(HOSTS.length);
  await lab.initSwarm(manager, 'h1');
  const token = (await skein('h1', 'swarm', 'join-token', '-q', 'worker')).trim();
  for (const host of HOSTS.slice(1)) {
    await skein(host, 'swarm', 'join', '--token', token, `${lab.address('h1')}:2377`);
  }
  for (const host of values.mbit === undefined ? [] : HOSTS) {
    await lab.command(
      'exec',
      host,
      ...`tc qdisc add dev eth0 root tbf rate ${values.mbit}mbit burst 1m latency 50ms`.split(' '),
    );
  }
  await registry.start();
}

/** The same layers as `built` on the node, uncompressed as a build leaves them, and as `pushed` in its registry. */
async function makeImages(raised: Promise<void>): Promise<void> {
  const made = Array.from({ length: LAYERS }, (_, at) =>
    makeLayer(at + 1, Number(values.megabytes) / LAYERS),
  );
  const [web, big] = await Promise.all([webArchive(directory), Promise.all(made), raised]);
  const layers = [{ plain: web, zipped: gzipSync(web), diffId: digestOf(web) }, ...big];
  const config = { os: 'linux', architecture: 'amd64', config: {} };
  const json = (value: unknown) => Buffer.from(JSON.stringify(value));
  const archive = tarOf([
    ...layers.map(({ plain }, at) => [`${at}.tar`, plain] as const),
    [
      'config.json',
      json({ ...config, rootfs: { type: 'layers', diff_ids: layers.map(({ diffId }) => diffId) } }),
    ],
    [
      'manifest.json',
      json([
        { Config: 'config.json', RepoTags: ['built:latest'], Layers: layers.map((_, at) => `${at}.tar`) },
      ]),
    ],
  ]);
  say('storing the image');
  const engine = new Engine(lab.socket(source));
  await Promise.all([
    engine.call('POST', '/images/load', archive).finally(() => engine.close()),
    registry.push('bench/pushed', 'latest', layers, config),
  ]);
}

/** The registry encrypts from now on, as the cluster always does. */
async function secureRegistry(): Promise<void> {
  const [certificate, key] = [join(directory, 'registry.crt'), join(directory, 'registry.key')];
  const words = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=registry'.split(' ');
  await run('openssl', [...words, '-out', certificate, '-keyout', key]);
  await registry.stop();
  await registry.start({ certificate, key });
}

/** Bytes that the last host has received. It is a worker, so it relays nothing. */
async function receivedBytes(): Promise<number> {
  const pid = (await readFile(`/run/${lab.options.name}-lab/h6/skeind.pid`, 'utf8')).trim();
  return Number(/ eth0: *(\d+)/.exec(await readFile(`/proc/${pid}/net/dev`, 'utf8'))?.[1]);
}

/** The daemons, the manager and the registry. */
async function workingPids(): Promise<readonly number[]> {
  const all = await listProcesses();
  const isDaemon = (command: string) =>
    command.includes('/bin/skeind') && command.includes(`/${lab.options.name}-lab/`);
  const pids = all
    .filter(({ command }) => isDaemon(command) || command.includes(directory))
    .map(({ pid }) => pid);
  const managers = all.filter(
    ({ parent, command }) => pids.includes(parent) && command.includes('manager/main.js'),
  );
  return [...pids, ...managers.map(({ pid }) => pid)];
}

/** @returns the time, the processor time, and the bytes that one node received */
async function spread(image: string): Promise<readonly number[]> {
  const pids = await workingPids();
  const gauges = async () => [performance.now(), await processorMs(pids), await receivedBytes()];
  await run('sync', ['-f', '/var/lib']);
  const before = await gauges();
  const { ID } = await manager.call<{ ID: string }>('POST', '/services/create', {
    Mode: { Global: {} },
    TaskTemplate: {
      ContainerSpec: { Image: image, Command: ['/bin/busybox', 'sleep', '999'], StopGracePeriod: 1 },
      Placement: { Constraints: [`node.hostname!=${source}`] },
    },
  });
  const running = async () => (await manager.tasks(ID)).filter(({ Status }) => Status.State === 'running');
  await until(LIMIT_MS, 'all tasks run', async () => (await running()).length === others.length);
  const after = await gauges();
  await manager.call('DELETE', `/services/${ID}`);
  const remove = (host: string) =>
    skein(host, 'image', 'rm', image).then(
      () => true,
      () => false,
    );
  await Promise.all(others.map((host) => until(LIMIT_MS, `${host} removes the image`, () => remove(host))));
  return after.map((value, at) => value - (before[at] ?? 0));
}

async function clear(): Promise<void> {
  manager.close();
  await registry.stop();
  await lab.command('down');
  await rm(directory, { recursive: true, force: true });
}

for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => void clear().finally(() => process.exit(1)));
}
try {
  say('raising six hosts, and making the image');
  await makeImages(raise());
  if (values.tls) {
    await secureRegistry();
  }
  const ways = [
    { name: `from a ${values.from}`, image: 'built', samples: [] as (readonly number[])[] },
    { name: 'from its registry', image: 'bench/pushed', samples: [] as (readonly number[])[] },
  ];
  for (let round = 1; round <= Number(values.rounds); round += 1) {
    for (const { name, image, samples } of ways) {
      await sleep(PAUSE_MS);
      samples.push(await spread(image));
      say(`round ${round}, ${name}: ${seconds(samples.at(-1)?.[0] ?? 0)}`);
    }
  }
  const rows = ways.map(({ name, samples }) => {
    const column = (at: number) => median(samples.map((sample) => sample[at] ?? 0));
    return [name, seconds(column(0)), seconds(column(1)), `${(column(2) / 1e6).toFixed(0)} MB`];
  });
  process.stdout.write(
    `${table([[`${values.megabytes} MB to five nodes`, 'median', 'processor time', 'one node received'], ...rows])}\n`,
  );
} finally {
  await clear();
}
