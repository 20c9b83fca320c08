// How long `docker build` with buildx takes on skein and on dockerd's BuildKit, in turn: cold, after an edit, and unchanged.
// Then how skein's cost grows with the instructions of a Dockerfile, and with the bytes of a context.
// As root: ./bench/run.sh build [--rounds 3] [--files 50000] [--only node,python,stages,large,growth] [--format json]
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildx } from './build/buildx.ts';
import { measureGrowth } from './build/growth.ts';
import { BASE, writeLargeProject, writeProjects } from './build/projects.ts';
import { type Contender, PROJECT, run, say } from './support/contender.ts';
import { Dockerd, dockerdVersion } from './support/dockerd.ts';
import { Lab, labOptions, SkeinHost } from './support/lab.ts';
import { median, seconds, table } from './support/numbers.ts';
import { readOptions } from './support/options.ts';

const BASE_ARCHIVE = '/var/cache/skein-test/build-bench.tar';
const CASES = ['cold', 'one file changed', 'unchanged'] as const;

/** What was built → contender → milliseconds of each round */
type Samples = Record<string, Record<string, readonly number[]>>;

async function measure(
  contenders: readonly Contender[],
  project: string,
  folder: string,
  rounds: number,
): Promise<Samples> {
  const samples: Samples = {};
  for (const [at, kind] of Array.from({ length: rounds }, () => CASES)
    .flat()
    .entries()) {
    const what = `${project}, ${kind}`;
    if (kind !== 'unchanged') {
      await writeFile(join(folder, 'src/version'), String(at));
    }
    for (const contender of contenders) {
      if (kind === 'cold') {
        await buildx(contender, folder, ['prune', '--all', '--force']);
      }
      // Nobody pays for what the other one left unwritten.
      await run('sync', []);
      const ms = await buildx(contender, folder, [
        'build',
        `--no-cache=${kind === 'cold'}`,
        '-t',
        'made',
        '.',
      ]);
      say(`${what}: ${contender.name} ${seconds(ms)}`);
      samples[what] = {
        ...samples[what],
        [contender.name]: [...(samples[what]?.[contender.name] ?? []), ms],
      };
    }
  }
  return samples;
}

function report(
  samples: Samples,
  growth: Readonly<Record<string, readonly number[]>>,
  version: string,
): string {
  const times = Object.entries(samples).map(([what, { skein = [], dockerd = [] }]) => {
    const [own, other] = [median(skein), median(dockerd)];
    return [what, seconds(own), seconds(other), (other / own).toFixed(1)];
  });
  const costs = Object.entries(growth).map(([what, [small = 0, large = 0]]) => [
    what,
    small.toFixed(0),
    large.toFixed(0),
    (large / small).toFixed(1),
  ]);
  return [
    ...(times.length > 0
      ? [table([['median', 'skein', `BuildKit of dockerd ${version}`, 'times faster'], ...times])]
      : []),
    ...(costs.length > 0 ? [table([['skein', 'for that', 'for ten times that', 'factor'], ...costs])] : []),
  ].join('\n\n');
}

const { values } = readOptions({
  options: {
    rounds: { type: 'string', default: '3' },
    files: { type: 'string', default: '50000' },
    only: { type: 'string', default: 'node,python,stages,large,growth' },
    format: { type: 'string' },
  },
});
const only = values.only.split(',');
say("making the base image of Debian's packages");
await run(`${PROJECT}/bench/build/base_image.sh`, [BASE_ARCHIVE]);
const skein = new SkeinHost(new Lab(labOptions()));
const contenders = [skein, ...(values.only === 'growth' ? [] : [new Dockerd(labOptions().name)])];
const directory = await mkdtemp(join(tmpdir(), 'skein-bench-'));
try {
  for (const contender of contenders) {
    await contender.start();
  }
  await Promise.all(
    contenders.map(({ engine }) =>
      run('docker', ['--host', `unix://${engine.socket}`, 'import', BASE_ARCHIVE, BASE]),
    ),
  );
  // First, because memory that a daemon has taken once would hide a later need.
  const growth = only.includes('growth') ? await measureGrowth(skein, join(directory, 'growth')) : {};
  const projects = [...(await writeProjects(directory))].filter(([name]) => only.includes(name));
  if (only.includes('large')) {
    projects.push([`${values.files} files`, await writeLargeProject(directory, Number(values.files))]);
  }
  const samples: Samples = {};
  for (const [project, folder] of projects) {
    Object.assign(samples, await measure(contenders, project, folder, Number(values.rounds)));
  }
  const text =
    values.format === 'json'
      ? JSON.stringify({ ...samples, growth })
      : report(samples, growth, (await dockerdVersion()) ?? '');
  process.stdout.write(`${text}\n`);
} finally {
  await Promise.allSettled(contenders.map((contender) => contender.stop()));
  await rm(directory, { recursive: true, force: true });
}
