// For tests: the Engine REST API with a real control API, store and image store. Only the node's membership (init, join,
// leave) and the logs are simulated.
import type { Duplex } from 'node:stream';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { FastifyInstance } from 'fastify';
import type {
  InitRequest,
  JoinRequest,
  LocalNode,
  NodeBackend,
  RestoreRequest,
} from '../../../daemon/api/backend.ts';
import { buildApi } from '../../../daemon/api/app.ts';
import type { Backend } from '../../../daemon/api/routes.ts';
import { copyClusterEvents } from '../../../daemon/node/cluster_events.ts';
import { containerEvents } from '../../../daemon/workload/container_events.ts';
import { TaskContainers } from '../../../daemon/workload/task_containers.ts';
import type { WriteTransaction } from '../../../manager/store/api.ts';
import { systemClock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { BackupService } from '../../../shared/protocol/backup.ts';
import { createRoot } from '../../../shared/identity/signing.ts';
import { silentLogger } from '../../../shared/log.ts';
import type { LogMessage, LogService } from '../../../shared/protocol/logs.ts';
import { AccessBook } from '../../../daemon/access/access_book.ts';
import { AuditFiles } from '../../../daemon/access/audit_files.ts';
import { AccessFeed } from '../../../manager/access/feed.ts';
import { AccessCalls } from '../../../manager/access/service.ts';
import type { GrantSpec } from '../../../shared/model/access.ts';
import { FEATURE_PLUGINS } from '../../../shared/model/features.ts';
import type { AccessService } from '../../../shared/protocol/access.ts';
import type { AlertService } from '../../../shared/protocol/alerts.ts';
import type { FindingService } from '../../../shared/protocol/findings.ts';
import type { OverviewService } from '../../../shared/protocol/overview.ts';
import type { DataHome } from '../../../shared/protocol/data.ts';
import { AsyncQueue } from '../../../shared/async/queue.ts';
import { seededRandom } from '../../../shared/random.ts';
import { History } from '../../../worker/measures/history.ts';
import type { NetworkReport } from '../../../worker/network/api.ts';
import { EventBus } from '../../../worker/events/event_bus.ts';
import { Builder } from '../../../worker/build/builder.ts';
import { ContainerFiles } from '../../../worker/container_files/container_files.ts';
import { LocalImageStore } from '../../../worker/image/local_store.ts';
import { UserNetworks } from '../../../worker/user_network/user_networks.ts';
import { ContainerMeasures } from '../../../worker/measures/container_measures.ts';
import { CounterFiles } from '../../../worker/measures/counter_files.ts';
import { VolumeMoves } from '../../../worker/volume/move/volume_moves.ts';
import { LocalVolumes } from '../../../worker/volume/local_volumes.ts';
import type { ContainerRuntime } from '../../../worker/runtime/runtime.ts';
import { type Harness, harness } from '../control_harness.ts';
import { idleContainers, idleRuntime } from './idle_containers.ts';
import { cluster, node } from '../objects.ts';
import { loneImages } from '../images/lone_images.ts';
import { KeptLogs } from '../../../worker/kept_logs/kept_logs.ts';
import { searchNode } from '../../../worker/kept_logs/node_search.ts';

export const SELF = 'node00000000000000000self';

/** Simulates the node: what it was asked is kept for the test to see. */
export class SimulatedNode implements NodeBackend {
  /** Where a channel to another node leads. */
  channelTo: (nodeId: string) => Duplex = () => fail();
  readonly asked: (InitRequest | JoinRequest | RestoreRequest | { readonly force: boolean })[] = [];
  readonly logMessages = new AsyncQueue<LogMessage>(1_000);
  /** Aborted subscriptions, told apart from those that ended. */
  subscriptionsAborted = 0;
  state: 'inactive' | 'worker' | 'manager' = 'manager';
  /** The backup that was sent in. */
  restored = '';
  private readonly api: Harness['api'];

  openChannel(nodeId: string): Duplex {
    return this.channelTo(nodeId);
  }

  constructor(api: Harness['api']) {
    this.api = api;
  }

  status(): LocalNode {
    const active = this.state !== 'inactive';
    return {
      state: active ? 'active' : 'inactive',
      nodeId: active ? SELF : '',
      nodeAddress: active ? '10.0.0.1' : '',
      clusterId: active ? 'cluster' : '',
      controlAvailable: this.state === 'manager',
      error: '',
      remoteManagers: active ? [{ nodeId: SELF, address: '10.0.0.1:2377' }] : [],
    };
  }

  init(request: InitRequest): Promise<string> {
    if (this.state !== 'inactive') {
      return Promise.reject(alreadyPart());
    }
    this.asked.push(request);
    this.state = 'manager';
    return Promise.resolve(SELF);
  }

  join(request: JoinRequest): Promise<void> {
    if (this.state !== 'inactive') {
      return Promise.reject(alreadyPart());
    }
    this.asked.push(request);
    this.state = 'worker';
    return Promise.resolve();
  }

  async restore(request: RestoreRequest): Promise<string> {
    if (this.state !== 'inactive') {
      throw alreadyPart();
    }
    this.asked.push(request);
    this.restored = await text(request.backup);
    this.state = 'manager';
    return SELF;
  }

  accessCalls: AccessService | undefined;

  access(): AccessService {
    this.mustManage();
    return this.accessCalls as AccessService;
  }

  alerts(): AlertService {
    throw new SkeinError('unavailable', 'not-a-manager', 'this bed has no manager process');
  }

  findings(): FindingService {
    throw new SkeinError('unavailable', 'not-a-manager', 'this bed has no manager process');
  }

  imageCatalog(): never {
    throw new SkeinError('unavailable', 'not-a-manager', 'this bed has no manager process');
  }

  overview(): OverviewService {
    throw new SkeinError('unavailable', 'not-a-manager', 'this bed has no manager process');
  }

  backup(): Pick<BackupService, 'create'> {
    this.mustManage();
    return {
      create: async function* () {
        yield { data: Buffer.from('sealed ') };
        yield { data: Buffer.from('bytes') };
      },
    };
  }

  leave(request: { readonly force: boolean }): Promise<void> {
    this.asked.push(request);
    this.state = 'inactive';
    return Promise.resolve();
  }

  unlock(unlockKey: string): Promise<void> {
    return Promise.reject(
      new SkeinError(
        'conflict',
        'not-locked',
        `not locked: no use for a key of ${unlockKey.length} characters`,
      ),
    );
  }

  control(): Harness['api'] {
    this.mustManage();
    return this.api;
  }

  logs(): LogService {
    this.mustManage();
    return {
      subscribe: (_request, context) => this.subscribed(context.signal),
      listen: () => {
        throw new Error('for agents');
      },
      publish: () => Promise.reject(new Error('for agents')),
    };
  }

  readonly networkReports: NetworkReport[] = [];

  checkNetworks(): Promise<readonly NetworkReport[]> {
    return Promise.resolve(this.networkReports);
  }

  async isMounted(_name: string): Promise<boolean | undefined> {
    return false;
  }

  async homesOf(names: readonly string[], signal: AbortSignal): Promise<readonly DataHome[]> {
    return (await this.api.locateData({ names }, { peer: { kind: 'local' }, signal })).homes;
  }

  managerState(): Promise<never> {
    return Promise.reject(new Error('not asked by the API'));
  }

  private async *subscribed(signal: AbortSignal): AsyncGenerator<LogMessage> {
    signal.addEventListener('abort', () => {
      this.subscriptionsAborted += 1;
      this.logMessages.close();
    });
    yield* this.logMessages;
  }

  private mustManage(): void {
    if (this.state !== 'manager') {
      throw new SkeinError('unavailable', 'not-a-manager', 'This node is not a swarm manager.');
    }
  }
}

function alreadyPart(): SkeinError {
  return new SkeinError('unavailable', 'already-in-swarm', 'This node is already part of a swarm.');
}

export interface ApiBed extends Harness {
  readonly app: FastifyInstance;
  readonly node: SimulatedNode;
  readonly images: LocalImageStore;
  readonly backend: Backend;
  /** Resolves when the daemon knows it. */
  addGrant(spec: Pick<GrantSpec, 'name' | 'role' | 'stacks'>): Promise<void>;
  close(): Promise<void>;
}

/**
 * @param fill objects that are there at the beginning, besides the cluster and this node
 * @param dockerHub a registry on this machine
 */
export async function apiBed(
  fill: (tx: WriteTransaction) => void = () => undefined,
  dockerHub = '127.0.0.1:1',
): Promise<ApiBed> {
  const root = await createRoot(Date.now(), seededRandom(1));
  const directory = mkdtempSync(join(tmpdir(), 'skt-api-'));
  const control = await harness((tx) => {
    const present = tx.get('cluster', 'cluster') ?? cluster();
    tx.update('cluster', { ...present, rootCa: { ...present.rootCa, certPem: root.certPem } });
    tx.create('node', selfNode(root.certPem));
    fill(tx);
  });
  control.raft.members = [{ raftId: 1, nodeId: SELF, address: '10.0.0.1:2377', learner: false }];
  control.raft.active = [1];
  const events = new EventBus({ clock: systemClock });
  const closing = new AbortController();
  // The manager's time stands still, but its long lists wait for their turns.
  const turns = setInterval(() => void control.clock.advance(0), 2).unref();
  closing.signal.addEventListener('abort', () => clearInterval(turns));
  void copyClusterEvents({ clock: systemClock, log: silentLogger, events }, control.api, closing.signal);
  const images = new LocalImageStore(
    { clock: systemClock, log: silentLogger, emit: events.emit },
    { directory, insecure: [], defaultRegistry: '', dockerHub },
  );
  await images.start();
  const simulated = new SimulatedNode(control.api);
  const emit = containerEvents({
    emit: events.emit,
    images,
    task: () => undefined,
    containers: () => backend.containers,
  });
  const runtime = await idleRuntime(directory, emit);
  const backend: Backend = backendOf(simulated, images, runtime, directory, events);
  simulated.accessCalls = new AccessCalls({
    store: control.store,
    raft: { readBarrier: () => control.raft.barrier() },
    random: seededRandom(8),
  });
  void backend.accessBook.follow(new AccessFeed(control), closing.signal);
  const app = await buildApi({ backend, log: silentLogger, random: seededRandom(7) });
  return {
    ...control,
    app,
    node: simulated,
    images,
    backend,
    addGrant: async (spec) => {
      await control.store.update((tx) => {
        const self = tx.get('node', SELF) ?? fail();
        const description = self.description ?? fail();
        const engine = { ...description.engine, plugins: FEATURE_PLUGINS };
        tx.update('node', { ...self, description: { ...description, engine } });
      });
      const context = { peer: { kind: 'local' }, signal: closing.signal } as const;
      await simulated.access().addGrant({ ...spec, sshKeys: [], endsAt: 0, createdBy: 'root' }, context);
      while (!backend.accessBook.grants.has(spec.name)) {
        await new Promise((resolve) => setImmediate(resolve));
      }
    },
    close: async () => {
      closing.abort();
      await app.close();
      await backend.auditFiles.settled();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

/** Networks of this node that no container joins. */
function idleNetworks(): UserNetworks {
  return new UserNetworks({
    clock: systemClock,
    log: silentLogger,
    random: seededRandom(5),
    file: { load: async () => [], save: async () => undefined },
    around: () => ['172.18.0.0/16'],
    network: () => Promise.reject(new Error('no network in this test')),
    discard: async () => undefined,
    remembered: () => [],
  });
}

function selfNode(trustRootPem: string) {
  const base = node({ id: SELF, role: 'manager' });
  return {
    ...base,
    description: {
      ...(base.description ?? fail()),
      hostname: 'h1',
      trustRootPem,
    },
    managerStatus: {
      raftId: 1,
      address: '10.0.0.1:2377',
      leader: true,
      reachability: 'reachable' as const,
    },
  };
}

function fail(): never {
  throw new Error('the node of test/support/objects.ts has a description');
}

function backendOf(
  simulated: SimulatedNode,
  images: LocalImageStore,
  runtime: ContainerRuntime,
  root: string,
  events: EventBus,
): Backend {
  const volumes = new LocalVolumes({ clock: systemClock, log: silentLogger, emit: events.emit }, { root });
  const containers = idleContainers(images, runtime, root, volumes);
  const files = new ContainerFiles({ clock: systemClock, runtime, images, volumes });
  const kept = new KeptLogs({ clock: systemClock, log: silentLogger, labelOf: () => undefined }, { root });
  return {
    node: simulated,
    accessBook: new AccessBook({ clock: systemClock, log: silentLogger }),
    auditFiles: new AuditFiles({ clock: systemClock, log: silentLogger }, { directory: join(root, 'audit') }),
    sshProblem: async () => undefined,
    directChannels: { open: () => Promise.reject(new Error('its release has no direct channels')) },
    events,
    volumes,
    mirrorSteps: () => Promise.reject(new Error('this node has no DRBD')),
    volumeMoves: new VolumeMoves({ clock: systemClock, volumes }),
    images,
    daemonId: 'd3m0n1d0000000000000000000',
    version: '0.1.0',
    startedAt: 1_700_000_000_000,
    registries: {
      insecureRegistries: ['10.0.0.5:5000', '10.1.0.0/16'],
      defaultRegistry: '',
      registryMirrors: ['https://mirror.example/'],
      proxy: { http: 'http://me:secret@proxy.example:3128', https: '', none: 'localhost' },
    },
    host: () => ({
      description: selfNode('').description,
      kernelVersion: '6.1.0',
      operatingSystem: 'Debian GNU/Linux 12 (bookworm)',
      osVersion: '12',
      cgroupVersion: '2',
      runtime: 'crun',
      root,
      storageDriver: 'overlay2',
      logDriver: { name: 'json-file', options: {} },
      balancer: 'nftables',
      securityOptions: ['name=seccomp,profile=builtin'],
      controllers: new Set(['cpu', 'cpuset', 'memory', 'pids']),
      limitsSwap: true,
      initProgram: 'tini',
      debug: false,
      warnings: () => [],
    }),
    backups: () => {
      throw new SkeinError('unavailable', 'not-a-manager', 'backups need a real node');
    },
    doctor: () => Promise.reject(new Error('the doctor needs a real node')),
    userNetworks: idleNetworks(),
    containers,
    execs: runtime.execs,
    living: runtime.living,
    outlets: runtime.outlets,
    keepsLogs: () => kept.isOn,
    logSearch: {
      clock: systemClock,
      searchNode: (query, signal) =>
        searchNode({ clock: systemClock, kept, runtime, tasks: () => [] }, query, signal),
    },
    measures: new ContainerMeasures({
      clock: systemClock,
      placesOf: (id) => runtime.living.countersOf(id),
      read: async (places) => new CounterFiles().read(places),
    }),
    figures: () => ({ read: async function* () {} }),
    metrics: async () => Buffer.alloc(0),
    useHistory: new History(),
    clusterImages: loneImages(images),
    imageUsage: () => images.diskUsage(),
    files,
    builder: new Builder(
      { clock: systemClock, random: seededRandom(5), log: silentLogger, images, containers },
      { root, execRoot: root },
    ),
    taskContainers: new TaskContainers({
      clock: systemClock,
      runtime,
      images,
      tasks: () => [],
      startTask: () => undefined,
      addressesOn: () => new Map(),
      networkName: () => undefined,
      describe: () => ({ hostname: 'h1', platform: { os: 'linux', architecture: 'x86_64' } }),
    }),
    containerCounts: () => ({ running: 1, paused: 0, stopped: 2 }),
    localNetworks: () => [],
  };
}
