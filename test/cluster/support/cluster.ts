// A swarm on the lab: raised for one test file, ended after it, with the daemons' logs shown at a failure.
import { readFile } from 'node:fs/promises';
import { afterAll, beforeAll, beforeEach } from 'vitest';
import { errorMessage } from '../../../shared/errors.ts';
import { run } from './command.ts';
import { Engine, type NodeJson, type TaskJson } from './engine.ts';
import { eventually } from './eventually.ts';
import {
  addressOf,
  type Host,
  isMachine,
  isVirtual,
  lab,
  labName,
  logOf,
  projectRoot,
  runDirectoryOf,
  socketOf,
} from './lab.ts';

export const WEB_IMAGE = 'web:1';
const IMAGE_FILE = `/tmp/${labName}-cluster-test-web.tar`;
const VIRTUAL_HEARTBEAT_NS = 6_000_000_000;
/** A daemon on an emulated machine may take a minute and a half to start when the processors are busy. */
const VIRTUAL_PATIENT_HEARTBEAT_NS = 40_000_000_000;
/** Lines of each daemon's log shown at a failure. */
const SHOWN_LOG_LINES = 40;

export interface Layout {
  readonly managers: number;
  readonly workers?: number;
  /** Hosts that are up but in no swarm. */
  readonly spare?: number;
  /** Without swarm: managers, workers count as hosts alone. */
  readonly swarm?: boolean;
  /** More flags for every skeind. */
  readonly flags?: string;
}

/** Registers the hooks that raise and end a swarm around all tests of a file. */
export function useCluster(layout: Layout): Cluster {
  const cluster = new Cluster(layout);
  return useRaised(cluster, () => cluster.raise());
}

/** The same for a swarm that is raised in another way. */
export function useRaised(cluster: Cluster, raise: () => Promise<void>): Cluster {
  beforeAll(raise);
  afterAll(() => lab.down());
  beforeEach(({ onTestFailed }) => {
    onTestFailed(() => cluster.showLogs());
  });
  return cluster;
}

export class Cluster {
  readonly hosts: readonly Host[];
  readonly managers: readonly Host[];
  readonly workers: readonly Host[];
  private readonly layout: Layout;

  constructor(layout: Layout) {
    this.layout = layout;
    const total = layout.managers + (layout.workers ?? 0) + (layout.spare ?? 0);
    this.hosts = Array.from({ length: total }, (_, index): Host => `h${index + 1}`);
    this.managers = this.hosts.slice(0, layout.managers);
    this.workers = this.hosts.slice(layout.managers, layout.managers + (layout.workers ?? 0));
  }

  async raise(): Promise<void> {
    await lab.down();
    await this.raiseHere();
  }

  /** Keeps what the test has put into the hosts' folders. */
  async raiseHere(): Promise<void> {
    const { flags } = this.layout;
    await lab.up(this.hosts.length, flags === undefined ? {} : { SKEIN_LAB_FLAGS: flags });
    await importWebImage(...this.hosts);
    if (this.layout.swarm === false) {
      return;
    }
    await init('h1');
    for (const host of this.managers.slice(1)) {
      await join(host, 'Manager');
    }
    await Promise.all(this.workers.map((host) => join(host, 'Worker')));
    await eventually('every node ready, every manager reachable', 15_000, async () =>
      (await new Engine('h1').nodes()).every(
        (node) => node.Status.State === 'ready' && node.ManagerStatus?.Reachability !== 'unreachable',
      ),
    );
  }

  on(host: Host): Engine {
    return new Engine(host);
  }

  /** For machines, where a daemon starts slowly: true gives it time to restart before its node is down. */
  async bePatient(isPatient: boolean): Promise<void> {
    if (isVirtual) {
      await this.setHeartbeat(isPatient ? VIRTUAL_PATIENT_HEARTBEAT_NS : VIRTUAL_HEARTBEAT_NS);
    }
  }

  async setHeartbeat(periodNs: number): Promise<void> {
    const { Version, Spec } = (await this.on('h1').call('GET', '/swarm')) as {
      readonly Version: { readonly Index: number };
      readonly Spec: { readonly Dispatcher?: object };
    };
    await this.on('h1').call('POST', `/swarm/update?version=${Version.Index}`, {
      ...Spec,
      Dispatcher: { ...Spec.Dispatcher, HeartbeatPeriod: periodNs },
    });
  }

  /** The leader as this manager sees it. */
  async leader(from: Host = 'h1'): Promise<Host> {
    const node = (await this.on(from).nodes()).find((candidate) => candidate.ManagerStatus?.Leader === true);
    if (node === undefined) {
      throw new Error(`${from} knows no leader`);
    }
    return node.Description.Hostname as Host;
  }

  async node(host: Host, from: Host = 'h1'): Promise<NodeJson | undefined> {
    return (await this.on(from).nodes()).find((candidate) => candidate.Description.Hostname === host);
  }

  /** Tasks that are and should be running. */
  async running(service: string, from: Host = 'h1'): Promise<readonly TaskJson[]> {
    return (await this.on(from).tasks(service)).filter(
      (task) => task.DesiredState === 'running' && task.Status.State === 'running',
    );
  }

  /** Waits until a service has exactly this many running tasks, and no other task that should run. */
  whole(service: string, count: number, timeoutMs = 15_000, from: Host = 'h1'): Promise<readonly TaskJson[]> {
    return eventually(`${count} running tasks of ${service}`, timeoutMs, async () => {
      const wanted = (await this.on(from).tasks(service)).filter((task) => task.DesiredState === 'running');
      const states = wanted.map((task) => `${task.Status.State} ${task.Status.Err ?? ''}`).join(', ');
      if (wanted.length !== count || wanted.some((task) => task.Status.State !== 'running')) {
        throw new Error(`tasks: ${states}`);
      }
      return wanted;
    });
  }

  async runsOn(host: Host, service: string): Promise<boolean> {
    const node = await this.node(host);
    return (await this.running(service)).some(({ NodeID }) => NodeID === node?.ID);
  }

  /** A worker leaves the swarm, and its list of nodes. */
  async leave(host: Host): Promise<void> {
    const node = await this.node(host);
    await this.on(host).call('POST', '/swarm/leave');
    await eventually(`${host} is down`, 30_000, async () => (await this.node(host))?.Status.State === 'down');
    await this.on('h1').call('DELETE', `/nodes/${node?.ID}`);
  }

  /** Removes services and waits until their tasks are gone. */
  async remove(...services: readonly string[]): Promise<void> {
    const ids = await Promise.all(services.map(async (name) => (await this.on('h1').service(name)).ID));
    for (const id of ids) {
      await this.on('h1').removeService(id);
    }
    await eventually(`no tasks of ${services.join(', ')}`, 20_000, async () => {
      const tasks = (await this.on('h1').call('GET', '/tasks')) as readonly TaskJson[];
      return tasks.every((task) => !ids.includes(task.ServiceID));
    });
  }

  /** The virtual address of a service in a network, without prefix length. */
  async vip(service: string, network: string, from: Host = 'h1'): Promise<string> {
    const { Id } = (await this.on(from).call('GET', `/networks/${network}`)) as { readonly Id: string };
    const vips = (await this.on(from).service(service)).Endpoint?.VirtualIPs ?? [];
    return vips.find((vip) => vip.NetworkID === Id)?.Addr.split('/')[0] ?? '';
  }

  /** The host on which a task runs. */
  async hostOf(task: TaskJson, from: Host = 'h1'): Promise<Host> {
    const node = (await this.on(from).nodes()).find((candidate) => candidate.ID === task.NodeID);
    return (node?.Description.Hostname ?? 'h0') as Host;
  }

  async showLogs(): Promise<void> {
    for (const host of this.hosts) {
      const lines = (await logOf(host)).slice(-SHOWN_LOG_LINES);
      process.stderr.write(`--- ${host}: last lines of skeind.log\n${lines.join('\n')}\n`);
    }
    // Last, because a long output is often cut to its end.
    for (const host of this.hosts.filter(isMachine)) {
      process.stderr.write(`--- ${host}: the machine\n${await stateOfMachine(host)}\n`);
    }
  }
}

/** Says whether the host's daemon runs, how much memory is free, what hangs, and the kernel's last messages. */
async function stateOfMachine(host: Host): Promise<string> {
  const line = [
    'if [ -d "/proc/$(cat /run/skein/skeind.pid)" ]; then echo skeind lives; else echo skeind is gone; fi',
    'grep MemAvailable /proc/meminfo',
    'for one in $(grep -l "^State:.D" /proc/[0-9]*/status | cut -d/ -f3); do head -qn 4 /proc/$one/comm /proc/$one/stack; done',
    'dmesg | tail -n 8',
  ].join('; ');
  return await lab.exec(host, ['sh', '-c', line]).then(
    ({ stdout }) => stdout,
    async (error: unknown) => {
      const panic = await readFile(`${runDirectoryOf(host)}/console.log`, 'utf8').catch(errorMessage);
      return `no answer: ${errorMessage(error)}\n${panic.split('\n').slice(-SHOWN_LOG_LINES).join('\n')}`;
    },
  );
}

export async function importWebImage(...hosts: readonly Host[]): Promise<void> {
  await run(`${projectRoot}deploy/web-image.sh`, [IMAGE_FILE]);
  await Promise.all(hosts.map(sendWebImage));
}

/** By the API itself, since a machine has no docker command. */
async function sendWebImage(host: Host): Promise<void> {
  const changes = ['CMD ["/bin/busybox","httpd","-f","-p","0.0.0.0:80","-h","/www"]', 'ENV PATH=/bin'];
  const [repo = '', tag = ''] = WEB_IMAGE.split(':');
  const query = new URLSearchParams([
    ['fromSrc', '-'] as [string, string],
    ['repo', repo] as [string, string],
    ['tag', tag] as [string, string],
    ...changes.map((change): [string, string] => ['changes', change]),
  ]);
  await run('curl', [
    '-fsS',
    '-m',
    '60',
    '--unix-socket',
    socketOf(host),
    '-H',
    'content-type: application/x-tar',
    '-X',
    'POST',
    '--data-binary',
    `@${IMAGE_FILE}`,
    `http://host/images/create?${query}`,
  ]);
}

export async function init(host: Host): Promise<void> {
  await new Engine(host).call('POST', '/swarm/init', {
    ListenAddr: '0.0.0.0:2377',
    AdvertiseAddr: addressOf(host),
    // Emulated machines may be silent for seconds, so they send heartbeats less often.
    ...(isVirtual && { Spec: { Dispatcher: { HeartbeatPeriod: VIRTUAL_HEARTBEAT_NS } } }),
  });
}

export async function token(role: 'Manager' | 'Worker', from: Host = 'h1'): Promise<string> {
  const swarm = (await new Engine(from).call('GET', '/swarm')) as {
    readonly JoinTokens: Readonly<Record<string, string>>;
  };
  return swarm.JoinTokens[role] ?? '';
}

export async function join(host: Host, role: 'Manager' | 'Worker', via: Host = 'h1'): Promise<void> {
  await new Engine(host).call('POST', '/swarm/join', joinRequest(host, await token(role, via), via));
}

export function joinRequest(host: Host, joinToken: string, via: Host = 'h1') {
  return {
    ListenAddr: '0.0.0.0:2377',
    AdvertiseAddr: addressOf(host),
    RemoteAddrs: [`${addressOf(via)}:2377`],
    JoinToken: joinToken,
  };
}
