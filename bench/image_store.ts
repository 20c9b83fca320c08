// What many images cost: the list of images and the start of skeind, on a host with ten images and on one with a thousand, in turn.
// Build, then as root: node dist/bench/image_store.js [--images 1000] [--rounds 5]
import { readFile } from 'node:fs/promises';
import { tarOf } from './support/big_image.ts';
import { say } from './support/contender.ts';
import { Engine } from './support/engine.ts';
import { Lab, labOptions } from './support/lab.ts';
import { median, table } from './support/numbers.ts';
import { processorMs } from './support/processes.ts';
import { digestOf } from './support/registry.ts';
import { readOptions } from './support/options.ts';

const FEW = 10;
/** Images that share a layer, as the versions of one program do. */
const PER_LAYER = 10;
/** With as many steps, a config has 3 kB, as those of public images have. */
const STEPS = 15;

const { values } = readOptions({
  options: { images: { type: 'string', default: '1000' }, rounds: { type: 'string', default: '5' } },
});
const lab = new Lab(labOptions());

/** The versions of one program, for `docker load`. */
function archiveOf(program: number): Buffer {
  const json = (value: unknown) => Buffer.from(JSON.stringify(value));
  const layer = tarOf([['program', json(program)]]);
  const step = { created: '2026-01-01T00:00:00Z', created_by: 'RUN true '.repeat(14), empty_layer: true };
  const configs = Array.from({ length: PER_LAYER }, (_, version): [string, Buffer] => [
    `${version}.json`,
    json({
      os: 'linux',
      architecture: 'amd64',
      history: Array(STEPS).fill(step),
      config: { Env: ['PATH=/bin', `VERSION=${version}`], Cmd: ['/program'], Labels: { team: 'web' } },
      rootfs: { type: 'layers', diff_ids: [digestOf(layer)] },
    }),
  ]);
  const manifest = configs.map(([Config], version) => ({
    Config,
    RepoTags: [`program${program}:${version}`],
    Layers: ['layer.tar'],
  }));
  return tarOf([['layer.tar', layer], ...configs, ['manifest.json', json(manifest)]]);
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const started = performance.now();
  await work();
  return performance.now() - started;
}

async function sample(host: string): Promise<readonly number[]> {
  await lab.command('stop', host);
  const startMs = await timed(() => lab.command('start', host));
  const pid = Number(await readFile(`/run/${lab.options.name}-lab/${host}/skeind.pid`, 'utf8'));
  const engine = new Engine(lab.socket(host));
  const list = () => timed(() => engine.call('GET', '/images/json'));
  try {
    return [startMs, await processorMs([pid]), await list(), await list()];
  } finally {
    engine.close();
  }
}

for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => void lab.command('down').finally(() => process.exit(1)));
}
try {
  await lab.raise(2);
  const stores = [FEW, Number(values.images)].map((count, at) => ({
    count,
    host: `h${at + 1}`,
    samples: [] as (readonly number[])[],
  }));
  for (const { host, count } of stores) {
    say(`loading ${count} images`);
    const engine = new Engine(lab.socket(host));
    for (let program = 0; program < count / PER_LAYER; program += 1) {
      await engine.call('POST', '/images/load', archiveOf(program));
    }
    const { length } = await engine.call<unknown[]>('GET', '/images/json').finally(() => engine.close());
    if (length < count) {
      throw new Error(`only ${length} of ${count} images were loaded`);
    }
  }
  for (let round = 0; round < Number(values.rounds); round += 1) {
    for (const { host, samples } of stores) {
      samples.push(await sample(host));
    }
  }
  const columns = ['start', 'its processor time', 'first list', 'next list'];
  const rows = stores.map(({ count, samples }) => [
    `${count} images`,
    ...columns.map((_, at) => median(samples.map((one) => one[at] ?? 0)).toFixed(0)),
  ]);
  process.stdout.write(`${table([['median, ms', ...columns], ...rows])}\n`);
} finally {
  await lab.command('down');
}
