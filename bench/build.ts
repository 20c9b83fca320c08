// How long `docker build` takes on skein and on dockerd's classic builder, in turn: without a cache, after an edit, and unchanged.
// As root: ./bench/run.sh build [--rounds 3] [--format json]
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BASE, writeProjects } from './build/projects.ts';
import { type Contender, PROJECT, run, say } from './support/contender.ts';
import { Dockerd, dockerdVersion } from './support/dockerd.ts';
import { Lab, labOptions, SkeinHost } from './support/lab.ts';
import { median, seconds, table } from './support/numbers.ts';
import { readOptions } from './support/options.ts';

const BASE_ARCHIVE = '/var/cache/skein-test/build-bench.tar';
const CASES = ['no cache', 'one file changed', 'unchanged'] as const;

/** What was built → contender → milliseconds of each round */
type Samples = Record<string, Record<string, readonly number[]>>;

async function docker({ engine }: Contender, args: readonly string[]): Promise<number> {
  const started = performance.now();
  await run('docker', ['--host', `unix://${engine.socket}`, ...args], {
    env: { ...process.env, DOCKER_BUILDKIT: '0' },
  });
  return performance.now() - started;
}

async function measure(
  contenders: readonly Contender[],
  directory: string,
  rounds: number,
): Promise<Samples> {
  const samples: Samples = {};
  for (const [project, folder] of await writeProjects(directory)) {
    for (const [at, kind] of Array.from({ length: rounds }, () => CASES)
      .flat()
      .entries()) {
      const what = `${project}, ${kind}`;
      if (kind === 'one file changed') {
        await writeFile(join(folder, 'src/version'), String(at));
      }
      for (const contender of contenders) {
        // Nobody pays for what the other one left unwritten.
        await run('sync', []);
        const ms = await docker(contender, [
          'build',
          `--no-cache=${kind === 'no cache'}`,
          '-t',
          'made',
          folder,
        ]);
        say(`${what}: ${contender.name} ${seconds(ms)}`);
        samples[what] = {
          ...samples[what],
          [contender.name]: [...(samples[what]?.[contender.name] ?? []), ms],
        };
      }
    }
  }
  return samples;
}

function report(samples: Samples, version: string): string {
  const rows = Object.entries(samples).map(([what, { skein = [], dockerd = [] }]) => {
    const [own, other] = [median(skein), median(dockerd)];
    return [what, seconds(own), seconds(other), (other / own).toFixed(1)];
  });
  return table([['median', 'skein', `dockerd ${version}`, 'times faster'], ...rows]);
}

const { values } = readOptions({
  options: { rounds: { type: 'string', default: '3' }, format: { type: 'string' } },
});
say("making the base image of Debian's packages");
await run(`${PROJECT}/bench/build/base_image.sh`, [BASE_ARCHIVE]);
const contenders = [new SkeinHost(new Lab(labOptions())), new Dockerd(labOptions().name)];
const directory = await mkdtemp(join(tmpdir(), 'skein-bench-'));
try {
  for (const contender of contenders) {
    await contender.start();
  }
  await Promise.all(contenders.map((contender) => docker(contender, ['import', BASE_ARCHIVE, BASE])));
  const samples = await measure(contenders, directory, Number(values.rounds));
  const text =
    values.format === 'json' ? JSON.stringify(samples) : report(samples, (await dockerdVersion()) ?? '');
  process.stdout.write(`${text}\n`);
} finally {
  await Promise.allSettled(contenders.map((contender) => contender.stop()));
  await rm(directory, { recursive: true, force: true });
}
