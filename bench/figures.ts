// What watching costs a node: the processor time of skeind beside many idle containers, alone and with readers.
// Build, then as root: node dist/bench/figures.js [--containers 200] [--seconds 60]
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { IMAGE, importWebImage, run, say, webArchive } from './contender.ts';
import { until } from './engine.ts';
import { Lab, labOptions, SkeinHost } from './lab.ts';
import { table } from './numbers.ts';

const START_LIMIT_MS = 300_000;
/** For the garbage of the starts, and the first sample. */
const SETTLE_MS = 20_000;
const SCRAPE_MS = 15_000;

/** Hundredths of a second, of all threads. */
async function ticksOf(pid: number): Promise<number> {
  const fields = (await readFile(`/proc/${pid}/stat`, 'utf8')).replace(/^.*\) /, '').split(' ');
  return Number(fields[11]) + Number(fields[12]);
}

const { values } = parseArgs({
  options: { containers: { type: 'string', default: '200' }, seconds: { type: 'string', default: '60' } },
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
  await delay(SETTLE_MS);
  const pid = (await host.daemons()).get('skeind') ?? 0;
  const scrape = () =>
    run('curl', ['-fsS', '-o', '/dev/null', '--unix-socket', lab.socket('h1'), 'http://localhost/metrics']);
  const rows = [['all of skeind', '% of a processor']];
  for (const [name, read] of [
    ['sampling', undefined],
    ['and /metrics every 15 s', scrape],
  ] as const) {
    say(`measuring: ${name}`);
    await read?.();
    const [before, startedAt] = [await ticksOf(pid), performance.now()];
    while (performance.now() - startedAt < Number(values.seconds) * 1000) {
      await delay(SCRAPE_MS);
      await read?.();
    }
    rows.push([
      name,
      ((((await ticksOf(pid)) - before) * 1000) / (performance.now() - startedAt)).toFixed(2),
    ]);
  }
  process.stdout.write(`${table(rows)}\n`);
} finally {
  await clear();
}
