// What many nodes and large services cost the leader. The manager is real, the workers are played and run no containers.
// Build, then as root: node dist/bench/scale.js [--nodes 500] [--replicas 10000,20000]
// SKEIN_LAB_PROGRAM names the skeind of another build.
import { readFile } from 'node:fs/promises';
import { parseArgs } from 'node:util';
import { Semaphore } from '../shared/async/semaphore.ts';
import { systemClock as clock } from '../shared/clock.ts';
import { enroll } from '../shared/enrolment/enroll.ts';
import { errorMessage } from '../shared/errors.ts';
import { FIGURES_PERIOD_MS } from '../shared/model/figures.ts';
import { caMethods } from '../shared/wire/methods/ca.ts';
import { IMAGE, run, say } from './contender.ts';
import { filters, until } from './engine.ts';
import { Lab, labOptions, SkeinHost } from './lab.ts';
import { table } from './numbers.ts';
import { memoryOf } from './processes.ts';
import { PlayedNode } from './scale/played_node.ts';

const STEP_LIMIT_MS = 180_000;
const JOINS_AT_ONCE = 8;
/** One process plays all nodes, and cannot do more handshakes at once in time. */
const CONNECTS_AT_ONCE = 64;
const FIGURE_ROUNDS = 3;
const LOOK_MS = 500;
const TICKS_PER_SECOND = 100;

const { values } = parseArgs({
  options: {
    nodes: { type: 'string', default: '500' },
    replicas: { type: 'string', default: '10000,20000' },
  },
});
const lab = new Lab(labOptions());
const host = new SkeinHost(lab);
const ending = new AbortController();
const rows = [['', 'seconds', 'leader: processor s', 'MiB', 'sessions lost']];

async function join(count: number): Promise<readonly PlayedNode[]> {
  say(`${count} nodes get their certificates`);
  const { JoinTokens } = await host.engine.call<{ JoinTokens: { Worker: string } }>('GET', '/swarm');
  const address = `${lab.address('h1')}:2377`;
  const request = {
    addresses: [address],
    token: JoinTokens.Worker,
    availability: 'active',
    signal: ending.signal,
  } as const;
  const turns = new Semaphore(JOINS_AT_ONCE);
  return await Promise.all(
    Array.from({ length: count }, (_, number) =>
      turns.run(async () => new PlayedNode(number, await enroll({ clock, caMethods }, request), address)),
    ),
  );
}

async function connect(nodes: readonly PlayedNode[]): Promise<void> {
  const turns = new Semaphore(CONNECTS_AT_ONCE);
  await Promise.all(
    nodes.map((node) =>
      turns.run(() => {
        void node.play(ending.signal);
        return until(STEP_LIMIT_MS, 'a node is ready', async () => node.isReady, 20);
      }),
    ),
  );
}

async function runService(name: string, replicas: number): Promise<void> {
  const { ID } = await host.engine.call<{ ID: string }>('POST', '/services/create', {
    Name: name,
    TaskTemplate: { ContainerSpec: { Image: IMAGE }, Placement: { Constraints: ['node.role==worker'] } },
    Mode: { Replicated: { Replicas: replicas } },
  });
  const path = `/services?status=true&filters=${filters({ id: [ID] })}`;
  const allRun = async (): Promise<boolean> => {
    const [listed] = await host.engine.call<{ ServiceStatus: { RunningTasks: number } }[]>('GET', path);
    return listed?.ServiceStatus.RunningTasks === replicas;
  };
  await until(STEP_LIMIT_MS, `${replicas} replicas run`, allRun, LOOK_MS);
}

async function processorSeconds(pid: number): Promise<number> {
  const stat = await readFile(`/proc/${pid}/stat`, 'utf8');
  const [user, system] = stat
    .slice(stat.lastIndexOf(')') + 2)
    .split(' ')
    .slice(11);
  return (Number(user) + Number(system)) / TICKS_PER_SECOND;
}

async function readFigures(nodes: readonly PlayedNode[]): Promise<void> {
  for (const node of nodes) {
    void node.reportFigures(ending.signal);
  }
  for (let round = 0; round < FIGURE_ROUNDS; round += 1) {
    await clock.sleep(FIGURES_PERIOD_MS);
    const { Nodes, Tasks } = await host.engine.call<{ Nodes: unknown[]; Tasks: unknown[] }>(
      'GET',
      '/skein/figures',
    );
    say(`figures of ${Nodes.length} nodes and ${Tasks.length} tasks`);
  }
}

async function measure(
  what: string,
  nodes: readonly PlayedNode[],
  step: () => Promise<unknown>,
): Promise<void> {
  say(what);
  const leader = (await host.daemons()).get('manager') ?? 0;
  const [spent, started] = [await processorSeconds(leader), performance.now()];
  await step();
  rows.push([
    what,
    ((performance.now() - started) / 1_000).toFixed(1),
    ((await processorSeconds(leader)) - spent).toFixed(1),
    ((await memoryOf(leader)).rssKib / 1024).toFixed(0),
    String(nodes.reduce((sum, node) => sum + node.lostSessions, 0)),
  ]);
}

for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => void host.stop().finally(() => process.exit(1)));
}
try {
  await host.start();
  const nodes = await join(Number(values.nodes));
  await measure(`${nodes.length} nodes are ready`, nodes, () => connect(nodes));
  for (const [number, replicas] of values.replicas.split(',').entries()) {
    await measure(`a service of ${replicas} runs`, nodes, () => runService(`s${number}`, Number(replicas)));
  }
  await measure(`figures are read ${FIGURE_ROUNDS} times`, nodes, () => readFigures(nodes));
  // In a process of its own, so that the played nodes go on.
  const curl = [
    '-fsS',
    '-m',
    '120',
    '-o',
    '/dev/null',
    '--unix-socket',
    host.engine.socket,
    'http://host/tasks',
  ];
  await measure('all tasks are listed', nodes, () => run('curl', curl));
} catch (error) {
  say(`scale: ${errorMessage(error)}`);
  process.exitCode = 1;
} finally {
  process.stdout.write(`${table(rows)}\n`);
  ending.abort();
  await host.stop();
}
process.exit();
