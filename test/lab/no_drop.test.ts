// IPVS drops no request while a service is scaled and updated and a node drains. test/cluster/no_drop.test.ts has the same
// clients on nftables.
// Runs only with SKEIN_LAB_MACHINES=1. It needs an idle machine, because otherwise the load starves the managers.
// Add SKEIN_LONG_TESTS=1 for seven minutes of load in each case, which needs KVM and most of an hour. Then there
// are three managers, a daemon is killed, the leader is lost, a node leaves, and some connections stay idle throughout.
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { join, useCluster } from '../cluster/support/cluster.ts';
import { run } from '../cluster/support/command.ts';
import { eventually } from '../cluster/support/eventually.ts';
import { addressOf, type Host, isEmulated, lab, logOf, namespaceOf } from '../cluster/support/lab.ts';
import { Load, type LoadOptions, type LoadReport, loadService } from '../cluster/support/load.ts';
import { measured } from '../cluster/support/measures.ts';
import { SECOND, type ServiceParts, scaled, service } from '../cluster/support/services.ts';
import { startTaskLoad } from '../cluster/support/task_load.ts';
import { widenPorts } from '../cluster/support/wrk.ts';
import { ipvsOf } from './support/kernel.ts';
import { Witness } from './support/witness.ts';

const isOn = process.env['SKEIN_LAB_MACHINES'] === '1';
const isLong = process.env['SKEIN_LONG_TESTS'] === '1';
const PORT = 8090;
const RESTING_PORT = 8091;
const REPLICAS = 3;
/** The work is repeated until the load has lasted so long; SKEIN_LOAD_SECONDS says otherwise. */
const LEAST_LOAD_MS = Number(process.env['SKEIN_LOAD_SECONDS'] ?? (isLong ? '430' : '40')) * 1_000;
/** The load goes on for so long when the work is done. */
const AFTERWARDS_MS = 3_000;
/**
 * Connections of each kind to each machine, and what they wait between two requests.
 * Below what the machines can do: a server without a moment of rest goes on with the connections that it has, and
 * new ones wait for long.
 */
const PACES = {
  emulated: {
    kept: { connections: isLong ? 2 : 1, pauseMs: 100 },
    single: { connections: 1, pauseMs: 100 },
  },
  own: {
    kept: { connections: isLong ? 3 : 2, pauseMs: isLong ? 20 : 50 },
    single: { connections: 2, pauseMs: 200 },
  },
} as const;
/** A machine in software may be silent for seconds; a packet that nobody answers is sent again after 1, 3, 7 s. */
const ANSWER_LIMIT_MS = 40_000;
/** Later than the answers that are only slow. */
const SUSPECT_MS = 12_000;
const REST_MS = 6_000;
/** Connections to each machine that rest from the first test to the last but one. */
const RESTING = 3;
const TEST_LIMIT_MS = 900_000;
/** An exec in a container is much work for such a machine: asked often only until it is healthy. */
const HEALTH = {
  StartPeriod: 60 * SECOND,
  StartInterval: 3 * SECOND,
  Interval: 30 * SECOND,
  Timeout: 30 * SECOND,
  Retries: 10,
};
const GRACE_NS = 40 * SECOND;
const HOSTS: readonly Host[] = ['h1', 'h2', 'h3'];
const OVERRUN = 'stopped before every node';

type Target = Pick<LoadOptions, 'address' | 'port'>;

interface InfoJson {
  readonly Swarm: { readonly ControlAvailable: boolean };
}

interface Running {
  readonly end: () => Promise<LoadReport>;
}

/** A service for load on machines, where its health takes long to ask for. */
function patient(parts: ServiceParts): ServiceParts {
  const { container, ...others } = loadService(parts);
  const Healthcheck = { ...(container as { readonly Healthcheck?: object }).Healthcheck, ...HEALTH };
  return { ...others, container: { ...container, StopGracePeriod: GRACE_NS, Healthcheck } };
}

describe.runIf(isOn)('a constant load through IPVS', { timeout: TEST_LIMIT_MS }, () => {
  const cluster = useCluster(isLong ? { managers: 3 } : { managers: 1, workers: 2 });
  let pace: (typeof PACES)[keyof typeof PACES] = PACES.emulated;
  let vip = '';
  let witness: Witness | undefined;
  let resting: readonly Load[] = [];
  let restingSince = 0;
  let total = 0;

  /** Everything at once. */
  async function begin(hosts: readonly Host[]): Promise<readonly Running[]> {
    const from = namespaceOf('client');
    await widenPorts(from);
    const outsider = (options: Omit<LoadOptions, 'from'>): Load =>
      new Load({ ...options, from, suspectMs: SUSPECT_MS }, witness?.ask);
    const { kept, single } = pace;
    const limitMs = ANSWER_LIMIT_MS;
    const ports: readonly Target[] = hosts.map((host) => ({ address: addressOf(host), port: PORT }));
    const outside = ports.flatMap((target) => [
      outsider({ ...target, ...kept, limitMs, keepAlive: true }),
      outsider({ ...target, ...single, limitMs, keepAlive: false }),
    ]);
    const [client] = await cluster.running('client');
    const host = client === undefined ? 'h1' : await cluster.hostOf(client);
    const virtual = { host, taskId: client?.ID ?? '', address: vip, limitMs };
    const within = [
      startTaskLoad({ ...virtual, ...kept, keepAlive: true }),
      startTaskLoad({ ...virtual, ...single, keepAlive: false }),
    ];
    const [first = { address: '', port: 0 }] = ports;
    return [
      ...outside,
      ...(await Promise.all(within)),
      outsider({ ...first, keepAlive: false, path: '/slow', pauseMs: 500, limitMs }),
      outsider({ ...first, keepAlive: true, connections: 2, pauseMs: REST_MS, limitMs }),
    ];
  }

  /** Tasks that were stopped though not every node had said that it sends nothing more. */
  async function overruns(): Promise<number> {
    const logs = await Promise.all(HOSTS.map((host) => logOf(host)));
    return logs.flat().filter((line) => line.includes(OVERRUN)).length;
  }

  /** Does the work under load, again and again until it lasted long enough; no request of any client may fail. */
  async function noneFails(
    what: string,
    work: (turn: number) => Promise<void>,
    hosts: readonly Host[] = HOSTS,
  ): Promise<void> {
    const before = await overruns();
    // Through fewer machines there are fewer requests in the same time.
    const leastMs = (LEAST_LOAD_MS * HOSTS.length) / hosts.length;
    const loads = await begin(hosts);
    const start = performance.now();
    let reports: readonly LoadReport[];
    let turn = 0;
    try {
      for (; turn === 0 || performance.now() - start < leastMs; turn += 1) {
        await work(turn);
      }
      await delay(AFTERWARDS_MS);
    } finally {
      reports = await Promise.all(loads.map((load) => load.end()));
    }
    const answered = reports.map((report) => report.answered);
    const sum = answered.reduce((all, count) => all + count, 0);
    total += sum;
    const failures = reports.flatMap((report) => report.failures);
    const seconds = (performance.now() - start) / 1_000;
    process.stderr.write(
      `measured: ${what}, by IPVS: ${sum} requests (${answered.join(', ')}), ${failures.length} failed, ${turn} times, ` +
        `${(sum / seconds).toFixed(0)} a second, ${(await overruns()) - before} stops before their time; ${total} in all\n`,
    );
    expect(failures).toEqual([]);
    expect(Math.min(...answered)).toBeGreaterThan(0);
  }

  async function update(order: 'stop-first' | 'start-first'): Promise<void> {
    await cluster.on('h1').updateService('web', (spec) => {
      const template = spec['TaskTemplate'] as { readonly ContainerSpec: Readonly<Record<string, unknown>> };
      const turn = `TURN=${order} ${Date.now()}`;
      return {
        ...spec,
        TaskTemplate: { ...template, ContainerSpec: { ...template.ContainerSpec, Env: [turn] } },
        UpdateConfig: { Parallelism: 1, Delay: 0, Monitor: SECOND, FailureAction: 'pause', Order: order },
      };
    });
    await eventually('the update completed', 60_000, async () => {
      const { UpdateStatus: status } = await cluster.on('h1').service('web');
      if (status?.State === 'paused') {
        throw new Error(status.Message);
      }
      return status?.State === 'completed';
    });
  }

  async function emptied(host: Host): Promise<void> {
    await eventually(`no task on ${host}`, 60_000, async () => !(await cluster.runsOn(host, 'web')));
    await cluster.whole('web', REPLICAS, 60_000);
  }

  /** As another node than the one that was away sees it. */
  async function nodesReady(away: Host): Promise<void> {
    const from = HOSTS.find((host) => host !== away) ?? 'h1';
    await eventually('every node ready, and a leader', 60_000, async () => {
      await cluster.leader(from);
      return (await cluster.on(from).nodes()).every(
        ({ Status, ManagerStatus }) =>
          Status.State === 'ready' && ManagerStatus?.Reachability !== 'unreachable',
      );
    });
  }

  beforeAll(async () => {
    pace = (await isEmulated('h1')) ? PACES.emulated : PACES.own;
    await cluster.bePatient(true);
    witness = await Witness.start(HOSTS);
  });
  afterEach(() => witness?.said());
  afterAll(() => witness?.end());

  test('services that say when they are healthy, balanced by IPVS', async () => {
    await cluster.on('h1').createNetwork('shop');
    const web = patient({ replicas: REPLICAS, publish: PORT, networks: ['shop'] });
    await cluster.on('h1').createService(service('web', web));
    // Not where the leader begins.
    const placement = { Constraints: ['node.hostname==h2'] };
    const client = { networks: ['shop'], shell: 'exec sleep 100000', placement };
    await cluster.on('h1').createService(service('client', client));
    await cluster.whole('web', REPLICAS, 60_000);
    await cluster.whole('client', 1, 30_000);
    vip = await cluster.vip('web', 'shop');
    const { Id } = (await cluster.on('h1').call('GET', '/networks/shop')) as { readonly Id: string };
    await eventually('IPVS has all replicas', 20_000, async () => {
      const { services } = await ipvsOf('h2', Id);
      return services.some(({ destinations }) => destinations.length === REPLICAS);
    });
  });

  test.runIf(isLong)('connections begin to rest', async () => {
    // Where nothing will happen to its replicas.
    const placement = { Constraints: ['node.hostname==h1'] };
    const still = patient({ replicas: 2, publish: RESTING_PORT, networks: ['shop'], placement });
    await cluster.on('h1').createService(service('still', still));
    await cluster.whole('still', 2, 60_000);
    for (const host of HOSTS) {
      const asked = ['curl', '-fsS', '-m', '10', `http://${addressOf(host)}:${RESTING_PORT}/`];
      await eventually(`the port of ${host} answers`, 20_000, async () => {
        await run('nsenter', [`--net=${namespaceOf('client')}`, ...asked]);
        return true;
      });
    }
    resting = HOSTS.map((host) =>
      Load.resting(
        { from: namespaceOf('client'), address: addressOf(host), port: RESTING_PORT },
        RESTING,
        10 * TEST_LIMIT_MS,
      ),
    );
    restingSince = performance.now();
  });

  test('nothing happens', async () => {
    await noneFails('at rest', () => delay(2_000));
  });

  test('scaled up and down', async () => {
    await noneFails('scaled', async () => {
      for (const replicas of [5, 2, REPLICAS]) {
        await cluster.on('h1').updateService('web', scaled(replicas));
        await cluster.whole('web', replicas, 60_000);
      }
    });
  });

  test.each(['start-first', 'stop-first'] as const)('rolling update, %s', async (order) => {
    await noneFails(`update ${order}`, () => update(order));
  });

  test('a node drained and made active again', async () => {
    await noneFails('drain', async () => {
      await update('start-first');
      await cluster.on('h1').updateNode('h3', { Availability: 'drain' });
      await emptied('h3');
      await cluster.on('h1').updateNode('h3', { Availability: 'active' });
    });
  });

  test.runIf(isLong).each(["another manager's", "the leader's"] as const)(
    '%s daemon killed and started',
    async (whose) => {
      await noneFails(`${whose} daemon killed`, async () => {
        const leader = await cluster.leader();
        const host = HOSTS.find((one) => (one === leader) === (whose === "the leader's")) ?? leader;
        await lab.stop(host, { hard: true });
        await lab.start(host);
        await nodesReady(host);
      });
    },
  );

  test.runIf(isLong)('connections that rested all the while still lead where they led', async () => {
    const reports = await Promise.all(resting.map((load) => load.end()));
    measured('connections rested', performance.now() - restingSince);
    expect(reports.flatMap(({ failures }) => failures)).toEqual([]);
    expect(reports.map(({ answered }) => answered)).toEqual(reports.map(() => 2 * RESTING));
  });

  test.runIf(isLong)('a node with replicas leaves, and comes back', async () => {
    await cluster.on('h1').updateNode('h3', { Role: 'worker' });
    await eventually('h3 is a worker', 60_000, async () => {
      const { Swarm } = (await cluster.on('h3').call('GET', '/info')) as InfoJson;
      return !Swarm.ControlAvailable;
    });
    const leaveAndReturn = async (): Promise<void> => {
      await eventually('replicas on h3', 90_000, async () => {
        await update('start-first');
        return cluster.runsOn('h3', 'web');
      });
      await cluster.leave('h3');
      await cluster.whole('web', REPLICAS, 60_000);
      await join('h3', 'Worker');
    };
    await noneFails('leave', leaveAndReturn, ['h1', 'h2']);
  });
});
