// What watching for alerts costs an idle leader: the processor time of its two processes, without a channel and with one.
// Build, then as root: node dist/bench/alerts.js [--services 20] [--seconds 300] [--rounds 3]
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { IMAGE, say } from './support/contender.ts';
import { until } from './support/engine.ts';
import { median, table } from './support/numbers.ts';
import { readOptions } from './support/options.ts';
import { spentMs } from './support/processes.ts';
import { HOSTS, NETWORK, ThreeManagers } from './support/three_managers.ts';

const START_LIMIT_MS = 300_000;
/** The first looks load and compile code. */
const WARM_UP_MS = 10_000;
const CHANNELS = ['webhook', 'heartbeat'];

const { values } = readOptions({
  options: {
    services: { type: 'string', default: '20' },
    // One period of the tests of networks.
    seconds: { type: 'string', default: '300' },
    rounds: { type: 'string', default: '3' },
  },
});
const cluster = new ThreeManagers();
const engine = cluster.engine();

/** Per cent of one processor, of the leader's skeind and manager together. */
async function idleShare(): Promise<number> {
  await delay(WARM_UP_MS);
  const leader = (await cluster.nodes()).find(({ ManagerStatus }) => ManagerStatus?.Leader);
  const pids = [...(await cluster.lab.daemons(leader?.Description.Hostname ?? 'h1')).values()];
  const total = async () => (await Promise.all(pids.map(spentMs))).reduce((sum, ms) => sum + ms, 0);
  const before = await total();
  await delay(Number(values.seconds) * 1_000);
  return ((await total()) - before) / Number(values.seconds) / 10;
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
  const rounds: (readonly [without: number, watching: number])[] = [];
  for (let round = 0; round < Number(values.rounds); round += 1) {
    const without = await idleShare();
    for (const Type of CHANNELS) {
      await engine.call('POST', '/skein/alerts/channels', { Name: Type, Type, Address });
    }
    rounds.push([without, await idleShare()]);
    for (const name of CHANNELS) {
      await engine.call('DELETE', `/skein/alerts/channels/${name}`);
    }
    say(
      `round ${round + 1}: ${rounds
        .at(-1)
        ?.map((share) => share.toFixed(2))
        .join(' and ')} %`,
    );
  }
  const rows = [
    ['without a channel', median(rounds.map(([without]) => without)).toFixed(2)],
    ['with a webhook and a heartbeat', median(rounds.map(([, watching]) => watching)).toFixed(2)],
    ['watching', median(rounds.map(([without, watching]) => watching - without)).toFixed(2)],
  ];
  process.stdout.write(`${table([['an idle leader, median', '% of a processor'], ...rows])}\n`);
});
