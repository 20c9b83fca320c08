// Seconds from a compose file of 12 services to all of them healthy on one node, beside dockerd. Also what a plan costs as
// the file grows. Build, then as root:
// node dist/bench/stack.js [--rounds N] [--only skein,compose,swarm,plan] [--format json]
import { existsSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { errorMessage } from '../shared/errors.ts';
import { type Contender, IMAGE, importWebImage, PROJECT, run, say, webArchive } from './support/contender.ts';
import { Dockerd, dockerdVersion } from './support/dockerd.ts';
import { until } from './support/engine.ts';
import { Lab, labOptions, SkeinHost } from './support/lab.ts';
import { mebibytes, median, seconds, table } from './support/numbers.ts';
import { readOptions } from './support/options.ts';

const SERVICES = 12;
const PLAN_SIZES = [120, 1_200];
const LIMIT_MS = 300_000;
const SKEIN = `${PROJECT}/bin/skein`;
/** `deploy/prepare.sh --test` installs both. */
const DOCKER = '/var/cache/skein-test/docker-29/bin/docker';
const COMPOSE = '/var/cache/skein-test/compose-5/bin/docker-compose';
const PRINT_PEAK = 'data:text/javascript,process.on("exit",()=>console.log(process.resourceUsage().maxRSS))';

const WAYS = {
  skein: { title: 'skein stack deploy', program: SKEIN, up: 'stack deploy NAME', down: 'stack rm NAME' },
  compose: {
    title: 'docker compose up --wait',
    program: COMPOSE,
    up: '-p NAME up --wait',
    down: '-p NAME down',
  },
  swarm: {
    title: 'docker stack deploy --detach=false',
    program: DOCKER,
    up: 'stack deploy --detach=false --resolve-image never -c compose.yaml NAME',
    down: 'stack rm NAME',
  },
};

/** Of three services, one has a volume, and two depend on it. `docker stack` takes only this form of `depends_on`. */
function writeComposeFile(folder: string, count: number): Promise<void> {
  const numbers = Array.from({ length: count }, (_, number) => number);
  const service = (number: number) => ({
    image: IMAGE,
    stop_signal: 'SIGKILL',
    environment: { NUMBER: String(number) },
    healthcheck: { test: ['CMD', 'wget', '-qO', '/dev/null', 'http://127.0.0.1/'], interval: '1s' },
    ...(number % 3 === 0 ? { volumes: [`v${number}:/data`] } : { depends_on: [`s${number - (number % 3)}`] }),
  });
  const file = {
    services: Object.fromEntries(numbers.map((number) => [`s${number}`, service(number)])),
    volumes: Object.fromEntries(
      numbers.filter((number) => number % 3 === 0).map((number) => [`v${number}`, {}]),
    ),
  };
  return writeFile(`${folder}/compose.yaml`, JSON.stringify(file, undefined, 1));
}

function inFolder(folder: string, { engine }: Contender) {
  const env = { PATH: process.env['PATH'], HOME: folder, DOCKER_HOST: `unix://${engine.socket}` };
  return { cwd: folder, env, timeout: LIMIT_MS };
}

async function deployMs(
  folder: string,
  contender: Contender,
  way: typeof WAYS.skein,
  name: string,
): Promise<number> {
  const call = (line: string) =>
    run(way.program, line.replace('NAME', name).split(' '), inFolder(folder, contender));
  const started = performance.now();
  await call(way.up);
  const milliseconds = performance.now() - started;
  const containers = await contender.engine.call<readonly { readonly Status: string }[]>(
    'GET',
    '/containers/json',
  );
  if (containers.filter(({ Status }) => Status.includes('(healthy)')).length !== SERVICES) {
    throw new Error(`${way.title} ended before all were healthy`);
  }
  say(`${way.title}: ${seconds(milliseconds)}`);
  await call(way.down);
  await until(LIMIT_MS, 'the end of all containers', async () => (await contender.monitors()).length === 0);
  return milliseconds;
}

async function planCosts(folder: string, skein: Contender) {
  const costs = [];
  for (const services of PLAN_SIZES) {
    await writeComposeFile(folder, services);
    const started = performance.now();
    const output = await run(
      process.execPath,
      ['--import', PRINT_PEAK, SKEIN, 'stack', 'deploy', '--dry-run', 'plan'],
      inFolder(folder, skein),
    );
    costs.push({
      services,
      milliseconds: performance.now() - started,
      peakKib: Number(output.trim().split('\n').at(-1)),
    });
  }
  return costs;
}

async function main(): Promise<void> {
  const { values } = readOptions({
    options: {
      rounds: { type: 'string', default: '3' },
      only: { type: 'string', default: 'skein,compose,swarm,plan' },
      format: { type: 'string', default: 'table' },
    },
  });
  const only = values.only.split(',');
  const lab = new Lab(labOptions());
  const [skein, dockerd, version] = [
    new SkeinHost(lab),
    new Dockerd(lab.options.name),
    await dockerdVersion(),
  ];
  const ways = Object.entries(WAYS).filter(
    ([name, { program }]) => only.includes(name) && existsSync(program) && (version || name === 'skein'),
  );
  const contenders = ways.some(([name]) => name !== 'skein') ? [skein, dockerd] : [skein];
  const folder = await mkdtemp(`${tmpdir()}/skein-bench-`);
  const clear = async (): Promise<void> => {
    for (const contender of contenders) {
      await contender.stop().catch((error: unknown) => say(`${contender.name}: ${String(error)}`));
    }
    await rm(folder, { recursive: true, force: true });
  };
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => void clear().finally(() => process.exit(1)));
  }
  try {
    for (const contender of contenders) {
      await contender.start();
      await importWebImage(contender.engine, await webArchive(folder));
    }
    const plans = only.includes('plan') ? await planCosts(folder, skein) : [];
    await writeComposeFile(folder, SERVICES);
    const deploys = [];
    for (const [name, way] of ways) {
      const samples = [];
      for (let round = 1; round <= Number(values.rounds); round += 1) {
        samples.push(await deployMs(folder, name === 'skein' ? skein : dockerd, way, `${name}${round}`));
      }
      deploys.push({ command: way.title, milliseconds: median(samples), samples });
    }
    const tables = [
      table([
        [`${SERVICES} services, dockerd ${version ?? 'not installed'}`, 'healthy after'],
        ...deploys.map((one) => [one.command, seconds(one.milliseconds)]),
      ]),
      table([
        ['services', 'plan', "the command's memory"],
        ...plans.map((one) => [String(one.services), seconds(one.milliseconds), mebibytes(one.peakKib)]),
      ]),
    ];
    process.stdout.write(
      `${values.format === 'json' ? JSON.stringify({ dockerd: version, deploys, plans }) : tables.join('\n\n')}\n`,
    );
  } finally {
    await clear();
  }
}

main().then(
  () => process.exit(0),
  (error: unknown) => {
    say(`stack: ${errorMessage(error)}`);
    process.exit(1);
  },
);
