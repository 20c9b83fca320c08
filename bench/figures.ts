// What watching costs a node: the processor time of skeind for one sample of many containers, and for one scrape.
// Build, then as root: node dist/bench/figures.js [--containers 200] [--rounds 9]
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { FIGURES_PERIOD_MS } from '../shared/model/figures.ts';
import { IMAGE, importWebImage, run, say, webArchive } from './support/contender.ts';
import { until } from './support/engine.ts';
import { Lab, labOptions, SkeinHost } from './support/lab.ts';
import { median, table } from './support/numbers.ts';
import { readOptions } from './support/options.ts';
import { spentMs } from './support/processes.ts';

const START_LIMIT_MS = 300_000;
/** What is read, and the usual seconds between two reads. */
const READS = [
  ['a sample, with its way to the leader and back', '/skein/figures', 10],
  ['/metrics', '/metrics', 15],
] as const;

const { values } = readOptions({
  options: { containers: { type: 'string', default: '200' }, rounds: { type: 'string', default: '9' } },
});
const lab = new Lab(labOptions());
const host = new SkeinHost(lab);
const directory = await mkdtemp(join(tmpdir(), 'skein-bench-'));
const clear = async (): Promise<void> => {
  await host.stop();
  await rm(directory, { recursive: true, force: true });
};
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => void clear().finally(() => process.exit(1)));
}
try {
  await host.start();
  await importWebImage(host.engine, await webArchive(directory));
  const count = Number(values.containers);
  say(`starting ${count} containers`);
  await host.engine.call('POST', '/services/create', {
    Name: 'idle',
    TaskTemplate: { ContainerSpec: { Image: IMAGE } },
    Mode: { Replicated: { Replicas: count } },
  });
  await until(
    START_LIMIT_MS,
    'all containers run',
    async () =>
      (await host.engine.call<{ ContainersRunning: number }>('GET', '/info')).ContainersRunning === count,
  );
  const pid = (await host.daemons()).get('skeind') ?? 0;
  const costs = READS.map((): number[] => []);
  for (let round = 0; round < Number(values.rounds); round += 1) {
    const paced = delay(FIGURES_PERIOD_MS);
    for (const [index, [, path]] of READS.entries()) {
      const before = await spentMs(pid);
      await run('curl', ['-fsS', '-o', '/dev/null', '--unix-socket', lab.socket('h1'), `http://host${path}`]);
      costs[index]?.push((await spentMs(pid)) - before);
    }
    await paced;
  }
  say(`processor ms of each round: ${costs.map((all) => all.map(Math.round).join(' ')).join(', ')}`);
  const rows = READS.map(([name, , seconds], index) => {
    const ms = median(costs[index] ?? []);
    return [name, ms.toFixed(0), `${seconds} s`, (ms / seconds / 10).toFixed(2)];
  });
  process.stdout.write(`${table([['median', 'processor ms', 'every', '% of a processor'], ...rows])}\n`);
} finally {
  await clear();
}
