// PostgreSQL and three web replicas, deployed by docker 29 on default settings. A client writes rows while the hosts
// suffer. After each test, every acknowledged row is served, and no other node has ever had the volume.
import { existsSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { Docker, docker29 } from '../support/api/docker_client.ts';
import { RowClient } from './database/client.ts';
import { useCluster } from './support/cluster.ts';
import { eventually } from './support/eventually.ts';
import { type Host, lab, projectRoot, socketOf, stateOf } from './support/lab.ts';
import { proveNetworks } from './support/network_truth.ts';
import { signal, skeinPids } from './support/processes.ts';
import { hasPostgres, importCommand } from './support/server_images.ts';

const DEPLOY = ['stack', 'deploy', '-c', `${projectRoot}test/cluster/database/stack.yml`, 'shop'];
const WAIT_MS = 120_000;
const isLong = process.env['SKEIN_LONG_TESTS'] === '1';
const program = docker29();

describe.runIf(program && hasPostgres)('a database keeps its rows', { timeout: 400_000 }, () => {
  const cluster = useCluster({ managers: 3 });
  const client = new RowClient();
  let docker: Docker;
  let home: Host;
  let others: readonly Host[];
  let witness: Host = 'h1';

  const skein = (line: string) => lab.exec(witness, ['skein', ...line.split(' ')], { mayFail: true });

  async function server() {
    const [task] = await cluster.whole('shop_db', 1, WAIT_MS, witness);
    return task ?? expect.fail('no task');
  }
  const serverPid = async () => (await server()).Status.ContainerStatus?.PID ?? expect.fail('no process');
  const replaced = (pid: number) =>
    eventually('a new server', WAIT_MS, async () => (await serverPid()) !== pid);

  async function expectAllRows(): Promise<void> {
    await eventually('all nodes are ready', WAIT_MS, async () =>
      (await cluster.on(home).nodes()).every(({ Status }) => Status.State === 'ready'),
    );
    expect(await client.lostRows(witness)).toEqual([]);
    expect(cluster.hosts.filter((host) => existsSync(`${stateOf(host)}/volumes/shop_data`))).toEqual([home]);
  }

  async function expectSameProcess(outage: () => Promise<void>): Promise<void> {
    const pid = await serverPid();
    await outage();
    await expectAllRows();
    expect([await serverPid(), existsSync(`/proc/${pid}`)]).toEqual([pid, true]);
  }

  const waitsForHome = () =>
    eventually(`the task waits for ${home}`, WAIT_MS, async () =>
      (await cluster.on(witness).tasks('shop_db')).some(({ Status }) =>
        Status.Err?.startsWith(`waits for ${home} (down)`),
      ),
    );

  beforeAll(async () => {
    docker = new Docker(program ?? expect.fail('no docker 29'), socketOf('h1'));
    await docker.ok(importCommand('postgres', 'postgres:test'));
    await docker.ok(DEPLOY);
    home = await cluster.hostOf(await server());
    others = cluster.hosts.filter((host) => host !== home);
    witness = others[0] ?? home;
    await cluster.whole('shop_web', 3, WAIT_MS);
    client.start(cluster.hosts);
    await expectAllRows();
  });
  afterEach(expectAllRows);
  afterAll(async () => {
    await client.stop();
    docker?.close();
  });

  test.each(isLong ? [2, 5, 30] : [2])('and its process through a cut of %i s', (seconds) =>
    expectSameProcess(async () => {
      for (const other of others) {
        await lab.cut(home, other);
      }
      await delay(seconds * 1_000);
      await lab.heal();
    }),
  );

  test.runIf(isLong)('and its process through a freeze', () =>
    expectSameProcess(async () => {
      const pids = [...(await skeinPids(home)), await serverPid()];
      signal(pids, 'SIGSTOP');
      await waitsForHome().finally(() => signal(pids, 'SIGCONT'));
    }),
  );

  test.each(isLong ? [true, false] : [true])(
    'and its process through a restart of the daemon (kill -9: %s)',
    (hard) =>
      expectSameProcess(async () => {
        await lab.stop(home, { hard });
        await lab.start(home);
      }),
  );

  test('through the death and return of its host', async () => {
    await lab.kill(home);
    await waitsForHome();
    await lab.boot(home);
  });

  test.runIf(isLong).each([0, 1, 2])(
    'through a power cut, when %i hosts boot before its own',
    async (before) => {
      await Promise.all(cluster.hosts.map((host) => lab.kill(host)));
      for (const host of others.toSpliced(before, 0, home)) {
        if (host === home && before === others.length) {
          await waitsForHome();
        }
        await lab.boot(host);
      }
    },
  );

  test.runIf(isLong)('through a drain', async () => {
    const { code, stderr } = await skein(`node drain ${home}`);
    await skein(`node drain --cancel ${home}`);
    expect([code, stderr]).toEqual([1, expect.stringContaining('shop_db.1')]);
  });

  test.runIf(isLong)('through a crash loop', async () => {
    // After five failures, a task without data avoids its node.
    for (let crash = 0; crash < 6; crash += 1) {
      const pid = await serverPid();
      signal([pid], 'SIGKILL');
      await replaced(pid);
    }
  });

  test('through a start-first update', async () => {
    const pid = await serverPid();
    const { stderr } = await docker.run(
      'service update -d --force --update-order start-first shop_db'.split(' '),
    );
    expect(stderr).toContain('shop_db is updated stop-first');
    await replaced(pid);
    expect(existsSync(`/proc/${pid}`)).toBe(false);
  });

  test('when the stack is removed and deployed again at once', async () => {
    const pid = await serverPid();
    await docker.ok(['stack', 'rm', 'shop']);
    await docker.ok(DEPLOY);
    await replaced(pid);
    await cluster.whole('shop_web', 3, WAIT_MS);
    await proveNetworks(cluster.hosts, witness);
  });
});
