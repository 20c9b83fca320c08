// A real manager with played workers, and what the bench does with them.
import { once } from 'node:events';
import { get } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { Semaphore } from '../../shared/async/semaphore.ts';
import { systemClock as clock } from '../../shared/clock.ts';
import { FIGURES_PERIOD_MS } from '../../shared/model/figures.ts';
import { IMAGE, run, say } from '../contender.ts';
import { filters, until } from '../engine.ts';
import { Lab, labOptions, SkeinHost } from '../lab.ts';
import { memoryOf, processorMs } from '../processes.ts';
import { joinMany } from './identities.ts';
import { PlayedNode } from './played_node.ts';

const STEP_LIMIT_MS = 180_000;
const FIGURE_ROUNDS = 3;
const LOOK_MS = 200;
/** After a stall: longer than the time in which a silent node is marked down. */
const AFTERMATH_MS = 20_000;

const ON_WORKERS = { ContainerSpec: { Image: IMAGE }, Placement: { Constraints: ['node.role==worker'] } };

export interface Cost {
  readonly seconds: number;
  readonly processorSeconds: number;
  readonly longestTurnMs: number;
  readonly mebibytes: number;
  readonly lostSessions: number;
  /** All played nodes live, so each mark is a false one. */
  readonly downMarks: number;
}

export class PlayedCluster {
  private readonly lab = new Lab(labOptions());
  private readonly host = new SkeinHost(this.lab);
  private readonly turnSocket = `/run/${this.lab.options.name}-lab/turns.sock`;
  private readonly ending = new AbortController();
  private nodes: readonly PlayedNode[] = [];
  private leader = 0;
  private downMarks = 0;

  /** @param program the skeind of another build */
  async start(nodeCount: number, program: string | undefined): Promise<void> {
    const before = { ...process.env };
    Object.assign(process.env, program !== undefined && { SKEIN_LAB_PROGRAM: program }, {
      NODE_OPTIONS: `${before['NODE_OPTIONS'] ?? ''} --import ${join(import.meta.dirname, 'turn_probe.js')}`,
      SKEIN_TURN_SOCKET: this.turnSocket,
    });
    await this.host.start();
    process.env = before;
    this.leader = (await this.host.daemons()).get('manager') ?? 0;
    say(`${nodeCount} nodes get their certificates`);
    const { JoinTokens } = await this.host.engine.call<{ JoinTokens: { Worker: string } }>('GET', '/swarm');
    const address = `${this.lab.address('h1')}:2377`;
    const identities = await joinMany(nodeCount, address, JoinTokens.Worker, this.ending.signal);
    this.nodes = identities.map((identity, number) => new PlayedNode(number, identity, address));
    await this.countDownMarks();
  }

  async stop(): Promise<void> {
    this.ending.abort();
    await this.host.stop();
  }

  async cost(step: () => Promise<unknown>): Promise<Cost> {
    const longestTurnMs = async () => Number(await text(connect(this.turnSocket)));
    const lost = () => this.nodes.reduce((sum, node) => sum + node.lostSessions, 0);
    const [marks, lostBefore] = [this.downMarks, lost()];
    await longestTurnMs();
    const { leader } = this;
    const [spentMs, started] = [await processorMs([leader]), performance.now()];
    await step();
    return {
      seconds: (performance.now() - started) / 1_000,
      processorSeconds: ((await processorMs([this.leader])) - (this.leader === leader ? spentMs : 0)) / 1_000,
      longestTurnMs: await longestTurnMs(),
      mebibytes: (await memoryOf(this.leader)).rssKib / 1024,
      lostSessions: lost() - lostBefore,
      downMarks: this.downMarks - marks,
    };
  }

  /** @param atOnce one process plays all nodes, so its own handshakes would time out if all began together */
  async connect(atOnce: number): Promise<void> {
    const turns = new Semaphore(atOnce);
    await Promise.all(
      this.nodes.map((node) =>
        turns.run(() => {
          void node.play(this.ending.signal);
          return until(STEP_LIMIT_MS, 'a node is ready', async () => node.isReady, LOOK_MS);
        }),
      ),
    );
  }

  async runServices(count: number, replicas: number, onOverlay: boolean): Promise<void> {
    const { engine } = this.host;
    const batch = `b${performance.now().toFixed(0)}`;
    if (onOverlay) {
      const IPAM = {
        Config: [{ Subnet: `10.${200 + (await engine.call<unknown[]>('GET', '/networks')).length}.0.0/16` }],
      };
      await engine.call('POST', '/networks/create', { Name: batch, Driver: 'overlay', IPAM });
    }
    for (let number = 0; number < count; number += 1) {
      await engine.call('POST', '/services/create', {
        ...{ Name: `${batch}-${number}`, Labels: { batch }, Mode: { Replicated: { Replicas: replicas } } },
        TaskTemplate: { ...ON_WORKERS, Networks: onOverlay ? [{ Target: batch }] : [] },
      });
    }
    await this.untilRunning(batch, count, replicas);
  }

  async runGlobal(): Promise<void> {
    const spec = {
      Name: 'global',
      Labels: { batch: 'global' },
      Mode: { Global: {} },
      TaskTemplate: ON_WORKERS,
    };
    await this.host.engine.call('POST', '/services/create', spec);
    await this.untilRunning('global', 1, this.nodes.length);
  }

  /** In a large cluster the first port also builds the routing mesh. */
  async publishPort(): Promise<void> {
    const { engine } = this.host;
    await engine.call('POST', '/services/create', {
      ...{ Name: 'published', Labels: { batch: 'published' }, TaskTemplate: ON_WORKERS },
      EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 18_080 }] },
    });
    await this.untilRunning('published', 1, 1);
    const { Id } = await engine.call<{ Id: string }>('GET', '/networks/ingress');
    const allKnow = async () => this.nodes.every((node) => node.networkIds.has(Id));
    await until(STEP_LIMIT_MS, 'all nodes know the mesh', allKnow, LOOK_MS);
  }

  private async untilRunning(batch: string, count: number, replicas: number): Promise<void> {
    const { engine } = this.host;
    const path = `/services?status=true&filters=${filters({ label: [`batch=${batch}`] })}`;
    const allRun = async (): Promise<boolean> => {
      const listed = await engine.call<{ ServiceStatus: { RunningTasks: number } }[]>('GET', path);
      return listed.every(({ ServiceStatus }) => ServiceStatus.RunningTasks === replicas);
    };
    await until(STEP_LIMIT_MS, 'all replicas run', allRun, LOOK_MS + (count * replicas) / 200);
  }

  /** Clients are processes of their own, so that the played nodes go on. */
  get(path: string): Promise<string> {
    return run('curl', [
      '-fsSm120',
      '-o/dev/null',
      '--unix-socket',
      this.host.engine.socket,
      `http://host${path}`,
    ]);
  }

  docker(...args: readonly string[]): Promise<string> {
    return run('docker', ['--host', `unix://${this.host.engine.socket}`, ...args]);
  }

  async stall(seconds: number): Promise<void> {
    process.kill(this.leader, 'SIGSTOP');
    await clock.sleep(seconds * 1_000);
    process.kill(this.leader, 'SIGCONT');
    await clock.sleep(AFTERMATH_MS);
    await until(STEP_LIMIT_MS, 'all nodes are back', async () => this.nodes.every((node) => node.isReady));
  }

  /** skeind starts the manager again. It reads its log, and then begins to lead as after an election. */
  async restart(): Promise<void> {
    const lost = this.nodes.map((node) => node.lostSessions);
    process.kill(this.leader, 'SIGKILL');
    const areBack = async () =>
      this.nodes.every((node, at) => node.isReady && node.lostSessions !== lost[at]);
    await until(STEP_LIMIT_MS, 'all nodes are back', areBack, LOOK_MS);
    this.leader = (await this.host.daemons()).get('manager') ?? 0;
  }

  async readFigures(): Promise<void> {
    for (const node of this.nodes) {
      void node.reportFigures(this.ending.signal);
    }
    for (let round = 0; round < FIGURE_ROUNDS; round += 1) {
      await clock.sleep(FIGURES_PERIOD_MS);
      await this.get('/skein/figures');
    }
  }

  /** If the events end early, the count is no number. */
  private async countDownMarks(): Promise<void> {
    const path = `/events?filters=${filters({ type: ['node'] })}`;
    const [input] = await once(get({ socketPath: this.host.engine.socket, path }), 'response');
    input.on('close', () => {
      this.downMarks = Number.NaN;
    });
    createInterface({ input })
      .on('error', () => undefined)
      .on('line', (line) => {
        this.downMarks += Number(line.includes('"state.new":"down"'));
      });
  }
}
