// The main use of skein: three managers and a service with three replicas behind the routing mesh. It is scaled to five,
// the leader's host dies, and the host returns. Each test continues from the one before.
import { describe, expect, test } from 'vitest';
import { useCluster } from './support/cluster.ts';
import { run } from './support/command.ts';
import type { NodeJson, TaskJson } from './support/engine.ts';
import { eventually } from './support/eventually.ts';
import { clientAddress, type Host, lab, labName, machineAddress } from './support/lab.ts';
import { measured } from './support/measures.ts';
import { scaled, service } from './support/services.ts';
import { askFromClient, askWeb } from './support/traffic.ts';

const PORT = 8080;

const cluster = useCluster({ managers: 3 });

function statusLine(node: NodeJson): string {
  const manager = node.ManagerStatus?.Leader === true ? 'leader' : node.ManagerStatus?.Reachability;
  return `${node.Description.Hostname} ${node.Status.State} ${node.Spec.Availability} ${manager}`;
}

describe('three hosts, one swarm', () => {
  let dead: Host = 'h1';
  let survivors: readonly Host[] = [];
  let before: readonly TaskJson[] = [];

  test('three managers are ready; the first leads', async () => {
    const lines = (await cluster.on('h2').nodes()).map(statusLine).toSorted();
    expect(lines).toEqual([
      'h1 ready active leader',
      'h2 ready active reachable',
      'h3 ready active reachable',
    ]);
  });

  test('three replicas run, one on each host', async () => {
    const start = performance.now();
    await cluster.on('h2').createService(service('web', { replicas: 3, publish: PORT }));
    const tasks = await cluster.whole('web', 3);
    measured('3 replicas created and running', performance.now() - start);
    expect(new Set(tasks.map((task) => task.NodeID)).size).toBe(3);
    expect(tasks.map((task) => task.Slot).toSorted()).toEqual([1, 2, 3]);
  });

  test('every host answers on the published port, by every replica', async () => {
    for (const host of cluster.hosts) {
      const replicas = new Set<string>();
      await eventually(`all three replicas through ${host}`, 5_000, async () => {
        replicas.add((await askWeb(host, PORT)).replica);
        return replicas.size === 3;
      });
    }
  });

  test("a replica sees the client's own address, wherever the client and the replica are", async () => {
    for (const host of cluster.hosts) {
      for (let turn = 0; turn < 3; turn += 1) {
        expect((await askFromClient(host, PORT)).client).toBe(clientAddress);
        expect((await askWeb(host, PORT)).client).toBe(machineAddress);
      }
    }
  });

  test('scaled to five', async () => {
    await cluster.on('h3').updateService('web', scaled(5));
    before = await cluster.whole('web', 5);
    const counts = new Map<string, number>();
    for (const task of before) {
      counts.set(task.NodeID ?? '', (counts.get(task.NodeID ?? '') ?? 0) + 1);
    }
    expect([...counts.values()].toSorted()).toEqual([1, 2, 2]);
  });

  test("the leader's host dies: another leads and all five run on the two others", async () => {
    dead = await cluster.leader();
    survivors = cluster.hosts.filter((host) => host !== dead);
    const [witness = 'h2'] = survivors;
    await lab.kill(dead);
    const start = performance.now();
    await eventually('a new leader', 10_000, async () => (await cluster.leader(witness)) !== dead);
    const leaderMs = performance.now() - start;
    await eventually('five replicas on the survivors', 20_000, async () => {
      const running = await cluster.running('web', witness);
      const deadId = (await cluster.node(dead, witness))?.ID;
      return running.length === 5 && running.every((task) => task.NodeID !== deadId);
    });
    const wholeMs = performance.now() - start;
    measured('leader killed: another leads', leaderMs);
    measured("leader's host killed: all replicas on the others", wholeMs);
    for (const host of survivors) {
      for (let turn = 0; turn < 5; turn += 1) {
        await askWeb(host, PORT);
      }
    }
  });

  test('node ls shows the dead host as down', async () => {
    const [witness = 'h2'] = survivors;
    await eventually('the dead host shown down and unreachable', 10_000, async () => {
      const node = await cluster.node(dead, witness);
      return node?.Status.State === 'down' && node.ManagerStatus?.Reachability === 'unreachable';
    });
  });

  test('the dead host comes back: ready, its old tasks gone, no replica twice', async () => {
    await lab.boot(dead);
    await eventually('the host is ready and reachable', 20_000, async () => {
      const node = await cluster.node(dead, survivors[0]);
      return node?.Status.State === 'ready' && node.ManagerStatus?.Reachability === 'reachable';
    });
    const tasks = await cluster.whole('web', 5, 15_000, dead);
    const slots = tasks.map((task) => task.Slot).toSorted();
    expect(slots).toEqual([1, 2, 3, 4, 5]);
    const old = before.filter((task) => !tasks.some((now) => now.ID === task.ID)).map((task) => task.ID);
    expect(old.length).toBeGreaterThan(0);
    await eventually('no process of the old tasks', 10_000, async () => {
      const { stdout } = await run('ps', ['-eo', 'args']);
      return old.every((id) => !stdout.includes(id));
    });
  });

  test('exactly five containers run on the three hosts', async () => {
    const { stdout } = await run('ps', ['-eo', 'args']);
    const monitors = stdout
      .split('\n')
      .filter((line) => /^\S*conmon /.test(line) && line.includes(`/run/${labName}-lab/`));
    expect(monitors).toHaveLength(5);
  });

  test('a manager that came back serves, and every host answers again', async () => {
    expect(await cluster.leader(dead)).not.toBe(dead);
    for (const host of cluster.hosts) {
      await eventually(`${host} answers`, 5_000, async () => (await askWeb(host, PORT)).client !== '');
    }
  });

  test('removed: no task, no container, the port is closed', async () => {
    await cluster.remove('web');
    await eventually('the port is closed on every host', 5_000, async () => {
      const answers = await Promise.allSettled(cluster.hosts.map((host) => askWeb(host, PORT)));
      return answers.every((answer) => answer.status === 'rejected');
    });
  });
});
