// Figures, metrics and the autoscaler on real daemons, with one service under load. SKEIN_LONG_TESTS=1: the service
// follows the load to ten replicas and back to one.
import { readFile } from 'node:fs/promises';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import type { ClusterFigures, NodeHistory } from '../../shared/api/figures.ts';
import { useCluster } from './support/cluster.ts';
import { eventually } from './support/eventually.ts';
import { addressOf, lab, namespaceOf, projectRoot } from './support/lab.ts';
import { Load, loadService } from './support/load.ts';
import { service } from './support/services.ts';
import { fetchText } from './support/traffic.ts';

const isLong = process.env['SKEIN_LONG_TESTS'] === '1';
const PORT = 8090;
const METRICS_PORT = 9323;
const MOST = isLong ? 10 : 2;
const PATIENCE_MS = 150_000;

vi.stubEnv('SKEIN_LAB_FLAGS', `${process.env['SKEIN_LAB_FLAGS'] ?? ''} --metrics-addr :${METRICS_PORT}`);
const cluster = useCluster({ managers: 1, workers: 1 });
const skein = (...words: readonly string[]) => lab.exec('h1', ['skein', ...words]);
const loads: Load[] = [];

function load(connections: number, pauseMs: number, keepAlive = false): Load {
  const started = new Load({
    from: namespaceOf('client'),
    address: addressOf('h2'),
    port: PORT,
    keepAlive,
    connections,
    pauseMs,
  });
  loads.push(started);
  return started;
}

/** The numbers of replicas that the autoscaler chose, from the events. */
async function steps(): Promise<readonly number[]> {
  const { stdout } = await skein('events', '--since', '1', '--until', '0s', '--filter', 'type=service');
  return [...stdout.matchAll(/autoscale\.reason=.*replicas\.new=(\d+)/g)].map(([, to]) => Number(to));
}

beforeAll(async () => {
  await cluster
    .on('h1')
    .createService(service('web', loadService({ publish: PORT, container: { Labels: { auth: 'hash' } } })));
  await skein(
    'service',
    'update',
    '--detach',
    `--replicas-max=${MOST}`,
    '--scale-cooldown=30s',
    '--scale-on=rate(requests_total)=10',
    '--scale-metrics=80',
    'web',
  );
  await cluster.whole('web', 1);
  await eventually('the port answers', PATIENCE_MS, () => fetchText('h2', PORT).catch(() => false));
});

afterAll(() => Promise.all(loads.map((one) => one.end())));

test('a service follows its load without turning back or dropping a request', {
  timeout: 3 * PATIENCE_MS,
}, async () => {
  const steady = [load(1, 300), load(1, 500, true)];
  const rush = load(2 * MOST, 100);
  await cluster.whole('web', MOST, PATIENCE_MS);
  const rising = await steps();
  expect(rising).toEqual(rising.toSorted((a, b) => a - b));
  expect(rising.at(-1)).toBe(MOST);
  expect((await skein('service', 'ps', 'web')).stderr).toMatch(
    /Autoscaler of web: .* ago: rate\(requests_total\) at \d+\/s per replica, above 10\/s/,
  );
  expect((await rush.end()).failures).toEqual([]);
  if (isLong) {
    await eventually(
      'one task is left',
      PATIENCE_MS,
      async () => (await cluster.on('h1').tasks('web')).length === 1,
    );
    const falling = (await steps()).slice(rising.length);
    expect(falling).toEqual(falling.toSorted((a, b) => b - a));
    process.stderr.write(`measured: replicas ${[1, ...rising, ...falling].join(', ')}\n`);
  }
  for (const one of steady) {
    const { answered, failures } = await one.end();
    expect([answered > 0, failures]).toEqual([true, []]);
  }
});

test('a manager has the figures of all nodes, and the history of a worker', async () => {
  const { Nodes, Tasks } = (await cluster.on('h1').call('GET', '/skein/figures')) as ClusterFigures;
  expect(Nodes.map(({ MemoryBytes, DiskBytes }) => MemoryBytes > 0 && DiskBytes > 0)).toEqual([true, true]);
  expect(Tasks.some(({ MemoryBytes, NanoCPUs }) => MemoryBytes > 0 && NanoCPUs > 0)).toBe(true);
  const own = (await cluster.on('h2').call('GET', '/skein/figures/history')) as NodeHistory;
  const relayed = (await cluster.on('h1').call('GET', '/skein/figures/history?node=h2')) as NodeHistory;
  expect(relayed.Samples).toContainEqual(own.Samples[0]);
});

test('the metrics port serves every metric of the Grafana board, and nothing of the API', async () => {
  const texts = await Promise.all(cluster.hosts.map((host) => fetchText(host, METRICS_PORT, '/metrics')));
  const all = texts.join('');
  const board = await readFile(`${projectRoot}deploy/grafana/skein.json`, 'utf8');
  // Without a domain no proxy runs. The unit test of its metrics reads the board too.
  const used = new Set(board.match(/\b(?:skein(?!_proxy)|machine|container(?!_label))_\w+/g));
  expect(used.size).toBeGreaterThan(20);
  expect([...used].filter((name) => !new RegExp(`^${name}[ {]`, 'm').test(all))).toEqual([]);
  expect(all).toMatch(/^container_memory_working_set_bytes\{.*swarm_service_name="web".*\} [1-9]/m);
  expect(all).not.toContain('container_label_auth');
  expect(texts.map((text) => /^skein_manager_up (\d)/m.exec(text)?.[1])).toEqual(['1', '0']);
  await expect(fetchText('h1', METRICS_PORT, '/info')).rejects.toThrow('404');
});
