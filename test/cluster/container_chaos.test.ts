// kill -9 of a daemon while clients change containers, images, volumes and networks. Each client walks a cycle of requests. After
// the restart its object is as the last answered request left it, or as the unanswered one would, and the kernel agrees.
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { useCluster, WEB_IMAGE } from './support/cluster.ts';
import { run } from './support/command.ts';
import { Engine, EngineError } from './support/engine.ts';
import { eventually } from './support/eventually.ts';
import { daemonPid, lab, runDirectoryOf, stateOf } from './support/lab.ts';

const ROUNDS = process.env['SKEIN_LONG_TESTS'] === '1' ? 25 : 2;
const CONTAINERS = ['renamed', 'paused', 'updated', 'connected', 'committed', 'entered'];

useCluster({ managers: 1, swarm: false });
const engine = new Engine('h1');

interface Inspected {
  readonly State: { readonly Status: string; readonly Pid: number };
  readonly HostConfig: { readonly PidsLimit: number };
  readonly NetworkSettings: { readonly Networks: object };
}

interface Cycle {
  /** Each request with the state after it. */
  readonly steps: readonly (readonly [state: string, request: () => Promise<unknown>])[];
  readonly look: () => Promise<string>;
}

const post = (path: string, body?: object) => () => engine.call('POST', path, body);
const remove = (path: string) => () => engine.call('DELETE', path);
const prune = (kind: string) => post(`/${kind}/prune?filters=${encodeURIComponent('{"label":["passing"]}')}`);
const inspect = (name: string) => engine.call('GET', `/containers/${name}/json`) as Promise<Inspected>;
const statusOf = async (path: string) => String((await engine.ask('GET', path)).status);
const Labels = { passing: '' };

/** A file of the container's cgroup, by its path with cgroups v1 or v2. */
async function cgroupFile(name: string, v1: string, v2: string): Promise<string> {
  const folder = `/proc/${(await inspect(name)).State.Pid}/root/sys/fs/cgroup`;
  return (await readFile(`${folder}/${v1}`, 'utf8').catch(() => readFile(`${folder}/${v2}`, 'utf8'))).trim();
}

function comesAndGoes(kind: string, create: () => Promise<unknown>, suffix = ''): Cycle {
  return {
    steps: [
      ['200', create],
      ['404', remove(`/${kind}/passing`)],
      ['200', create],
      ['404', prune(kind)],
    ],
    look: () => statusOf(`/${kind}/passing${suffix}`),
  };
}

async function enter(): Promise<void> {
  const { Id } = (await post('/containers/entered/exec', { Cmd: ['true'], AttachStdout: true })()) as {
    Id: string;
  };
  await post(`/exec/${Id}/start`, {})();
}

const CYCLES: Readonly<Record<string, Cycle>> = {
  connect: {
    steps: [
      ['2 networks, 2 links', post('/networks/second/connect', { Container: 'connected' })],
      ['1 networks, 1 links', post('/networks/second/disconnect', { Container: 'connected' })],
    ],
    look: async () => {
      const { State, NetworkSettings } = await inspect('connected');
      const links = (await readFile(`/proc/${State.Pid}/net/dev`, 'utf8')).match(/eth\d/g);
      return `${Object.keys(NetworkSettings.Networks).length} networks, ${links?.length} links`;
    },
  },
  update: {
    steps: [60, 70, 50].map((PidsLimit) => [
      `${PidsLimit} ${PidsLimit}`,
      post('/containers/updated/update', { PidsLimit }),
    ]),
    look: async () =>
      `${(await inspect('updated')).HostConfig.PidsLimit} ${await cgroupFile('updated', 'pids/pids.max', 'pids.max')}`,
  },
  rename: {
    steps: [
      ['404 200', post('/containers/renamed/rename?name=other')],
      ['200 404', post('/containers/other/rename?name=renamed')],
    ],
    look: async () =>
      `${await statusOf('/containers/renamed/json')} ${await statusOf('/containers/other/json')}`,
  },
  pause: {
    steps: [
      ['paused 1', post('/containers/paused/pause')],
      ['running 0', post('/containers/paused/unpause')],
    ],
    look: async () =>
      `${(await inspect('paused')).State.Status} ${await cgroupFile('paused', 'freezer/freezer.self_freezing', 'cgroup.freeze')}`,
  },
  commit: {
    steps: [
      ['200 running', post('/commit?container=committed&repo=passing')],
      ['404 running', remove('/images/passing')],
    ],
    look: async () =>
      `${await statusOf('/images/passing/json')} ${(await inspect('committed')).State.Status}`,
  },
  exec: {
    steps: [['1 process', enter]],
    look: async () => `${await cgroupFile('entered', 'pids/pids.current', 'pids.current')} process`,
  },
  run: {
    steps: [
      [
        'stopped',
        post('/containers/create?name=run', {
          Image: WEB_IMAGE,
          Volumes: { '/data': {} },
          HostConfig: { PortBindings: { '80/tcp': [{}] } },
        }),
      ],
      ['running', post('/containers/run/start')],
      ['stopped', post('/containers/run/kill')],
      ['gone', remove('/containers/run?v=1')],
    ],
    // A start that was interrupted has failed: the container counts as exited, and can be started again.
    look: async () =>
      (await statusOf('/containers/run/json')) === '404'
        ? 'gone'
        : (await inspect('run')).State.Status.replace(/created|exited/, 'stopped'),
  },
  volume: comesAndGoes('volumes', post('/volumes/create', { Name: 'passing', Labels })),
  network: comesAndGoes('networks', post('/networks/create', { Name: 'passing', Labels })),
  container: comesAndGoes(
    'containers',
    post('/containers/create?name=passing', { Image: WEB_IMAGE, Labels }),
    '/json',
  ),
};

class Client {
  readonly name: string;
  private readonly cycle: Cycle;
  private done = 0;

  constructor(name: string, cycle: Cycle) {
    this.name = name;
    this.cycle = cycle;
  }

  async step(): Promise<void> {
    await this.stepAt(this.done)?.[1]();
    this.done += 1;
  }

  /** Until the signal, or until the connection breaks. A refusal is a failure. */
  async walk(signal: AbortSignal, onAnswer: () => void): Promise<void> {
    try {
      while (!signal.aborted) {
        await this.step();
        onAnswer();
      }
    } catch (error) {
      // As in Docker, a command that was made and not yet started ends with its daemon.
      if (error instanceof EngineError && !(signal.aborted && /No such exec/.test(error.message))) {
        throw error;
      }
    }
  }

  async findPlace(): Promise<true> {
    const [before, after] = [this.done - 1, this.done].map((at) => this.stepAt(at)?.[0]);
    const state = await this.cycle.look();
    expect([before, after]).toContain(state);
    this.done += state === after ? 1 : 0;
    return true;
  }

  async finishCycle(): Promise<void> {
    do {
      await this.step();
    } while (this.done % this.cycle.steps.length !== 0);
  }

  private stepAt(at: number) {
    return this.cycle.steps.at(at % this.cycle.steps.length);
  }
}

/** The daemon answers before it has written its pid file. Until then the file is empty, or names the last one. */
function livingDaemon(): Promise<number> {
  return eventually('the pid file names the daemon', 5_000, async () => {
    const pid = await daemonPid('h1');
    return (
      (await readFile(`/proc/${pid}/cmdline`, 'utf8')).includes(`${runDirectoryOf('h1')}/skeind.pid`) && pid
    );
  });
}

/** Names of the daemon's files, namespaces and monitors. */
async function traces(): Promise<readonly string[]> {
  const folders = [stateOf('h1'), `${runDirectoryOf('h1')}/netns`, `${runDirectoryOf('h1')}/containers`];
  const files = await run('find', [
    ...folders,
    '-xdev',
    '-maxdepth',
    '4',
    '-name',
    'exec*',
    '-prune',
    '-o',
    '-print',
  ]);
  const monitors = await run('pgrep', ['-af', `^[^ ]*conmon .*${runDirectoryOf('h1')}/`]);
  return `${files.stdout}\n${monitors.stdout}`.split('\n').sort();
}

test('a killed daemon loses no answered change, and leaves nothing of the others', {
  timeout: 60_000 + ROUNDS * 10_000,
}, async () => {
  await post('/networks/create', { Name: 'second' })();
  for (const name of CONTAINERS) {
    await post(`/containers/create?name=${name}`, { Image: WEB_IMAGE })();
    await post(`/containers/${name}/start`)();
    // The first inspection makes the file that `LogPath` names.
    await inspect(name);
  }
  const clients = Object.entries(CYCLES).map(([name, cycle]) => new Client(name, cycle));
  await Promise.all(clients.map((client) => client.finishCycle()));
  const before = await traces();

  for (let round = 0; round < ROUNDS; round += 1) {
    const pid = await livingDaemon();
    const killed = new AbortController();
    let answersLeft = 5 + ((round * 37) % 200);
    const count = (): void => {
      answersLeft -= 1;
      if (answersLeft === 0) {
        process.kill(pid, 'SIGKILL');
        killed.abort();
      }
    };
    // A request that the daemon had not accepted yet waits for the next one.
    const restarted = once(killed.signal, 'abort')
      .then(() => lab.stop('h1', { hard: true }))
      .then(() => lab.start('h1'));
    await Promise.all([restarted, ...clients.map((client) => client.walk(killed.signal, count))]);
    for (const client of clients) {
      await eventually(`${client.name} is whole in round ${round}`, 5_000, () => client.findPlace());
    }
  }

  await Promise.all(clients.map((client) => client.finishCycle()));
  // An interrupted removal may leave its image without a name.
  await post('/images/prune')();
  await eventually('nothing is left', 5_000, async () => {
    const left = (await traces()).filter((one) => !before.includes(one));
    return left.length === 0 || Promise.reject(new Error(left.join('\n')));
  });
});
