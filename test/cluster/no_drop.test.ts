// No request is dropped while a service is scaled and updated, a node drains or leaves, a daemon restarts, or the leader
// is lost. Clients call every host's published port from outside, and the VIP from inside tasks. They use kept
// connections, one connection a request, long downloads and idle connections. host_loss.test.ts has the death of a host,
// where some requests must fail.
// SKEIN_LONG_TESTS=1 sends at least 100,000 requests in each case. SKEIN_REST_MINUTES=31 keeps idle connections silent
// that long.
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { join as joinSwarm, useCluster } from './support/cluster.ts';
import { run } from './support/command.ts';
import { eventually } from './support/eventually.ts';
import { addressOf, daemonPid, type Host, lab, logOf, namespaceOf, runDirectoryOf } from './support/lab.ts';
import { Load, loadService } from './support/load.ts';
import { measured } from './support/measures.ts';
import { signal } from './support/processes.ts';
import { SECOND, scaled, service } from './support/services.ts';
import { fetchText } from './support/traffic.ts';
import { Wrk, widenPorts } from './support/wrk.ts';

const isLong = process.env['SKEIN_LONG_TESTS'] === '1';
const PORT = 8090;
const RESTING_PORT = 8091;
const MOVING_PORT = 8092;
const REPLICAS = 3;
/** In all, of each case. */
const LEAST_ANSWERS = isLong ? 100_000 : 2_000;
/** The work is repeated until the load has lasted so long. */
const LEAST_LOAD_MS = isLong ? 70_000 : 0;
/** wrk counts only at its end. So on a slow machine, another load follows until the answers are enough. */
const MOST_LOADS = 10;
const TEST_LIMIT_MS = 400_000;
/** The load goes on for so long when the work is done. */
const AFTERWARDS_MS = isLong ? 1_500 : 700;
const CONNECTIONS = isLong ? 12 : 4;
const PAUSE_MS = isLong ? 15 : 40;
/** Rests shorter than the grace period of a stop, so that a replica that ends can say good-bye. */
const REST_MS = isLong ? 7_000 : 2_500;
/** Docker's IPVS forgets connections after 900 s; here they may rest for an hour at the least. */
const LEAST_REST_SECONDS = 3_600;
/** So long do connections rest in all that happens. */
const RESTED_MS = Number(process.env['SKEIN_REST_MINUTES'] ?? '1') * 60_000;
/** Longer than all cases together, so a resting connection asks only at its beginning and its end. */
const ENDLESS_REST_MS = RESTED_MS + 24 * 3_600_000;
/** A daemon has three periods to come back. On a busy machine its start can take more than the usual 15 s. */
const RESTART_HEARTBEAT = 20 * SECOND;

const cluster = useCluster({ managers: 3, workers: 1 });
/** The fourth leaves at the end. */
const STAYING: readonly Host[] = ['h1', 'h2', 'h3'];

/** Namespace of the client's task on a host. */
async function clientNamespace(host: Host, from: Host = 'h1'): Promise<string> {
  const node = await cluster.node(host, from);
  const task = (await cluster.running('client', from)).find(({ NodeID }) => NodeID === node?.ID);
  return join(runDirectoryOf(host), 'netns', task?.ID ?? '');
}

interface Target {
  readonly from: string;
  readonly address: string;
  readonly port: number;
}

function outside(hosts: readonly Host[], port = PORT): readonly Target[] {
  return hosts.map((host) => ({ from: namespaceOf('client'), address: addressOf(host), port }));
}

async function inside(hosts: readonly Host[]): Promise<readonly Target[]> {
  return Promise.all(
    hosts.map(async (host) => ({ from: await clientNamespace(host), address: vip, port: 80 })),
  );
}

let vip = '';

const skein = async (...words: readonly string[]) => (await lab.exec('h1', ['skein', ...words])).stdout;

interface Counted {
  readonly answered: number;
  readonly failures: readonly string[];
}

/** Everything at once; `end` answers what every client counted. */
async function begin(
  targets: readonly Target[],
): Promise<{ readonly end: () => Promise<readonly Counted[]> }> {
  await Promise.all(targets.map(({ from }) => widenPorts(from)));
  const paced = { connections: CONNECTIONS, pauseMs: PAUSE_MS };
  const loads = [
    ...(await Promise.all(
      targets.flatMap((target) =>
        [true, false].map((keepAlive) => Wrk.start({ ...target, keepAlive, ...paced })),
      ),
    )),
    ...[targets[0], targets.at(-1)].flatMap((target) =>
      target === undefined ? [] : [Load.downloads(target, 2), Load.resting(target, 4, REST_MS)],
    ),
  ];
  await delay(500);
  return { end: () => Promise.all(loads.map((load) => load.end())) };
}

/** Repeats the work under load until it has lasted long enough. */
async function underLoad(targets: readonly Target[], work: () => Promise<void>): Promise<readonly Counted[]> {
  const load = await begin(targets);
  const start = performance.now();
  let reports: readonly Counted[];
  try {
    do {
      await work();
    } while (performance.now() - start < LEAST_LOAD_MS);
    await delay(AFTERWARDS_MS);
  } finally {
    reports = await load.end();
  }
  return reports;
}

/**
 * Does the work under load until enough requests were answered. No request of any client may fail.
 * @param targets not given: `web`, from outside and inside, by every host that stays
 */
async function noneFails(
  what: string,
  work: (turn: number) => Promise<void>,
  targets?: readonly Target[],
): Promise<void> {
  const clients = targets ?? [...outside(STAYING), ...(await inside(STAYING))];
  let [turn, answered] = [0, 0];
  for (let load = 0; load < MOST_LOADS && answered <= LEAST_ANSWERS; load += 1) {
    const reports = await underLoad(clients, () => work(turn++));
    expect(reports.flatMap(({ failures }) => failures)).toEqual([]);
    expect(Math.min(...reports.map((report) => report.answered))).toBeGreaterThan(0);
    answered += reports.reduce((sum, report) => sum + report.answered, 0);
  }
  process.stderr.write(`measured: ${what}: ${answered} requests\n`);
  expect(answered).toBeGreaterThan(LEAST_ANSWERS);
}

const updated = (order: 'stop-first' | 'start-first', turn: string) => (spec: Record<string, unknown>) => {
  const template = spec['TaskTemplate'] as { readonly ContainerSpec: Readonly<Record<string, unknown>> };
  return {
    ...spec,
    TaskTemplate: { ...template, ContainerSpec: { ...template.ContainerSpec, Env: [`TURN=${turn}`] } },
    UpdateConfig: { Parallelism: 1, Delay: 0, Monitor: SECOND, FailureAction: 'pause', Order: order },
  };
};

async function updateCompleted(name = 'web'): Promise<void> {
  await eventually('the update completed', 90_000, async () => {
    const { UpdateStatus: status } = await cluster.on('h1').service(name);
    if (status?.State === 'paused') {
      throw new Error(status.Message);
    }
    return status?.State === 'completed';
  });
}

async function update(order: 'stop-first' | 'start-first', turn: string): Promise<void> {
  await cluster.on('h1').updateService('web', updated(order, turn));
  await updateCompleted();
}

/** Servers that listen on a port of their own choice, published always under the same. */
function moving(listens: number): ReturnType<typeof service> {
  const port = { Protocol: 'tcp', TargetPort: listens, PublishedPort: MOVING_PORT, PublishMode: 'ingress' };
  const update = { Parallelism: 1, Delay: 0, Monitor: SECOND, FailureAction: 'pause' };
  return service('moving', loadService({ replicas: REPLICAS, update, endpoint: { Ports: [port] } }, listens));
}

/** The kernel's own patience with silent connections, in every namespace of a host. */
async function patience(host: Host): Promise<readonly number[]> {
  const directory = join(runDirectoryOf(host), 'netns');
  const paths = [namespaceOf(host), ...(await readdir(directory)).map((name) => join(directory, name))];
  return Promise.all(
    paths.map(async (path) => {
      const key = 'net.netfilter.nf_conntrack_tcp_timeout_established';
      const { stdout } = await run('nsenter', [`--net=${path}`, 'sysctl', '-n', key], { mayFail: true });
      // Without connection tracking in a task's own namespace there is nothing that could forget.
      return stdout.trim() === '' ? Number.POSITIVE_INFINITY : Number(stdout);
    }),
  );
}

// A request that failed once is a defect, whatever a second try says.
describe('a constant load', { timeout: TEST_LIMIT_MS }, () => {
  let resting: readonly Load[] = [];
  let restingSince = 0;

  test('services that say when they are healthy, and a client on every host', async () => {
    await cluster.on('h1').createNetwork('shop', { Attachable: true });
    await cluster
      .on('h1')
      .createService(service('web', loadService({ replicas: REPLICAS, publish: PORT, networks: ['shop'] })));
    // Where nothing will happen to its replicas.
    const placement = { Constraints: ['node.hostname==h1'] };
    await cluster
      .on('h1')
      .createService(
        service('still', loadService({ replicas: 2, publish: RESTING_PORT, networks: ['shop'], placement })),
      );
    await cluster
      .on('h1')
      .createService(service('client', { global: true, networks: ['shop'], shell: 'exec sleep 100000' }));
    await cluster.whole('web', REPLICAS, 30_000);
    await cluster.whole('still', 2, 30_000);
    await cluster.whole('client', 4);
    vip = await cluster.vip('web', 'shop');
    await delay(1_000);
  });

  test('connections begin to rest, and no kernel forgets them', async () => {
    for (const host of cluster.hosts) {
      expect(Math.min(...(await patience(host)))).toBeGreaterThanOrEqual(LEAST_REST_SECONDS);
    }
    const still = await cluster.vip('still', 'shop');
    const targets = [
      ...outside(STAYING, RESTING_PORT),
      ...(await inside(['h1', 'h2'])).map((target) => ({ ...target, address: still })),
    ];
    resting = targets.map((target) => Load.resting(target, 3, ENDLESS_REST_MS));
    restingSince = performance.now();
  });

  test.runIf(isLong)('nothing happens', async () => {
    await noneFails('at rest', () => delay(2_000));
  });

  test('scaled up and down', async () => {
    await noneFails('scaled', async () => {
      for (const replicas of [6, 2, 4, REPLICAS]) {
        await cluster.on('h2').updateService('web', scaled(replicas));
        await cluster.whole('web', replicas, 30_000);
      }
    });
  });

  test.each(['start-first', 'stop-first'] as const)('rolling update, %s', async (order) => {
    await noneFails(`update ${order}`, () => update(order, `${order} ${Date.now()}`));
  });

  test('rolling update that changes the target port of a published port', async () => {
    await cluster.on('h1').createService(moving(80));
    await cluster.whole('moving', REPLICAS, 30_000);
    for (const host of STAYING) {
      await eventually(`an answer of ${host}`, 5_000, () => fetchText(host, MOVING_PORT));
    }
    await noneFails(
      'target port',
      async (turn) => {
        await cluster.on('h1').updateService('moving', () => moving(turn % 2 === 0 ? 8080 : 80));
        await updateCompleted('moving');
      },
      outside(STAYING, MOVING_PORT),
    );
    await cluster.remove('moving');
  });

  test('a node drained and made active again', async () => {
    const node = await cluster.node('h3');
    // The client's task on h3 has to go; its published port answers all the while.
    await noneFails('drain', async () => {
      await cluster.on('h1').updateNode('h3', { Availability: 'drain' });
      await eventually('no task on h3', 30_000, async () =>
        (await cluster.running('web')).every(({ NodeID }) => NodeID !== node?.ID),
      );
      await cluster.whole('web', REPLICAS, 30_000);
      await cluster.on('h1').updateNode('h3', { Availability: 'active' });
      await cluster.whole('client', 4);
    }, [...outside(STAYING), ...(await inside(['h1', 'h2']))]);
  });

  test.runIf(isLong)('a canary promoted, and one aborted', async () => {
    const canary = (name: string) =>
      skein(
        'service',
        'update',
        '--canary=1',
        '--update-order=start-first',
        '--update-monitor=1s',
        `--env-add=TURN=${name}`,
        'web',
      );
    await noneFails('canary', async (turn) => {
      expect(await canary(`good ${turn}`)).toContain('canary: 1 of 3');
      await skein('service', 'promote', 'web');
      await canary(`bad ${turn}`);
      await skein('service', 'abort', 'web');
    });
    await skein('service', 'update', '--detach', '--canary=0', 'web');
  });

  test.runIf(isLong)('a config rolled to a new version, and back', async () => {
    const write = (verb: string, text: string) =>
      lab.exec('h1', ['sh', '-c', `echo ${text} | skein config ${verb} site -`]);
    const read = async () => (await skein('exec', 'web.1', 'cat', '/site')).trim();
    await write('create', 'first');
    await skein(
      'service',
      'update',
      '--config-add=site',
      '--update-monitor=1s',
      '--rollback-monitor=1s',
      'web',
    );
    await noneFails('config roll', async (turn) => {
      await write('update', `turn${turn}`);
      await updateCompleted();
      expect(await read()).toBe(`turn${turn}`);
      await skein('service', 'rollback', 'web');
      expect(await read()).toBe('first');
    });
  });

  test('two nodes drained in order, and the service rebalanced', async () => {
    const drained = ['h3', 'h4'];
    await noneFails('drain in order and rebalance', async () => {
      // Three replicas on three nodes: one at least has to move.
      await skein('service', 'rebalance', 'web');
      const told = await Promise.all(drained.map((host) => skein('node', 'drain', host)));
      await Promise.all(drained.map((host) => skein('node', 'drain', '--cancel', host)));
      expect(told.join('')).toMatch(/web\.\d: moved to h[12]/);
      await cluster.whole('web', REPLICAS, 30_000);
      expect(await skein('service', 'rebalance', 'web')).toMatch(/web\.\d: moved to h[34]/);
      expect(await skein('service', 'rebalance', 'web')).toContain('nothing to move');
      await cluster.whole('client', 4);
    }, [...outside(STAYING), ...(await inside(['h1', 'h2']))]);
  });

  test.runIf(isLong)('replicas stop before a stalled node knows of it', async () => {
    const daemon = await daemonPid('h2');
    const earlyStops = async () => {
      const logs = await Promise.all(cluster.hosts.map((host) => logOf(host)));
      return logs.join().split('before every node has confirmed').length;
    };
    await noneFails('stalled node', async () => {
      await cluster.on('h1').updateService('web', scaled(6));
      await cluster.whole('web', 6, 30_000);
      const before = await earlyStops();
      signal([daemon], 'SIGSTOP');
      try {
        await cluster.on('h1').updateService('web', scaled(REPLICAS));
        await eventually('a task stops early', 10_000, async () => (await earlyStops()) > before);
      } finally {
        signal([daemon], 'SIGCONT');
      }
      await cluster.whole('web', REPLICAS, 30_000);
    });
  });

  test.each([['killed', true], ...(isLong ? ([['asked to end', false]] as const) : [])] as const)(
    'a daemon %s and started',
    async (how, hard) => {
      await cluster.setHeartbeat(RESTART_HEARTBEAT);
      await noneFails(`daemon ${how}`, async () => {
        await lab.stop('h2', { hard });
        await lab.start('h2');
      });
    },
  );

  test("the leader's daemon killed and started", async () => {
    await cluster.setHeartbeat(RESTART_HEARTBEAT);
    await noneFails('leader lost', async () => {
      const leader = await cluster.leader('h1');
      await lab.stop(leader, { hard: true });
      await lab.start(leader);
      await eventually('a leader', 10_000, async () => (await cluster.leader(leader)) !== undefined);
    });
  });

  test('connections that rested all the while still lead where they led', {
    timeout: TEST_LIMIT_MS + RESTED_MS,
  }, async () => {
    await delay(Math.max(0, restingSince + RESTED_MS - performance.now()));
    const rested = performance.now() - restingSince;
    const reports = await Promise.all(resting.map((load) => load.end()));
    measured('connections rested', rested);
    expect(reports.flatMap(({ failures }) => failures)).toEqual([]);
    expect(reports.map(({ answered }) => answered)).toEqual(reports.map(() => 6));
  });

  test('a node with replicas leaves, and comes back', async () => {
    await noneFails('leave', async () => {
      await eventually('replicas on h4', 60_000, async () => {
        await update('start-first', `before leaving ${Date.now()}`);
        return cluster.runsOn('h4', 'web');
      });
      await cluster.leave('h4');
      await cluster.whole('web', REPLICAS, 30_000);
      await joinSwarm('h4', 'Worker');
    });
  });
});
