// The commits of an idle leader while its node writes few and many volumes, whose marks count every three minutes.
// Build, then as root: node dist/bench/counters.js [--volumes N,N] [--idle-seconds N] [--format json]
import { setTimeout as sleep } from 'node:timers/promises';
import { RAISE_EVERY_MS } from '../manager/data/homes/counts.ts';
import { errorMessage } from '../shared/errors.ts';
import { IMAGE, say } from './support/contender.ts';
import { type Engine, until } from './support/engine.ts';
import { table } from './support/numbers.ts';
import { readOptions } from './support/options.ts';
import { withWebHost } from './support/web_host.ts';

const VOLUMES_PER_SERVICE = 10;
const LIMIT_MS = 300_000;
/** The reports of the last start are stored by then. */
const SETTLE_MS = 15_000;

async function addWriter(engine: Engine, first: number): Promise<void> {
  const names = Array.from({ length: VOLUMES_PER_SERVICE }, (_, index) => `data${first + index}`);
  const Mounts = names.map((Source) => ({ Type: 'volume', Source, Target: `/${Source}` }));
  const { ID } = await engine.call<{ readonly ID: string }>('POST', '/services/create', {
    Name: `writer${first}`,
    TaskTemplate: { ContainerSpec: { Image: IMAGE, Mounts, StopSignal: 'SIGKILL' } },
  });
  await until(LIMIT_MS, `the writer of ${names[0]}`, async () =>
    (await engine.tasks(ID)).some(({ Status }) => Status.State === 'running'),
  );
}

/** The index of a new raft entry, which is the version of the config that it creates. */
async function nextIndex(engine: Engine, Name: string): Promise<number> {
  await engine.call('POST', '/configs/create', { Name, Data: 'eA==' });
  const config = await engine.call<{ readonly Version: { readonly Index: number } }>(
    'GET',
    `/configs/${Name}`,
  );
  return config.Version.Index;
}

async function idleCommits(engine: Engine, name: string, idleMs: number): Promise<number> {
  await sleep(SETTLE_MS);
  const before = await nextIndex(engine, `${name}-before`);
  await sleep(idleMs);
  return (await nextIndex(engine, `${name}-after`)) - before - 1;
}

async function main(): Promise<void> {
  const { values } = readOptions({
    options: {
      volumes: { type: 'string', default: '50,500' },
      'idle-seconds': { type: 'string', default: String(RAISE_EVERY_MS / 1_000) },
      format: { type: 'string', default: 'table' },
    },
  });
  const seconds = Number(values['idle-seconds']);
  await withWebHost(async (host) => {
    const points = [];
    let volumes = 0;
    for (const wanted of values.volumes.split(',').map(Number)) {
      for (; volumes < wanted; volumes += VOLUMES_PER_SERVICE) {
        await addWriter(host.engine, volumes);
      }
      const commits = await idleCommits(host.engine, `point${points.length}`, seconds * 1_000);
      points.push({ volumes, seconds, commits });
    }
    const head = ['written volumes', 'idle seconds', 'commits'];
    const rows = points.map((point) => Object.values(point).map(String));
    process.stdout.write(`${values.format === 'json' ? JSON.stringify(points) : table([head, ...rows])}\n`);
  });
}

main().then(
  () => process.exit(0),
  (error: unknown) => {
    say(`counters: ${errorMessage(error)}`);
    process.exit(1);
  },
);
