// Seconds to pull a large image from a registry on loopback, and the memory that the daemon needs for it, for skein and
// for dockerd in the same run. Build, then as root: node dist/bench/pull.js [--layers 12] [--megabytes 600] [--rounds 3]
// [--only skein|dockerd] [--format json]
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { makeLayer } from './support/big_image.ts';
import { type Contender, say } from './support/contender.ts';
import { Dockerd, dockerdVersion } from './support/dockerd.ts';
import { Lab, labOptions, SkeinHost } from './support/lab.ts';
import { mebibytes, median, seconds, table, worst } from './support/numbers.ts';
import { LocalRegistry, type PackedLayer } from './support/registry.ts';
import { processorMs } from './support/processes.ts';
import { readOptions } from './support/options.ts';

const ADDRESS = '127.0.0.1:5000';
const NAME = 'bench/large';
const IMAGE = `${ADDRESS}/${NAME}:1`;

interface Puller {
  readonly contender: Contender;
  /** Where its registry listens, on its own loopback. */
  readonly namespace: string;
  start(): Promise<void>;
}

interface Sample {
  readonly contender: string;
  readonly milliseconds: number;
  /** Processor time of the daemons and of what they started. It says more than the clock on a busy machine. */
  readonly processorMs: number;
  /** The most that each daemon held during the pull, above what it held before, added up. */
  readonly growthKib: number;
}

function pullers(only: string | undefined, version: string | undefined): readonly Puller[] {
  const lab = new Lab(labOptions());
  const skein = new SkeinHost(lab);
  const dockerd = new Dockerd(lab.options.name);
  return [
    { contender: skein, namespace: `${lab.options.name}-h1`, start: () => skein.start() },
    { contender: dockerd, namespace: dockerd.namespace, start: () => dockerd.boot() },
  ].filter(({ contender }) => {
    const isThere = contender !== dockerd || version !== undefined;
    return isThere && (only === undefined || contender.name === only);
  });
}

async function fill(directory: string, layerCount: number, megabytes: number): Promise<number> {
  say('making the image');
  const layers: PackedLayer[] = [];
  for (let number = 1; number <= layerCount; number += 1) {
    layers.push(await makeLayer(number, megabytes / layerCount));
  }
  const registry = new LocalRegistry({ directory, address: '127.0.0.1:5999' });
  await registry.start();
  try {
    await registry.push(NAME, '1', layers, { os: 'linux', architecture: 'amd64', config: {} });
  } finally {
    await registry.stop();
  }
  return layers.reduce((sum, { zipped }) => sum + zipped.length, 0);
}

async function pull({ contender }: Puller): Promise<Sample> {
  const pids = [...(await contender.daemons()).values()];
  const before = await Promise.all(pids.map((pid) => resident(pid, 'VmRSS')));
  // Resets the peak (proc(5)).
  await Promise.all(pids.map((pid) => writeFile(`/proc/${pid}/clear_refs`, '5')));
  const ranBefore = await processorMs(pids);
  const started = performance.now();
  const end = await contender.engine.call<{ readonly error?: string }>(
    'POST',
    `/images/create?fromImage=${encodeURIComponent(`${ADDRESS}/${NAME}`)}&tag=1`,
  );
  const milliseconds = performance.now() - started;
  if (end.error !== undefined) {
    throw new Error(`${contender.name}: ${end.error}`);
  }
  const ran = (await processorMs(pids)) - ranBefore;
  const peaks = await Promise.all(pids.map((pid) => resident(pid, 'VmHWM')));
  await contender.engine.call('DELETE', `/images/${IMAGE}`);
  const growthKib = peaks.reduce((sum, peak, index) => sum + peak - (before[index] ?? 0), 0);
  return { contender: contender.name, milliseconds, processorMs: ran, growthKib };
}

async function resident(pid: number, field: 'VmRSS' | 'VmHWM'): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, 'utf8');
  return Number(new RegExp(`^${field}:\\s+(\\d+) kB`, 'm').exec(status)?.[1] ?? 0);
}

function report(samples: readonly Sample[], contenders: readonly string[]): string {
  const rows = contenders.map((name) => {
    const own = samples.filter(({ contender }) => contender === name);
    const times = own.map(({ milliseconds }) => milliseconds);
    const growths = own.map(({ growthKib }) => growthKib);
    const processor = median(own.map((sample) => sample.processorMs));
    return [
      name,
      seconds(median(times)),
      seconds(worst(times)),
      seconds(processor),
      mebibytes(worst(growths)),
    ];
  });
  return table([['', 'median', 'worst', 'processor time', 'more memory'], ...rows]);
}

async function main(): Promise<void> {
  const { values } = readOptions({
    options: {
      layers: { type: 'string', default: '12' },
      megabytes: { type: 'string', default: '600' },
      rounds: { type: 'string', default: '3' },
      only: { type: 'string' },
      format: { type: 'string', default: 'table' },
    },
  });
  const version = await dockerdVersion();
  const chosen = pullers(values.only, version);
  const directory = await mkdtemp(join(tmpdir(), 'skein-bench-'));
  const registries = chosen.map(
    ({ namespace }) => new LocalRegistry({ directory, address: ADDRESS, namespace }),
  );
  const clear = async (): Promise<void> => {
    await Promise.all(registries.map((registry) => registry.stop()));
    for (const { contender } of chosen) {
      await contender.stop().catch((error: unknown) => say(`${contender.name}: ${String(error)}`));
    }
    await rm(directory, { recursive: true, force: true });
  };
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => void clear().finally(() => process.exit(1)));
  }
  try {
    const bytes = await fill(directory, Number(values.layers), Number(values.megabytes));
    for (const [index, puller] of chosen.entries()) {
      await puller.start();
      await registries[index]?.start();
    }
    const samples: Sample[] = [];
    for (let round = 1; round <= Number(values.rounds); round += 1) {
      for (const puller of chosen) {
        const sample = await pull(puller);
        say(`round ${round}: ${sample.contender} ${seconds(sample.milliseconds)}`);
        samples.push(sample);
      }
    }
    const names = chosen.map(({ contender }) => contender.name);
    process.stdout.write(
      values.format === 'json'
        ? `${JSON.stringify({ dockerd: version, bytes, samples })}\n`
        : `${values.layers} layers, ${values.megabytes} MB of files, ${(bytes / 1e6).toFixed(0)} MB on the wire; dockerd ${version ?? 'not installed'}\n\n${report(samples, names)}\n`,
    );
  } finally {
    await clear();
  }
}

main().then(
  () => process.exit(0),
  (error: unknown) => {
    say(`pull: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
    process.exit(1);
  },
);
