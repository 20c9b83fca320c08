// What the guard of data adds to the start of a stateful task. Two services differ only in `skein.wait-for-data`, and a
// cache has no marks. They start in turns, first on a new volume and then on the same one again.
// Build, then as root: node dist/bench/guard.js [--rounds 40]
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { IMAGE, importWebImage, say, webArchive } from './support/contender.ts';
import { type TaskJson, until } from './support/engine.ts';
import { Lab, labOptions, SkeinHost } from './support/lab.ts';
import { median, table } from './support/numbers.ts';
import { readOptions } from './support/options.ts';

const LIMIT_MS = 60_000;
/** These rounds do not count, because the daemons still load and compile their code. */
const WARM_UP_ROUNDS = 5;
/** The work that follows a start or a stop must not delay the next start. */
const REST_MS = 300;
/** The most that the guard may add. */
const MAX_RATIO = 1.05;

interface StampedTask extends TaskJson {
  readonly CreatedAt: string;
  readonly Status: TaskJson['Status'] & { readonly Timestamp: string };
}

/** Milliseconds from a task's creation until its node saw it run. */
interface Starts {
  readonly first: number;
  readonly again: number;
}

const { values } = readOptions({ options: { rounds: { type: 'string', default: '40' } } });
const rounds = Number(values.rounds);
if (!Number.isInteger(rounds) || rounds < 1) {
  say('bench: --rounds takes a whole number above 0');
  process.exit(2);
}
const host = new SkeinHost(new Lab(labOptions()));
const { engine } = host;

function specOf(name: string, isGuarded: boolean) {
  return {
    Name: name,
    Labels: { 'skein.wait-for-data': String(isGuarded) },
    TaskTemplate: {
      ContainerSpec: {
        Image: IMAGE,
        Init: true,
        Mounts: [{ Type: 'volume', Source: name, Target: '/data' }],
      },
    },
  };
}

async function scale(name: string, replicas: number): Promise<void> {
  const { Version, Spec } = await engine.service(name);
  await engine.call('POST', `/services/${name}/update?version=${Version.Index}`, {
    ...Spec,
    Mode: { Replicated: { Replicas: replicas } },
  });
}

/** Waits for the task, gives it data, and stops it. The daemons' own times count, so the pace of the polls does not. */
async function timeStart(name: string): Promise<number> {
  let startMs = Number.NaN;
  await until(LIMIT_MS, `${name} runs`, async () => {
    const tasks = (await engine.tasks(name)) as readonly StampedTask[];
    const task = tasks.find(({ Status }) => Status.State === 'running');
    startMs = task ? Date.parse(task.Status.Timestamp) - Date.parse(task.CreatedAt) : Number.NaN;
    return task !== undefined;
  });
  const { Mountpoint } = (await engine.call('GET', `/volumes/${name}`)) as { readonly Mountpoint: string };
  await writeFile(join(Mountpoint, 'rows'), 'a row\n');
  await scale(name, 0);
  await until(LIMIT_MS, `${name} stops`, async () =>
    (await engine.tasks(name)).every(({ Status }) => Status.State !== 'running'),
  );
  await sleep(REST_MS);
  return startMs;
}

async function measure(name: string, isGuarded: boolean): Promise<Starts> {
  await engine.call('POST', '/services/create', specOf(name, isGuarded));
  const first = await timeStart(name);
  await scale(name, 1);
  const again = await timeStart(name);
  await engine.call('DELETE', `/services/${name}`);
  await sleep(REST_MS);
  return { first, again };
}

const directory = await mkdtemp(join(tmpdir(), 'skein-bench-'));
try {
  await host.start();
  await importWebImage(engine, await webArchive(directory));
  const guarded: Starts[] = [];
  const unguarded: Starts[] = [];
  say(`${rounds} rounds, after ${WARM_UP_ROUNDS} to warm up`);
  for (let round = 0; round < WARM_UP_ROUNDS + rounds; round += 1) {
    for (const isGuarded of round % 2 === 0 ? [true, false] : [false, true]) {
      const starts = await measure(`${isGuarded ? 'data' : 'cache'}-${round}`, isGuarded);
      if (round >= WARM_UP_ROUNDS) {
        (isGuarded ? guarded : unguarded).push(starts);
      }
    }
  }
  const row = (title: string, kind: keyof Starts) => {
    const withGuard = median(guarded.map((starts) => starts[kind]));
    const without = median(unguarded.map((starts) => starts[kind]));
    const ratio = withGuard / without;
    return [title, `${withGuard} ms`, `${without} ms`, ratio.toFixed(3), ratio <= MAX_RATIO ? 'yes' : 'no'];
  };
  const head = ['median start', 'with the guard', 'without', 'ratio', `at most ${MAX_RATIO}`];
  process.stdout.write(`${table([head, row('on a new volume', 'first'), row('on its data', 'again')])}\n`);
} finally {
  await host.stop();
  await rm(directory, { recursive: true, force: true });
}
