// The memory of a manager and of its skeind during thousands of deploys. Each stack has a network and two domains of its own.
// It is deployed, changed four times, and removed. Build, then as root:
// node dist/bench/deploys.js [--deploys N] [--points N] [--tasks-every N] [--rest-seconds N] [--format json]
import { existsSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { DOMAIN_LABEL } from '../shared/api/domain_label.ts';
import type { OperationJson } from '../shared/api/operations.ts';
import type { SubmittedJson } from '../shared/api/stacks.ts';
import { eachOf } from '../shared/async/each_of.ts';
import { errorMessage } from '../shared/errors.ts';
import { STACK_LABEL } from '../shared/model/dependency.ts';
import { IMAGE, say } from './support/contender.ts';
import { type Engine, type ServiceJson, until } from './support/engine.ts';
import type { SkeinHost } from './support/lab.ts';
import { mebibytes, table } from './support/numbers.ts';
import { readOptions } from './support/options.ts';
import { memoryOf } from './support/processes.ts';
import { withWebHost } from './support/web_host.ts';

const RELEASES_PER_STACK = 5;
/** Deploys wait much, so several stacks are deployed at a time. */
const STACKS_AT_ONCE = 10;
const LIMIT_MS = 120_000;

interface Memory {
  readonly residentKib: number;
  /** After a full collection. */
  readonly heapKib: number;
}

interface Point {
  /** So many deploys are done, or the daemons have rested after the last one. */
  readonly deploys: number | 'rested';
  readonly daemons: Readonly<Record<string, Memory>>;
}

interface Stack {
  readonly name: string;
  readonly replicas: number;
}

function serviceSpec({ name, replicas }: Stack, release: number) {
  return {
    Name: `${name}_web`,
    Labels: { [STACK_LABEL]: name, [DOMAIN_LABEL]: `${name}.localhost:80,www.${name}.localhost:80` },
    TaskTemplate: {
      ContainerSpec: { Image: IMAGE, Env: [`RELEASE=${name}.${release}`], StopSignal: 'SIGKILL' },
      Networks: [{ Target: `${name}_default` }],
    },
    Mode: { Replicated: { Replicas: replicas } },
    UpdateConfig: { Monitor: 1e6 },
  };
}

/** Submits a rollout as `skein stack deploy` does, and waits for its end. */
async function deploy(engine: Engine, stack: Stack, release: number): Promise<void> {
  const Spec = serviceSpec(stack, release);
  const networks = [
    { Name: `${stack.name}_default`, Driver: 'overlay', Labels: { [STACK_LABEL]: stack.name } },
  ];
  const stored: ServiceJson | undefined = release === 1 ? undefined : await engine.service(Spec.Name);
  const specs = gzipSync(JSON.stringify({ services: [Spec], networks }));
  const { OperationID } = await engine.call<SubmittedJson>('POST', `/skein/stacks/${stack.name}/rollouts`, {
    Networks: stored === undefined ? networks : [],
    Services: [{ Action: stored === undefined ? 'create' : 'update', ID: stored?.ID, Spec }],
    Watched: [{ Name: Spec.Name, Changed: true }],
    Release: { After: release - 1, Cause: 'deploy', Specs: specs.toString('base64') },
  });
  await until(LIMIT_MS, `release ${release} of ${stack.name}`, async () => {
    const operation = await engine.call<OperationJson>('GET', `/skein/operations/${OperationID}`);
    if (operation.Error) {
      throw new Error(`${stack.name}: ${operation.Error}`);
    }
    return operation.State === 'done';
  });
}

async function deployAndRemove(engine: Engine, stack: Stack): Promise<void> {
  for (let release = 1; release <= RELEASES_PER_STACK; release += 1) {
    await deploy(engine, stack, release);
  }
  await engine.call('DELETE', `/services/${stack.name}_web`);
  // The network is in use until the last task has ended.
  await until(LIMIT_MS, `the end of ${stack.name}'s network`, () =>
    engine.call('DELETE', `/networks/${stack.name}_default`).then(
      () => true,
      () => false,
    ),
  );
  await engine.call('DELETE', `/skein/stacks/${stack.name}`);
}

async function memoryOfDaemons(host: SkeinHost, heaps: string): Promise<Point['daemons']> {
  const daemons: Record<string, Memory> = {};
  for (const [name, pid] of await host.daemons()) {
    const { rssKib } = await memoryOf(pid);
    const file = join(heaps, String(pid));
    process.kill(pid, 'SIGUSR2');
    await until(LIMIT_MS, `the heap of ${name}`, async () => existsSync(file));
    daemons[name] = { residentKib: rssKib, heapKib: Number(await readFile(file, 'utf8')) / 1024 };
    await rm(file);
  }
  return daemons;
}

/** Each daemon that starts from now on writes the size of its heap into the folder, when it gets a signal. */
function probeHeaps(folder: string): void {
  const probe = join(import.meta.dirname, 'support', 'heap_probe.js');
  process.env['NODE_OPTIONS'] = `${process.env['NODE_OPTIONS'] ?? ''} --import ${JSON.stringify(probe)}`;
  process.env['SKEIN_BENCH_HEAPS'] = folder;
}

function rowOf({ deploys, daemons }: Point): string[] {
  const figures = ['manager', 'skeind'].flatMap((name) => [
    daemons[name]?.residentKib,
    daemons[name]?.heapKib,
  ]);
  return [String(deploys), ...figures.map((kib) => (kib === undefined ? '-' : mebibytes(kib)))];
}

async function main(): Promise<void> {
  const { values } = readOptions({
    options: {
      deploys: { type: 'string', default: '3000' },
      points: { type: 'string', default: '6' },
      // The other stacks have no replica, because a container costs more than the rest of a deploy.
      'tasks-every': { type: 'string', default: '10' },
      'rest-seconds': { type: 'string', default: '60' },
      format: { type: 'string', default: 'table' },
    },
  });
  const stacksPerPoint = Math.ceil(Number(values.deploys) / RELEASES_PER_STACK / Number(values.points));
  await withWebHost(async (host, folder) => {
    const points: Point[] = [{ deploys: 0, daemons: await memoryOfDaemons(host, folder) }];
    for (let done = 0; points.length <= Number(values.points); done += stacksPerPoint) {
      const stacks = Array.from({ length: stacksPerPoint }, (_, at) => ({
        name: `stack${done + at}`,
        replicas: (done + at) % Number(values['tasks-every']) === 0 ? 1 : 0,
      }));
      await eachOf(stacks, STACKS_AT_ONCE, new AbortController().signal, (stack) =>
        deployAndRemove(host.engine, stack),
      );
      const deploys = (done + stacksPerPoint) * RELEASES_PER_STACK;
      const point = { deploys, daemons: await memoryOfDaemons(host, folder) };
      points.push(point);
      say(rowOf(point).join('  '));
    }
    await sleep(Number(values['rest-seconds']) * 1_000);
    points.push({ deploys: 'rested', daemons: await memoryOfDaemons(host, folder) });
    const head = ['deploys', 'manager, resident', 'its heap', 'skeind, resident', 'its heap'];
    const text = values.format === 'json' ? JSON.stringify(points) : table([head, ...points.map(rowOf)]);
    process.stdout.write(`${text}\n`);
  }, probeHeaps);
}

main().then(
  () => process.exit(0),
  (error: unknown) => {
    say(`deploys: ${errorMessage(error)}`);
    process.exit(1);
  },
);
