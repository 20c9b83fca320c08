// Seconds from one changed line of source until three replicas serve it: on three hosts of skein, and on one of dockerd.
// Build, then as root: node dist/bench/stack_change.js [--rounds N] [--format json]
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { errorMessage } from '../shared/errors.ts';
import { IMAGE, importWebImage, PROJECT, run, say, webArchive } from './support/contender.ts';
import { Dockerd, dockerdVersion } from './support/dockerd.ts';
import type { Engine } from './support/engine.ts';
import { labOptions } from './support/lab.ts';
import { median, seconds, table } from './support/numbers.ts';
import { readOptions } from './support/options.ts';
import { HOSTS, ThreeManagers } from './support/three_managers.ts';

const LIMIT_MS = 300_000;
/** `deploy/prepare.sh --test` installs these. */
const DOCKER = '/var/cache/skein-test/docker-29/bin/docker';
/** Debian 13's. Compose 5 builds only with a buildx that names its version, which conda-forge's does not. */
const COMPOSE = '/var/cache/skein-test/trixie/cli-plugins/docker-compose';
/** Compose replaces all replicas together, and does not watch them afterwards. */
const AT_ONCE = { services: { web: { deploy: { update_config: { parallelism: 0, monitor: '1ms' } } } } };
const PAGE = ['wget', '-qO-', 'http://127.0.0.1/line.txt'];

interface Way {
  readonly title: string;
  readonly program: string;
  readonly args: readonly string[];
  /** The command goes to the first. */
  readonly engines: readonly [Engine, ...Engine[]];
}

async function writeProject(folder: string): Promise<void> {
  const web = {
    build: '.',
    stop_signal: 'SIGKILL',
    healthcheck: { test: ['CMD', ...PAGE], interval: '1s' },
    deploy: { replicas: HOSTS.length },
  };
  await mkdir(`${folder}/site`);
  await writeFile(`${folder}/site/compose.yaml`, JSON.stringify({ services: { web } }));
  await writeFile(`${folder}/site/Dockerfile`, `FROM ${IMAGE}\nCOPY line.txt /www/\n`);
  await writeFile(`${folder}/site/at_once.yaml`, JSON.stringify(AT_ONCE));
}

function call(folder: string, engine: Engine, program: string, args: readonly string[]): Promise<string> {
  const env = {
    PATH: process.env['PATH'],
    HOME: folder,
    DOCKER_HOST: `unix://${engine.socket}`,
  };
  return run(program, args, { cwd: `${folder}/site`, env, timeout: LIMIT_MS });
}

async function changeMs(folder: string, way: Way, line: string): Promise<number> {
  await writeFile(`${folder}/site/line.txt`, line);
  const started = performance.now();
  await call(folder, way.engines[0], way.program, way.args);
  const milliseconds = performance.now() - started;
  for (const engine of way.engines) {
    const containers = await engine.call<readonly { readonly Id: string }[]>('GET', '/containers/json');
    const pages = await Promise.all(
      containers.map(({ Id }) => call(folder, engine, DOCKER, ['exec', Id, ...PAGE])),
    );
    if (pages.filter((page) => page === line).length !== HOSTS.length / way.engines.length) {
      throw new Error(`${way.title} ended before each replica served the line`);
    }
  }
  say(`${way.title}: ${seconds(milliseconds)}`);
  return milliseconds;
}

async function measure(folder: string, ways: readonly Way[], rounds: number) {
  const results = [];
  for (const way of ways) {
    await changeMs(folder, way, `the first deploy does not count: ${way.title}`);
    const samples = [];
    for (let round = 1; round <= rounds; round += 1) {
      samples.push(await changeMs(folder, way, `change ${round} by ${way.title}`));
    }
    results.push({ command: way.title, milliseconds: median(samples), samples });
  }
  return results;
}

async function main(): Promise<void> {
  const { values } = readOptions({
    options: {
      rounds: { type: 'string', default: '3' },
      format: { type: 'string', default: 'table' },
    },
  });
  const cluster = new ThreeManagers();
  const dockerd = new Dockerd(labOptions().name);
  const version = await dockerdVersion();
  const folder = await mkdtemp(`${tmpdir()}/skein-bench-`);
  const hosts = [cluster.engine('h1'), cluster.engine('h2'), cluster.engine('h3')] as const;
  const ways: readonly Way[] = [
    {
      title: 'skein stack deploy',
      program: `${PROJECT}/bin/skein`,
      args: ['stack', 'deploy', 'site'],
      engines: hosts,
    },
    {
      title: 'skein stack deploy, all at once',
      program: `${PROJECT}/bin/skein`,
      args: ['stack', 'deploy', '-c', 'compose.yaml', '-c', 'at_once.yaml', 'site'],
      engines: hosts,
    },
    {
      title: 'docker compose up --build --wait',
      program: COMPOSE,
      args: ['up', '--build', '--wait'],
      engines: [dockerd.engine],
    },
  ];
  try {
    await writeProject(folder);
    await dockerd.boot();
    await importWebImage(dockerd.engine, await webArchive(folder));
    const changes = await cluster.run(() => measure(folder, ways, Number(values.rounds)));
    const rows = changes.map(({ command, milliseconds }) => [command, seconds(milliseconds)]);
    const text = table([[`one changed line, dockerd ${version}`, 'served after'], ...rows]);
    process.stdout.write(
      `${values.format === 'json' ? JSON.stringify({ dockerd: version, changes }) : text}\n`,
    );
  } finally {
    await dockerd.stop();
    await rm(folder, { recursive: true, force: true });
  }
}

main().then(
  () => process.exit(0),
  (error: unknown) => {
    say(`stack_change: ${errorMessage(error)}`);
    process.exit(1);
  },
);
