// What watching costs an idle leader: the processor time of its two processes with channels for alerts, with a reader
// that polls the findings besides, and while nobody watches.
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
/** The daemons clear up after the start of many containers. */
const SETTLE_MS = 60_000;
/** The first looks load and compile code. */
const WARM_UP_MS = 10_000;
const CHANNELS = ['webhook', 'heartbeat'];
/** Between two reads of an open web page, ms. */
const POLL_MS = 3_000;
const PHASES = [
  ['nobody watches', 'unwatched'],
  ['a webhook and a heartbeat', 'alerting'],
  ['and a reader of the findings', 'polled'],
] as const;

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

type Round = Readonly<Record<(typeof PHASES)[number][1], Shares>>;

function totalOf({ skeind, manager }: Shares): number {
  return skeind + manager;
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
  await delay(SETTLE_MS);
  const rounds: Round[] = [];
  for (let round = 0; round < Number(values.rounds); round += 1) {
    for (const Type of CHANNELS) {
      await engine.call('POST', '/skein/alerts/channels', { Name: Type, Type, Address });
    }
    const alerting = await idleShares();
    const polled = await idleShares((leader) => cluster.engine(leader).call('GET', '/skein/findings'));
    for (const name of CHANNELS) {
      await engine.call('DELETE', `/skein/alerts/channels/${name}`);
    }
    // A process gets cheaper while V8 compiles it. So this comes last, and watching never looks cheaper than it is.
    rounds.push({ alerting, polled, unwatched: await idleShares() });
  }
  const rows = PHASES.map(([name, phase]) => {
    const column = (of: (round: Round) => number) => median(rounds.map(of)).toFixed(2);
    return [
      name,
      column((round) => round[phase].skeind),
      column((round) => round[phase].manager),
      column((round) => totalOf(round[phase]) - totalOf(round.unwatched)),
    ];
  });
  const head = ['an idle leader, % of a processor', 'skeind', 'manager', 'watching'];
  process.stdout.write(`${table([head, ...rows])}\n`);
});
