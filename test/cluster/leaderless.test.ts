// The only manager's host dies. Then a worker's daemon restarts, and a container of another worker is killed. Names, the
// virtual IP, the published port and the domain must lead to the replica that is left.
import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import { useCluster } from './support/cluster.ts';
import { eventually } from './support/eventually.ts';
import { type Host, lab, logOf, taskNamespaceOf } from './support/lab.ts';
import { proveNetworks } from './support/network_truth.ts';
import { service } from './support/services.ts';
import { askDomain, askInside, askWeb, domainReaches, inside, parseWeb } from './support/traffic.ts';

const PORT = 8080;
const DOMAIN = 'web.test';
/** Two whole round robins. */
const CALLS = 6;

const cluster = useCluster({ managers: 1, workers: 2 });

/** How many replicas answer. Rejects if a call fails. */
async function replicasBehind(ask: () => Promise<{ readonly host: string }>): Promise<number> {
  const answers = await Promise.all(Array.from({ length: CALLS }, ask));
  return new Set(answers.map(({ host }) => host)).size;
}

test('without a leader, names resolve after a restart and dead replicas are skipped', async () => {
  const engine = cluster.on('h1');
  await engine.createNetwork('shop');
  await engine.createService({
    ...service('web', { global: true, publish: PORT, networks: ['shop'] }),
    Labels: { 'skein.domain': `${DOMAIN}:80` },
  });
  const pids = new Map<Host, number>();
  for (const task of await cluster.whole('web', 3)) {
    pids.set(await cluster.hostOf(task), task.Status.ContainerStatus?.PID ?? 0);
  }
  const [survivor = 0, victim = 0] = [pids.get('h2'), pids.get('h3')];
  expect(Math.min(survivor, victim)).toBeGreaterThan(1);
  const vip = await cluster.vip('web', 'shop');
  const named = async () =>
    (await inside(survivor, 'nslookup -type=a tasks.web')).stdout.match(/^Name:/gm)?.length;
  const byPort = () => askWeb('h2', PORT);
  const byVip = async () => parseWeb(await askInside(survivor, `http://${vip}/cgi-bin/index.cgi`));
  await domainReaches('h2', DOMAIN, 3);
  await eventually(
    'three replicas behind the port',
    10_000,
    async () => (await replicasBehind(byPort)) === 3,
  );
  expect((await logOf('h2')).join()).not.toContain('no leader');

  await lab.kill('h1');
  process.kill(victim, 'SIGKILL');
  await lab.stop('h2');
  await lab.start('h2');
  await eventually('one replica by name', 20_000, async () => (await named()) === 1);
  for (const ask of [byPort, byVip, () => askDomain('h2', DOMAIN)]) {
    await eventually(
      'only the living replica answers',
      20_000,
      async () => (await replicasBehind(ask)) === 1,
    );
  }

  await lab.boot('h1');
  await eventually('three replicas by name', 60_000, async () => (await named()) === 3);
  // The proof knows no proxies.
  await engine.updateService('web', (spec) => ({ ...spec, Labels: {} }));
  await eventually('no proxy', 20_000, () =>
    cluster.hosts.every((host) => !existsSync(taskNamespaceOf(host, 'entry'))),
  );
  await proveNetworks(cluster.hosts, 'h1');
});
