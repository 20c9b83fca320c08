// What watching costs an idle leader: the processor time of its two processes while nobody watches, with channels for
// alerts, and with a reader that polls the findings besides.
// Build, then as root: node dist/bench/watching.js [--services 100] [--seconds 300] [--rounds 1]
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { IMAGE, say } from './support/contender.ts';
import { until } from './support/engine.ts';
import { median, table } from './support/numbers.ts';
import { readOptions } from './support/options.ts';
import { spentMs } from './support/processes.ts';
import { type Host, HOSTS, NETWORK, ThreeManagers } from './support/three_managers.ts';

const START_LIMIT_MS = 300_000;
/** The first looks load and compile code. */
const WARM_UP_MS = 10_000;
const CHANNELS = ['webhook', 'heartbeat'];
/** Between two reads of an open web page, ms. */
const POLL_MS = 5_000;
const PHASES = ['nobody watches', 'a webhook and a heartbeat', 'and a reader of the findings'];

const { values } = readOptions({
  options: {
    services: { type: 'string', default: '100' },
    // One period of the tests of networks.
    seconds: { type: 'string', default: '300' },
    rounds: { type: 'string', default: '1' },
  },
});
const cluster = new ThreeManagers();
const engine = cluster.engine();

/** Per cent of one processor. */
interface Shares {
  readonly skeind: number;
  readonly manager: number;
}

/** @param beat runs every `POLL_MS` meanwhile, and gets the leader */
async function idleShares(beat: (leader: Host) => Promise<unknown> = async () => undefined): Promise<Shares> {
  const listed = (await cluster.nodes()).find(({ ManagerStatus }) => ManagerStatus?.Leader);
  const leader = HOSTS.find((host) => host === listed?.Description.Hostname) ?? 'h1';
  const pids = await cluster.lab.daemons(leader);
  const spent = (name: keyof Shares) => spentMs(pids.get(name) ?? 0);
  const pass = async (ms: number) => {
    for (let passedMs = 0; passedMs < ms; passedMs += POLL_MS) {
      await Promise.all([beat(leader), delay(POLL_MS)]);
    }
  };
  await pass(WARM_UP_MS);
  const before = { skeind: await spent('skeind'), manager: await spent('manager') };
  const beganAt = performance.now();
  await pass(Number(values.seconds) * 1_000);
  const passedMs = performance.now() - beganAt;
  const share = async (name: keyof Shares) => (100 * ((await spent(name)) - before[name])) / passedMs;
  const shares = { skeind: await share('skeind'), manager: await share('manager') };
  say(`skeind ${shares.skeind.toFixed(2)} %, manager ${shares.manager.toFixed(2)} %`);
  return shares;
}

async function startServices(count: number): Promise<void> {
  say(`starting ${count} services`);
  for (let number = 1; number <= count; number += 1) {
    const TaskTemplate = { ContainerSpec: { Image: IMAGE }, Networks: [{ Target: NETWORK }] };
    await engine.call('POST', '/services/create', { Name: `idle${number}`, TaskTemplate });
  }
  await until(START_LIMIT_MS, 'all containers run', async () => {
    const infos = HOSTS.map((host) =>
      cluster.engine(host).call<{ ContainersRunning: number }>('GET', '/info'),
    );
    return (await Promise.all(infos)).reduce((sum, info) => sum + info.ContainersRunning, 0) === count;
  });
}

await cluster.run(async () => {
  const host = cluster.lab.address('h254');
  const server = createServer((_request, response) => response.end()).unref();
  await once(server.listen(0, host), 'listening');
  const Address = `http://${host}:${(server.address() as AddressInfo).port}/`;
  await startServices(Number(values.services));
  const rounds: (readonly Shares[])[] = [];
  for (let round = 0; round < Number(values.rounds); round += 1) {
    const unwatched = await idleShares();
    for (const Type of CHANNELS) {
      await engine.call('POST', '/skein/alerts/channels', { Name: Type, Type, Address });
    }
    const alerting = await idleShares();
    const polled = await idleShares((leader) => cluster.engine(leader).call('GET', '/skein/findings'));
    for (const name of CHANNELS) {
      await engine.call('DELETE', `/skein/alerts/channels/${name}`);
    }
    rounds.push([unwatched, alerting, polled]);
  }
  const rows = PHASES.map((phase, index) => {
    const all = rounds.map((round) => round[index]).filter((shares) => shares !== undefined);
    const column = (of: (shares: Shares) => number) => median(all.map(of)).toFixed(2);
    return [
      phase,
      column(({ skeind }) => skeind),
      column(({ manager }) => manager),
      column(({ skeind, manager }) => skeind + manager),
    ];
  });
  const head = ['an idle leader, % of a processor', 'skeind', 'manager', 'both'];
  process.stdout.write(`${table([head, ...rows])}\n`);
});
