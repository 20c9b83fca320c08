// What it costs to reach a replica through a manager: the same docker commands at the worker that runs it, and at the
// manager, in turn. Build, then as root: node dist/bench/any_node.js [--rounds 25] [--megabytes 300]
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { IMAGE, importWebImage, run, say, webArchive } from './support/contender.ts';
import { Engine, until } from './support/engine.ts';
import { Lab, labOptions } from './support/lab.ts';
import { median, table } from './support/numbers.ts';
import { readOptions } from './support/options.ts';

const COPY_ROUNDS = 5;
const START_LIMIT_MS = 60_000;

/** Milliseconds to the command's first output, or to its end if it prints nothing. */
async function docker({ socket }: Engine, args: readonly string[]): Promise<number> {
  const started = performance.now();
  const child = spawn('docker', ['--host', `unix://${socket}`, ...args], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let firstAt: number | undefined;
  child.stdout.on('data', () => {
    firstAt ??= performance.now();
  });
  const [code] = await once(child, 'close');
  if (code !== 0) {
    throw new Error(`docker ${args.join(' ')} ended with ${code}`);
  }
  return (firstAt ?? performance.now()) - started;
}

/** @returns the name of the replica's container */
async function replicaOnWorker(lab: Lab, manager: Engine, worker: Engine, archive: Buffer): Promise<string> {
  await lab.raise(2);
  await lab.initSwarm(manager, 'h1');
  const { JoinTokens } = await manager.call<{ JoinTokens: { Worker: string } }>('GET', '/swarm');
  await docker(worker, ['swarm', 'join', '--token', JoinTokens.Worker, `${lab.address('h1')}:2377`]);
  await importWebImage(manager, archive);
  await manager.call('POST', '/services/create', {
    Name: 'box',
    TaskTemplate: { ContainerSpec: { Image: IMAGE }, Placement: { Constraints: ['node.role==worker'] } },
  });
  const running = async () => (await manager.tasks('box')).find(({ Status }) => Status.State === 'running');
  await until(START_LIMIT_MS, 'the replica runs', async () => (await running()) !== undefined);
  return `box.1.${(await running())?.ID}`;
}

const { values } = readOptions({
  options: { rounds: { type: 'string', default: '25' }, megabytes: { type: 'string', default: '300' } },
});
const lab = new Lab(labOptions());
const [manager, worker] = [new Engine(lab.socket('h1')), new Engine(lab.socket('h2'))];
const directory = await mkdtemp(join(tmpdir(), 'skein-bench-'));
const clear = async (): Promise<void> => {
  manager.close();
  worker.close();
  await lab.command('down');
  await rm(directory, { recursive: true, force: true });
};
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => void clear().finally(() => process.exit(1)));
}
try {
  const box = await replicaOnWorker(lab, manager, worker, await webArchive(directory));
  const file = join(directory, 'data');
  await run('dd', ['if=/dev/urandom', `of=${file}`, 'bs=1M', `count=${values.megabytes}`]);
  const rows = [['median, ms', 'at the worker', 'at the manager', 'more', 'speed']];
  for (const [name, rounds, args] of [
    ['exec, first byte', Number(values.rounds), ['exec', box, '/bin/busybox', 'echo']],
    [`cp ${values.megabytes} MB in`, COPY_ROUNDS, ['cp', file, `${box}:/data`]],
    [`cp ${values.megabytes} MB out`, COPY_ROUNDS, ['cp', `${box}:/data`, `${file}.back`]],
  ] as const) {
    say(name);
    const [near, far]: [number[], number[]] = [[], []];
    for (let round = 0; round < rounds; round += 1) {
      near.push(await docker(worker, args));
      far.push(await docker(manager, args));
    }
    const [nearMs, farMs] = [median(near), median(far)];
    rows.push([
      name,
      ...[nearMs, farMs, farMs - nearMs].map((ms) => ms.toFixed(0)),
      (nearMs / farMs).toFixed(2),
    ]);
  }
  process.stdout.write(`${table(rows)}\n`);
} finally {
  await clear();
}
