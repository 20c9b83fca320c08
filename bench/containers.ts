// How long people wait for the docker command: run, exec, cp and ps, on skein and on dockerd in turn. Build, then as root:
// node dist/bench/containers.js [--rounds 10] [--megabytes 256] [--containers 200] [--only skein|dockerd] [--format json]
import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type Contender, IMAGE, importWebImage, run, say, webArchive } from './support/contender.ts';
import { Dockerd, dockerdVersion } from './support/dockerd.ts';
import { Lab, labOptions, SkeinHost } from './support/lab.ts';
import { median, table } from './support/numbers.ts';
import { readOptions } from './support/options.ts';

const execute = promisify(execFile);
/** Made at once, so that making some hundred does not take minutes. */
const MAKERS = 8;

interface Measure {
  readonly name: string;
  readonly args: readonly string[];
}

/** contender → measure → milliseconds of each round */
type Samples = ReadonlyMap<string, ReadonlyMap<string, number[]>>;

async function docker(contender: Contender, args: readonly string[]): Promise<number> {
  const started = performance.now();
  await execute('docker', ['--host', `unix://${contender.engine.socket}`, ...args], { maxBuffer: 1 << 26 });
  return performance.now() - started;
}

function measures(file: string, megabytes: number, containers: number): readonly Measure[] {
  return [
    { name: 'run --rm', args: ['run', '--rm', IMAGE, '/bin/busybox', 'true'] },
    { name: 'exec', args: ['exec', 'box', '/bin/busybox', 'true'] },
    { name: `ps of ${containers}`, args: ['ps', '-a'] },
    // Last, because the disk is busy for a while afterwards.
    { name: `cp ${megabytes} MB in`, args: ['cp', file, 'box:/data'] },
    { name: `cp ${megabytes} MB out`, args: ['cp', 'box:/data', `${file}.back`] },
  ];
}

/** Milliseconds in which the disk takes the same bytes, with nothing between. */
async function diskMs(file: string): Promise<number> {
  const started = performance.now();
  await run('dd', [`if=${file}`, `of=${file}.back`, 'bs=1M', 'conv=fsync']);
  return performance.now() - started;
}

async function prepare(contender: Contender, archive: Buffer, containers: number): Promise<void> {
  await importWebImage(contender.engine, archive);
  await docker(contender, ['run', '-d', '--name', 'box', IMAGE]);
  const numbers = Array.from({ length: containers }, (_, at) => at).values();
  const make = async (): Promise<void> => {
    for (const number of numbers) {
      await docker(contender, ['create', '--name', `idle${number}`, IMAGE]);
    }
  };
  await Promise.all(Array.from({ length: MAKERS }, make));
}

/** @param names skein, and its peer if there is one */
function report(samples: Samples, names: readonly string[]): string {
  const columns = names.map((name) => samples.get(name));
  const rows = [...(columns[0]?.keys() ?? [])].map((measure) => {
    const medians = columns.map((own) => median(own?.get(measure) ?? []));
    const [own = 0, peer] = medians;
    const ratio = peer === undefined ? [] : [(peer / own).toFixed(1)];
    return [measure, ...medians.map((ms) => ms.toFixed(0)), ...ratio];
  });
  return table([['median, ms', ...names, ...(names.length > 1 ? ['ratio'] : [])], ...rows]);
}

async function main(): Promise<void> {
  const { values } = readOptions({
    options: {
      rounds: { type: 'string', default: '10' },
      megabytes: { type: 'string', default: '256' },
      containers: { type: 'string', default: '200' },
      only: { type: 'string' },
      format: { type: 'string', default: 'table' },
    },
  });
  const [megabytes, containers] = [Number(values.megabytes), Number(values.containers)];
  const version = await dockerdVersion();
  const lab = new Lab(labOptions());
  const skein = new SkeinHost(lab);
  const dockerd = new Dockerd(lab.options.name);
  const chosen = [skein, ...(version === undefined ? [] : [dockerd])].filter(
    ({ name }) => values.only === undefined || values.only === name,
  );
  const directory = await mkdtemp(join(tmpdir(), 'skein-bench-'));
  const clear = async (): Promise<void> => {
    for (const contender of chosen) {
      await contender.stop().catch((error: unknown) => say(`${contender.name}: ${String(error)}`));
    }
    await rm(directory, { recursive: true, force: true });
  };
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => void clear().finally(() => process.exit(1)));
  }
  try {
    const archive = await webArchive(directory);
    const file = join(directory, 'data');
    await run('dd', ['if=/dev/urandom', `of=${file}`, 'bs=1M', `count=${megabytes}`]);
    for (const contender of chosen) {
      await (contender === dockerd ? dockerd.boot() : contender.start());
      await prepare(contender, archive, containers);
    }
    const samples = new Map(chosen.map(({ name }) => [name, new Map<string, number[]>()]));
    for (const { name, args } of measures(file, megabytes, containers)) {
      say(name);
      for (let round = 1; round <= Number(values.rounds); round += 1) {
        for (const contender of chosen) {
          const own = samples.get(contender.name);
          own?.set(name, [...(own.get(name) ?? []), await docker(contender, args)]);
        }
      }
    }
    const disk = median([await diskMs(file), await diskMs(file), await diskMs(file)]);
    const plain = Object.fromEntries([...samples].map(([name, own]) => [name, Object.fromEntries(own)]));
    process.stdout.write(
      values.format === 'json'
        ? `${JSON.stringify({ dockerd: version, samples: plain, diskMs: disk })}\n`
        : `dockerd ${version ?? 'is not installed'}; a ratio is its time over skein's\n\n${report(
            samples,
            chosen.map(({ name }) => name),
          )}\n\nThe disk takes the ${megabytes} MB in ${disk.toFixed(0)} ms (dd with fsync).\n`,
    );
  } finally {
    await clear();
  }
}

main().then(
  () => process.exit(0),
  (error: unknown) => {
    say(`containers: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
    process.exit(1);
  },
);
