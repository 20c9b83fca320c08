// Managers join, die and move while clients write and workers serve. Two of five are dead or cut off, one is replaced, and
// addresses change. At last the majority is lost for good.
import { readFile } from 'node:fs/promises';
import { join as joinPath } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { join, token, useCluster } from './support/cluster.ts';
import { messageOf, type NodeJson } from './support/engine.ts';
import { eventually } from './support/eventually.ts';
import { drawn, Force, healNetwork, refuseFailures, type Scenario } from './support/force.ts';
import { type Host, lab, stateOf, subnet } from './support/lab.ts';
import type { Load } from './support/load.ts';
import { measured } from './support/measures.ts';
import { proveEnd } from './support/network_end.ts';
import { proveNetworks } from './support/network_truth.ts';
import { scaled, service } from './support/services.ts';
import { inside } from './support/traffic.ts';

const SEED = Number(process.env['SKEIN_FORCE_SEED'] ?? Date.now() % 100_000);
const BREATH_MS = 2_000;
/** A node may ask each lost manager before it finds the new cluster. */
const SEARCH_MS = 90_000;
const FIVE: readonly Host[] = ['h1', 'h2', 'h3', 'h5', 'h6'];

const cluster = useCluster({ managers: 3, workers: 1, spare: 2 });
const force = new Force(cluster);

async function reachable(host: Host, from: Host): Promise<NodeJson> {
  return await eventually(`${host} is a reachable manager`, SEARCH_MS, async () => {
    const node = await cluster.node(host, from);
    return node?.ManagerStatus?.Reachability === 'reachable' ? node : undefined;
  });
}

async function unreachable(host: Host, from: Host): Promise<NodeJson> {
  return await eventually(`${host} is shown as unreachable`, 15_000, async () => {
    const node = await cluster.node(host, from);
    return node?.ManagerStatus?.Reachability === 'unreachable' ? node : undefined;
  });
}

/** After it there are five managers. */
const GROWTH: Scenario = {
  name: 'two more managers join; of the five two are killed, the leader among them, and come back',
  run: async ({ leader, strikeLeader, setManagers }) => {
    await join('h5', 'Manager');
    await join('h6', 'Manager');
    setManagers(FIVE);
    await reachable('h6', 'h1');
    const first = await leader();
    const [second = 'h1', witness = 'h2', other = 'h3'] = FIVE.filter((host) => host !== first);
    const start = Date.now();
    await strikeLeader(first, async () => {
      await Promise.all([lab.kill(first), lab.kill(second)]);
    });
    await delay(BREATH_MS);
    for (const dead of [first, second]) {
      const { ManagerStatus } = await unreachable(dead, witness);
      const since = Date.parse(ManagerStatus?.UnreachableSince ?? '');
      expect(since).toBeGreaterThanOrEqual(start);
      expect(since).toBeLessThanOrEqual(Date.now());
    }
    const shown = await lab.exec(witness, ['skein', 'node', 'ls']);
    expect(shown.stdout).toMatch(/Unreachable \(\d+ seconds?\)/);
    await expect(cluster.on(witness).updateNode(other, { Role: 'worker' })).rejects.toThrow(
      'of the other managers (4) 3 must be reachable and 2 can be reached',
    );
    // What crosses while it is away: raft has let go of it when it comes back as the manager it was.
    await cluster.on(witness).updateNode(second, { Role: 'worker' });
    await eventually(`raft lets go of ${second}`, 10_000, async () => {
      return (await cluster.node(second, witness))?.ManagerStatus === undefined;
    });
    await cluster.on(witness).updateNode(second, { Role: 'manager' });
    await lab.boot(second);
    await reachable(second, witness);
  },
  heal: async () => {
    await Promise.all(FIVE.map((host) => lab.boot(host)));
  },
};

const SCENARIOS: readonly Scenario[] = [
  {
    name: 'the five are cut into three and two, the leader among the two, and healed',
    run: async ({ over, leader, strikeLeader }) => {
      while (!over()) {
        const first = await leader();
        const [second = 'h1', ...majority] = FIVE.filter((host) => host !== first);
        await strikeLeader(first, async () => {
          await Promise.all(majority.flatMap((host) => [lab.cut(first, host), lab.cut(second, host)]));
        });
        await delay(BREATH_MS);
        await healNetwork();
        await delay(BREATH_MS);
      }
    },
    heal: healNetwork,
  },
  {
    name: 'a dead manager is removed by force, a live one leaves, and both join anew',
    run: async ({ leader }) => {
      const witness = await leader();
      const [dead = 'h5', live = 'h6'] = FIVE.filter((host) => host !== witness && host !== 'h1');
      await lab.kill(dead);
      const node = await unreachable(dead, witness);
      const start = performance.now();
      await cluster.on(witness).call('DELETE', `/nodes/${node.ID}?force=1`);
      expect(await cluster.node(dead, witness)).toBeUndefined();
      await lab.boot(dead);
      await cluster.on(dead).call('POST', '/swarm/leave?force=1');
      await join(dead, 'Manager', witness);
      await reachable(dead, witness);
      measured('a dead manager removed and replaced', performance.now() - start);
      await cluster.on(live).call('POST', '/swarm/leave?force=1');
      await eventually(`${live} is down`, 10_000, async () => {
        return (await cluster.node(live, witness))?.Status.State === 'down';
      });
      const left = await cluster.node(live, witness);
      await cluster.on(witness).call('DELETE', `/nodes/${left?.ID}?force=1`);
      await join(live, 'Manager', witness);
      await reachable(live, witness);
    },
  },
  {
    name: 'a follower changes its address, then the leader does',
    run: async ({ leader }) => {
      for (const [turn, pick] of (['follower', 'leader'] as const).entries()) {
        const first = await leader();
        const moved =
          pick === 'leader' ? first : (FIVE.find((host) => host !== first && host !== 'h1') ?? 'h2');
        const address = `${subnet}.${201 + turn}`;
        const [witness = 'h1'] = FIVE.filter((host) => host !== moved);
        await lab.move(moved, address);
        const start = performance.now();
        await eventually(`${moved} is reachable at ${address}`, 30_000, async () => {
          const status = (await cluster.node(moved, witness))?.ManagerStatus;
          return status?.Addr === `${address}:2377` && status.Reachability === 'reachable';
        });
        await eventually(`the worker knows ${address}`, 10_000, async () => {
          const info = (await cluster.on('h4').call('GET', '/info')) as {
            readonly Swarm: { readonly RemoteManagers: readonly { readonly Addr: string }[] };
          };
          return info.Swarm.RemoteManagers.some(({ Addr }) => Addr === `${address}:2377`);
        });
        measured(`a ${pick} with another address is known to all`, performance.now() - start);
      }
    },
  },
];

describe(`managers come and go, load of seed ${SEED}`, () => {
  beforeAll(() => force.prepare());

  test.each([GROWTH, ...drawn(SCENARIOS, SEED, 1)])('$name', async (scenario) => {
    const figures = await force.run(scenario, SEED);
    // With two of five cut off, two writers of six wait for their answers in vain.
    expect(figures.acknowledged).toBeGreaterThan(0);
    expect(figures.requests).toBeGreaterThan(0);
  });
});

interface SwarmJson {
  readonly ID: string;
  readonly JoinTokens: { readonly Manager: string; readonly Worker: string };
  readonly TLSInfo: { readonly TrustRoot: string };
}

const SECRET = 'known to those that were lost';
const SECRET_FILE = { Name: 'kept', UID: '0', GID: '0', Mode: 0o400 };

async function unlockKey(): Promise<string> {
  return (await lab.exec('h1', ['skein', 'swarm', 'unlock-key', '--quiet'])).stdout.trim();
}

describe('the majority is lost for good', () => {
  const lost: readonly Host[] = ['h2', 'h3', 'h5'];
  let traffic: Load[] = [];
  let key = '';

  beforeAll(async () => {
    await lab.exec('h1', ['skein', 'swarm', 'update', '--autolock=true']);
    key = await unlockKey();
    await eventually('h2 sealed its keys', 5_000, async () =>
      (await readFile(joinPath(stateOf('h2'), 'manager/lock'), 'latin1')).startsWith('SKEINSEAL'),
    );
  });
  afterAll(async () => void (await Promise.all(traffic.map((load) => load.end()))));

  test('a new cluster is forced on one of the two remaining managers, nothing is lost, and the other nodes follow', async () => {
    const engine = cluster.on('h1');
    await engine.call('POST', '/configs/create', { Name: 'kept', Data: 'a2VwdA==' });
    const secret = (await engine.call('POST', '/secrets/create', {
      Name: 'kept',
      Data: Buffer.from(SECRET).toString('base64'),
    })) as { readonly ID: string };
    const before = {
      swarm: (await engine.call('GET', '/swarm')) as SwarmJson,
      service: await engine.service('web'),
      tasks: await cluster.whole('web', 2),
    };
    traffic = [...force.traffic()];
    await Promise.all(lost.map((host) => lab.kill(host)));
    let attempts = 0;
    // One that was under way when the majority went is told to be unconfirmed: the new cluster may have it.
    const refused = await eventually('a write is refused with the reason', 20_000, async () => {
      attempts += 1;
      const name = `lost-${attempts}`;
      const answer = await engine.ask('POST', '/configs/create', { Name: name, Data: 'a2VwdA==' });
      const isRefused = /leader|majority|quorum/i.test(messageOf(answer));
      return isRefused && !messageOf(answer).includes('not confirmed') ? { name, answer } : undefined;
    });
    expect(refused.answer.status).toBe(503);
    // As soon as this manager has noticed that nobody leads.
    const alone = await eventually('a leave is refused with the count', 20_000, async () => {
      const answer = await engine.ask('POST', '/swarm/leave');
      return messageOf(answer).includes('The 5 managers have no quorum now') ? answer : undefined;
    });
    expect(alone.status).toBe(503);
    expect(messageOf(alone)).toContain('--force-new-cluster');
    const start = performance.now();
    const forced = await lab.exec('h1', ['skein', 'swarm', 'init', '--force-new-cluster']);
    expect(forced.stdout).toMatch(/^Swarm initialized: current node \(\w+\) is now a manager\.$/m);
    await eventually(
      'the worker is ready',
      SEARCH_MS,
      async () => (await cluster.node('h4'))?.Status.State === 'ready',
    );
    measured('new cluster forced, worker back', performance.now() - start);
    const after = {
      swarm: (await engine.call('GET', '/swarm')) as SwarmJson,
      service: await engine.service('web'),
      tasks: await cluster.whole('web', 2, 30_000),
    };
    expect(after.swarm.ID).toBe(before.swarm.ID);
    expect(after.swarm.JoinTokens).toEqual(before.swarm.JoinTokens);
    expect(after.swarm.TLSInfo.TrustRoot).toBe(before.swarm.TLSInfo.TrustRoot);
    expect(after.service.ID).toBe(before.service.ID);
    expect(after.tasks.map((task) => task.Status.ContainerStatus?.PID).toSorted()).toEqual(
      before.tasks.map((task) => task.Status.ContainerStatus?.PID).toSorted(),
    );
    expect(await unlockKey()).toBe(key);
    expect((await engine.ask('GET', '/configs/kept')).status).toBe(200);
    const Secrets = [{ SecretID: secret.ID, SecretName: 'kept', File: SECRET_FILE }];
    await engine.createService(service('heir', { container: { Secrets } }));
    const [heir] = await cluster.whole('heir', 1, 30_000);
    const read = await inside(heir?.Status.ContainerStatus?.PID ?? 0, 'cat /run/secrets/kept');
    expect(read.stdout).toBe(SECRET);
    expect((await engine.ask('GET', `/configs/${refused.name}`)).status).toBe(404);
    await engine.updateService('spread', scaled(6));
    await cluster.whole('spread', 6, 30_000);
    await reachable('h6', 'h1');
    refuseFailures(await Promise.all(traffic.splice(0).map((load) => load.end())));
  });

  test('a lost manager that returns joins the new cluster', async () => {
    await lab.boot('h2');
    await lab.exec('h2', ['skein', 'swarm', 'unlock'], { input: key });
    await reachable('h2', 'h1');
    await eventually('it serves', 15_000, async () => (await cluster.on('h2').nodes()).length > 0);
    expect(await token('Manager', 'h2')).toBe(await token('Manager', 'h1'));
  });

  test('the kernels match the new cluster, and nothing is left when all is removed', async () => {
    const hosts = ['h1', 'h2', 'h4', 'h6'] as const;
    await proveNetworks(hosts, 'h1');
    await proveEnd(cluster, hosts, 'h1');
  });
});
