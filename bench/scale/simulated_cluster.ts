// Real managers with simulated workers, and what the bench does with them.
import { once } from 'node:events';
import { get } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { Semaphore } from '../../shared/async/semaphore.ts';
import { systemClock as clock } from '../../shared/clock.ts';
import { assert } from '../../shared/errors.ts';
import { FIGURES_PERIOD_MS } from '../../shared/model/figures.ts';
import { IMAGE, say } from '../support/contender.ts';
import { Engine, filters, type ServiceJson, until } from '../support/engine.ts';
import { Lab, labOptions } from '../support/lab.ts';
import { memoryOf, peakKib, processorMs } from '../support/processes.ts';
import { runClient } from './client.ts';
import { joinMany } from './identities.ts';
import { SimulatedNode } from './simulated_node.ts';
import { createService, ON_WORKERS } from './services.ts';
import { servingOn } from './skimmed_views.ts';

const STEP_LIMIT_MS = 180_000;
/** Each node renews twice. */
const ROTATION_LIMIT_MS = 600_000;
const FIGURE_ROUNDS = 3;
const STREAMS_AT_ONCE = 10;
const VARIABLE_BYTES = 64;
const HOUR_NS = 3_600e9;
const LOOK_MS = 200;
/** After a stall: longer than the time in which a silent node is marked down. */
const AFTERMATH_MS = 20_000;

interface ServiceShape {
  readonly onOverlay: boolean;
  /** The size of the environment, which makes a spec as large as those of real stacks. */
  readonly envBytes: number;
}

interface ListedService extends ServiceJson {
  readonly ServiceStatus: { readonly RunningTasks: number };
  readonly UpdateStatus?: { readonly State: string };
}

interface SwarmJson {
  readonly Version: { readonly Index: number };
  readonly Spec: { readonly CAConfig: object };
  readonly TLSInfo: { readonly TrustRoot: string };
}

export interface Cost {
  readonly seconds: number;
  readonly processorSeconds: number;
  readonly longestTurnMs: number;
  /** The longest turn of all other managers; undefined without any. */
  readonly followerTurnMs: number | undefined;
  readonly mebibytes: number;
  /** Since the leader's start. */
  readonly peakMebibytes: number;
  readonly lostSessions: number;
  /** Of nodes that live. */
  readonly downMarks: number;
}

export class SimulatedCluster {
  private readonly lab = new Lab(labOptions());
  private readonly hosts: readonly string[];
  /** Of the last host, which leads at first only if it is alone. */
  readonly engine: Engine;
  private readonly turnSocket = `/run/${this.lab.options.name}-lab/turns.`;
  private readonly ending = new AbortController();
  private nodes: readonly SimulatedNode[] = [];
  private leader = 0;
  private downMarks = 0;
  /** The services that `runServices` made last. */
  private batch = { name: '', count: 0, replicas: 0 };

  constructor(managers: number) {
    this.hosts = Array.from({ length: managers }, (_, at) => `h${at + 1}`);
    this.engine = new Engine(this.lab.socket(`h${managers}`));
  }

  /** @param program the skeind of another build */
  async start(nodeCount: number, program: string | undefined): Promise<void> {
    const before = { ...process.env };
    Object.assign(process.env, program !== undefined && { SKEIN_LAB_PROGRAM: program }, {
      NODE_OPTIONS: `${before['NODE_OPTIONS'] ?? ''} --import ${join(import.meta.dirname, 'turn_probe.js')}`,
      SKEIN_TURN_SOCKET: this.turnSocket,
    });
    await this.lab.raise(this.hosts.length);
    process.env = before;
    await this.formCluster();
    say(`${nodeCount} nodes get their certificates`);
    const { JoinTokens } = await this.engine.call<{ JoinTokens: { Worker: string } }>('GET', '/swarm');
    const address = `${this.lab.address('h1')}:2377`;
    const identities = await joinMany(nodeCount, address, JoinTokens.Worker, this.ending.signal);
    this.nodes = identities.map((identity, number) => new SimulatedNode(number, identity, address));
    await this.countDownMarks();
  }

  async stop(): Promise<void> {
    this.ending.abort();
    for (const node of this.nodes) {
      node.end();
    }
    this.engine.close();
    await this.lab.command('down');
  }

  async cost(step: () => Promise<unknown>): Promise<Cost> {
    const longestTurnMs = async (pid: number) => Number(await text(connect(`${this.turnSocket}${pid}`)));
    const { nodes } = this;
    const lost = () => nodes.reduce((sum, node) => sum + node.lostSessions, 0);
    const [marks, lostBefore] = [this.downMarks, lost()];
    const managers = await this.managers();
    await Promise.all(managers.map(longestTurnMs));
    const spentMs = await Promise.all(managers.map((pid) => processorMs([pid])));
    const started = performance.now();
    await step();
    const seconds = (performance.now() - started) / 1_000;
    const address = this.nodes[0]?.managerAddress;
    const host = this.hosts.find((one) => address === `${this.lab.address(one)}:2377`);
    this.leader = await this.managerOf(host ?? '');
    const followers = (await this.managers()).filter((pid) => pid !== this.leader);
    const followerTurnsMs = await Promise.all(followers.map(longestTurnMs));
    return {
      seconds,
      processorSeconds:
        ((await processorMs([this.leader])) - (spentMs[managers.indexOf(this.leader)] ?? 0)) / 1_000,
      longestTurnMs: await longestTurnMs(this.leader),
      followerTurnMs: followers.length > 0 ? Math.max(...followerTurnsMs) : undefined,
      mebibytes: (await memoryOf(this.leader)).rssKib / 1024,
      peakMebibytes: (await peakKib(this.leader)) / 1024,
      lostSessions: lost() - lostBefore,
      downMarks: this.downMarks - marks,
    };
  }

  /** @param atOnce one process simulates all nodes, so its own handshakes would time out if all began together */
  async connect(atOnce: number): Promise<void> {
    const turns = new Semaphore(atOnce);
    for (const node of this.nodes) {
      void node.simulate(turns);
    }
    await until(STEP_LIMIT_MS, 'all nodes are ready', async () => this.nodes.every((node) => node.isReady));
  }

  async runServices(count: number, replicas: number, { onOverlay, envBytes }: ServiceShape): Promise<void> {
    const { engine } = this;
    const batch = `b${performance.now().toFixed(0)}`;
    this.batch = { name: batch, count, replicas };
    if (onOverlay) {
      const IPAM = {
        Config: [{ Subnet: `10.${200 + (await engine.call<unknown[]>('GET', '/networks')).length}.0.0/16` }],
      };
      await engine.call('POST', '/networks/create', { Name: batch, Driver: 'overlay', IPAM });
    }
    const Env = Array.from({ length: Math.ceil(envBytes / VARIABLE_BYTES) }, (_, at) =>
      `V${at}=`.padEnd(VARIABLE_BYTES, 'x'),
    );
    for (let number = 0; number < count; number += 1) {
      await engine.call('POST', '/services/create', {
        Name: `${batch}-${number}`,
        Labels: { batch },
        Mode: { Replicated: { Replicas: replicas } },
        TaskTemplate: {
          ...ON_WORKERS,
          ContainerSpec: { Image: IMAGE, Env },
          Networks: onOverlay ? [{ Target: batch }] : [],
        },
      });
    }
    await this.untilRunning(batch, count, replicas);
  }

  untilEndpointsAreKnown(): Promise<void> {
    const { name, count, replicas } = this.batch;
    const areKnown = async () => servingOn(this.nodes, name) === count * replicas;
    return until(STEP_LIMIT_MS, 'all endpoints are known', areKnown, LOOK_MS);
  }

  /** Replaces every replica of the services that `runServices` made last, a tenth at a time. */
  async update(): Promise<void> {
    await this.changeBatch(({ TaskTemplate }) => ({
      TaskTemplate: { ...(TaskTemplate as object), ForceUpdate: 1 },
      UpdateConfig: { Parallelism: Math.ceil(this.batch.replicas / 10), Monitor: 1e8 },
    }));
    await this.untilUpdates('completed');
  }

  /** Begins an update in which every replica gets a second task, and no node can take it. */
  async jam(): Promise<void> {
    await this.changeBatch(({ TaskTemplate }) => ({
      TaskTemplate: { ...(TaskTemplate as object), Placement: { Constraints: ['node.labels.none==1'] } },
      UpdateConfig: { Parallelism: 0, Order: 'start-first', Monitor: HOUR_NS },
    }));
    await this.untilWaiting(this.batch.count * this.batch.replicas);
  }

  async endJam(): Promise<void> {
    await this.changeBatch(({ TaskTemplate }) => ({
      TaskTemplate: { ...(TaskTemplate as object), Placement: ON_WORKERS.Placement },
    }));
    await this.untilWaiting(0);
  }

  async removeInUpdate(): Promise<void> {
    const running = this.simulatedTasks();
    await this.changeBatch(({ TaskTemplate }) => ({
      TaskTemplate: { ...(TaskTemplate as object), ForceUpdate: 2 },
      UpdateConfig: { Parallelism: 1, Delay: HOUR_NS },
    }));
    await this.untilUpdates('updating');
    await this.remove(running);
  }

  private async untilUpdates(state: string): Promise<void> {
    const areSo = async () =>
      (await this.listed(this.batch.name)).every(({ UpdateStatus }) => UpdateStatus?.State === state);
    await until(STEP_LIMIT_MS, `the updates are ${state}`, areSo, LOOK_MS * 5);
  }

  private async untilWaiting(count: number): Promise<void> {
    const isSo = async () => (await this.get('/metrics', '-')).includes(`_waiting_tasks ${count}\n`);
    await until(STEP_LIMIT_MS, `${count} tasks wait for a node`, isSo, LOOK_MS * 2);
  }

  async halve(): Promise<void> {
    const replicas = Math.floor(this.batch.replicas / 2);
    const left = this.simulatedTasks() - this.batch.count * (this.batch.replicas - replicas);
    await this.changeBatch(() => ({ Mode: { Replicated: { Replicas: replicas } } }));
    this.batch = { ...this.batch, replicas };
    await until(STEP_LIMIT_MS, 'half the replicas have stopped', async () => this.simulatedTasks() === left);
  }

  /** @param running all tasks at a moment when no update was under way */
  async remove(running = this.simulatedTasks()): Promise<void> {
    const left = running - this.batch.count * this.batch.replicas;
    for (const { ID } of await this.listed(this.batch.name)) {
      await this.engine.call('DELETE', `/services/${ID}`);
    }
    await until(STEP_LIMIT_MS, 'all replicas have stopped', async () => this.simulatedTasks() === left);
  }

  private simulatedTasks(): number {
    return this.nodes.reduce((sum, node) => sum + node.taskIds.size, 0);
  }

  private async changeBatch(change: (spec: ServiceJson['Spec']) => object): Promise<void> {
    for (const { ID, Version, Spec } of await this.listed(this.batch.name)) {
      await this.engine.call('POST', `/services/${ID}/update?version=${Version.Index}`, {
        ...Spec,
        ...change(Spec),
      });
    }
  }

  private listed(batch: string): Promise<readonly ListedService[]> {
    return this.engine.call('GET', `/services?status=true&filters=${filters({ label: [`batch=${batch}`] })}`);
  }

  async runGlobal(): Promise<void> {
    await createService(this.engine, 'global', { Mode: { Global: {} } });
    await this.untilRunning('global', 1, this.nodes.length);
  }

  /** In a large cluster the first port also builds the routing mesh. */
  async publishPort(): Promise<void> {
    const { engine } = this;
    await createService(engine, 'published', {
      EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 18_080 }] },
    });
    await this.untilRunning('published', 1, 1);
    const { Id } = await engine.call<{ Id: string }>('GET', '/networks/ingress');
    const allKnow = async () => this.nodes.every((node) => node.views.has(Id));
    await until(STEP_LIMIT_MS, 'all nodes know the mesh', allKnow, LOOK_MS);
  }

  async untilRunning(batch: string, count: number, replicas: number): Promise<void> {
    const allRun = async () =>
      (await this.listed(batch)).every(({ ServiceStatus }) => ServiceStatus.RunningTasks === replicas);
    await until(STEP_LIMIT_MS, 'all replicas run', allRun, LOOK_MS + (count * replicas) / 200);
  }

  get(path: string, into = '/dev/null'): Promise<string> {
    return runClient('curl', [
      '-fsS',
      `-o${into}`,
      '--unix-socket',
      this.engine.socket,
      `http://host${path}`,
    ]);
  }

  docker(...args: readonly string[]): Promise<string> {
    return runClient('docker', ['--host', `unix://${this.engine.socket}`, ...args]);
  }

  async stall(seconds: number): Promise<void> {
    process.kill(this.leader, 'SIGSTOP');
    await clock.sleep(seconds * 1_000);
    process.kill(this.leader, 'SIGCONT');
    await clock.sleep(AFTERMATH_MS);
    await until(STEP_LIMIT_MS, 'all nodes are back', async () => this.nodes.every((node) => node.isReady));
  }

  /** Kills the leader. skeind starts it again, and it reads its log. If it is alone, it then leads as after an election. */
  async restart(): Promise<void> {
    const lost = this.nodes.map((node) => node.lostSessions);
    process.kill(this.leader, 'SIGKILL');
    const areBack = async () =>
      this.nodes.every((node, at) => node.isReady && node.lostSessions !== lost[at]);
    await until(STEP_LIMIT_MS, 'all nodes are back', areBack, LOOK_MS);
  }

  async rotateRoot(): Promise<void> {
    const swarm = () => this.engine.call<SwarmJson>('GET', '/swarm');
    const { Version, Spec, TLSInfo: old } = await swarm();
    const spec = { ...Spec, CAConfig: { ...Spec.CAConfig, ForceRotate: 1 } };
    await this.engine.call('POST', `/swarm/update?version=${Version.Index}`, spec);
    const isDone = async () => {
      const { TrustRoot } = (await swarm()).TLSInfo;
      return (
        TrustRoot !== old.TrustRoot && this.nodes.every((node) => node.isReady && node.roots === TrustRoot)
      );
    };
    await until(ROTATION_LIMIT_MS, 'all nodes trust only the new root', isDone, LOOK_MS);
  }

  /** A quarter of the nodes end together. */
  async loseNodes(): Promise<void> {
    const running = this.simulatedTasks();
    const lost = this.nodes.slice(0, this.nodes.length / 4);
    this.nodes = this.nodes.slice(lost.length);
    for (const node of lost) {
      node.end();
    }
    await until(STEP_LIMIT_MS, 'their replicas run elsewhere', async () => this.simulatedTasks() === running);
    this.downMarks -= lost.length;
  }

  /** As agents do after they have registered, so not all in one turn. */
  async openStreams(): Promise<void> {
    for (const [at, node] of this.nodes.entries()) {
      void node.openStreams();
      if (at % STREAMS_AT_ONCE === 0) {
        await clock.sleep(LOOK_MS / 10);
      }
    }
  }

  /** Needs `openStreams`. */
  async readFigures(): Promise<void> {
    for (let round = 0; round < FIGURE_ROUNDS; round += 1) {
      await clock.sleep(FIGURES_PERIOD_MS);
      await this.get('/skein/figures');
    }
  }

  private async formCluster(): Promise<void> {
    const first = new Engine(this.lab.socket('h1'));
    await this.lab.initSwarm(first, 'h1');
    for (const host of this.hosts.slice(1)) {
      const engine = new Engine(this.lab.socket(host));
      await this.lab.joinManager(first, 'h1', engine, host).finally(() => engine.close());
    }
    first.close();
  }

  private managers(): Promise<number[]> {
    return Promise.all(this.hosts.map((host) => this.managerOf(host)));
  }

  private async managerOf(host: string): Promise<number> {
    const pid = (await this.lab.daemons(host)).get('manager');
    assert(pid !== undefined, `a manager runs on host "${host}"`);
    return pid;
  }

  /** If the events end early, the count is no number. */
  private async countDownMarks(): Promise<void> {
    const path = `/events?filters=${filters({ type: ['node'] })}`;
    const [input] = await once(get({ socketPath: this.engine.socket, path }), 'response');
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
