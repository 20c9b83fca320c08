// The daemon's parts, built from its options in the order in which they need each other: images, volumes, containers and
// network of this node, and its life in a cluster. `daemon.ts` starts and stops them, `api_backend.ts` offers them to the API.
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { Clock } from '../shared/clock.ts';
import { Enrolment } from '../shared/enrolment/enrolment.ts';
import { assert, errorMessage } from '../shared/errors.ts';
import type { CurrentIdentity } from '../shared/identity/identity.ts';
import type { Startable } from '../shared/lifecycle.ts';
import type { Logger } from '../shared/log.ts';
import type { NodeDescription } from '../shared/model/node.ts';
import type { Random } from '../shared/random.ts';
import { DirectChannels } from '../shared/rpc/channels/direct_channel.ts';
import { caMethods } from '../shared/wire/methods/ca.ts';
import { ClaimFile } from '../worker/address_claim/claim_file.ts';
import { NodeClaims } from '../worker/address_claim/node_claims.ts';
import { Builder } from '../worker/build/builder.ts';
import { ContainerFiles } from '../worker/container_files/container_files.ts';
import { ContainerMeasures } from '../worker/measures/container_measures.ts';
import { CounterThread } from '../worker/measures/counter_thread.ts';
import { type ClusterImages, createClusterImages } from '../worker/image/cluster/cluster_images.ts';
import { DiskKeeper } from '../worker/image/cluster/disk_keeper.ts';
import { LocalImageStore } from '../worker/image/local_store.ts';
import { proxySettings } from '../worker/image/registry/proxy.ts';
import { trustOptions } from '../worker/image/registry/trust.ts';
import { UnpackThread } from '../worker/image/layers/unpack_thread.ts';
import { homeNamespace } from '../worker/kernel/namespace.ts';
import type { Sampler } from '../worker/measures/sampler.ts';
import { chooseBalancer } from '../worker/network/balance/balancer_choice.ts';
import { readHostNetworks } from '../worker/network/host/host_networks.ts';
import { EventBus } from '../worker/events/event_bus.ts';
import { Containers } from '../worker/plain_container/containers.ts';
import { makeFirstFiles } from '../worker/plain_container/files/first_files.ts';
import { AccessLog } from '../worker/proxy/access_log/access_log.ts';
import type { DomainProxy } from '../worker/proxy/api.ts';
import { HaproxyDriver } from '../worker/proxy/driver.ts';
import { checkContainer } from '../worker/runtime/container_check.ts';
import { DockerPaths } from '../worker/runtime/host/docker_paths.ts';
import { describeHost } from '../worker/runtime/host/host_facts.ts';
import type { MountGuard } from '../worker/runtime/api.ts';
import { ContainerRuntime } from '../worker/runtime/runtime.ts';
import type { VolumeUser } from '../worker/volume/api.ts';
import { AllNetworks } from '../worker/user_network/container_addresses.ts';
import { NetworkFile } from '../worker/user_network/network_file.ts';
import { UserNetworks } from '../worker/user_network/user_networks.ts';
import { LocalVolumes } from '../worker/volume/local_volumes.ts';
import { DataMarks } from '../worker/volume/marks/data_marks.ts';
import { DiskMarkStorage } from '../worker/volume/marks/disk_storage.ts';
import { pluginFolders } from '../worker/volume/plugins/discovery.ts';
import { VolumeMoves } from '../worker/volume/move/volume_moves.ts';
import { SKEIN_VERSION } from './api/version.ts';
import { Backups } from './backup/backups.ts';
import type { DaemonOptions } from './flags/options.ts';
import type { Host } from './host/host.ts';
import { AccessBook } from './access/access_book.ts';
import { AuditFiles } from './access/audit_files.ts';
import type { GrantSocketDependencies } from './access/grant_socket.ts';
import { createSshAccess } from './access/ssh_access.ts';
import type { SshKeys } from './access/ssh_keys.ts';
import { etcFolder } from './flags/settings_file.ts';
import { copyClusterEvents } from './node/cluster_events.ts';
import { connectLocalManager, withFollowers } from './node/local_manager.ts';
import { ManagerProcess } from './node/manager_process.ts';
import { SwarmNode } from './node/swarm_node.ts';
import { type AgentParts, type AgentView, createAgent, endRemains } from './workload/agent.ts';
import { containerEvents } from './workload/container_events.ts';
import { createSampler } from './workload/figures.ts';
import { NodeNetwork } from './workload/node_network.ts';
import { guardServers } from './workload/server_guard.ts';
import { TaskContainers } from './workload/task_containers.ts';
import { KeptLogs } from '../worker/kept_logs/kept_logs.ts';
import { RequestFiles } from '../worker/kept_logs/request_files.ts';
import { labelOf } from '../worker/kept_logs/task_label.ts';

/** Docker Hub's API and search. Only these lines name them. Everything else, tests too, is told where Docker Hub is. */
const DOCKER_HUB_API = 'registry-1.docker.io';
const DOCKER_HUB_SEARCH = 'index.docker.io';

/** Where Docker's users keep the certificates of their registries. */
const DOCKER_CERTIFICATES = '/etc/docker/certs.d';

export interface PartsDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly host: Host;
  /** Path of the API's socket. Containers that mount Docker's socket get this one. */
  readonly socketPath: string;
  /** Serves a client of that manager, which reaches this node through the agent's session. */
  readonly acceptChannel: AgentParts['acceptChannel'];
  /** Serves the user of a grant, who has come by ssh. */
  readonly acceptGrant: GrantSocketDependencies['serve'];
}

export interface DaemonParts {
  readonly events: EventBus;
  readonly accessBook: AccessBook;
  readonly sshKeys: SshKeys;
  readonly auditFiles: AuditFiles;
  readonly images: LocalImageStore;
  readonly clusterImages: ClusterImages;
  readonly volumes: LocalVolumes;
  readonly volumeMoves: VolumeMoves;
  readonly runtime: ContainerRuntime;
  readonly keptLogs: KeptLogs;
  readonly requests: RequestFiles;
  readonly accessLog: AccessLog;
  readonly tasks: AgentView['tasks'];
  readonly measures: ContainerMeasures;
  readonly sampler: Sampler;
  readonly unsentStates: AgentView['unsentStates'];
  readonly network: NodeNetwork;
  readonly userNetworks: UserNetworks;
  readonly proxy: DomainProxy;
  readonly containers: Containers;
  readonly taskContainers: TaskContainers;
  readonly files: ContainerFiles;
  readonly builder: Builder;
  readonly backups: Backups;
  readonly node: SwarmNode;
  readonly directChannels: DirectChannels;
  /** The program that balances virtual addresses. */
  readonly balancer: 'ipvs' | 'nft';
  /** What this node tells about itself. @param trustRootPem root certificate of its cluster, or empty */
  readonly describe: (trustRootPem: string) => NodeDescription;
  /** What starts before the API, in this order. */
  readonly beforeApi: readonly Startable[];
  /** What starts after the API, in this order. */
  readonly afterApi: readonly Startable[];
}

export function createParts(dependencies: PartsDependencies, options: DaemonOptions): DaemonParts {
  const { clock, random, log, host } = dependencies;
  const { root, execRoot } = options;
  const events = new EventBus({ clock });
  const images = createImages(dependencies, events, options);
  const { clusterImages, diskKeeper } = shareImages(dependencies, images, (): SwarmNode => node, options);
  const volumeLog = log.child({ part: 'volume' });
  const volumes = new LocalVolumes(
    { clock, log: volumeLog, emit: events.emit },
    { root, pluginFolders: pluginFolders(etcFolder(process.env)) },
  );
  const storage = new DiskMarkStorage({ log: volumeLog, volumes }, { root });
  const marks = new DataMarks({ clock, log: volumeLog, storage });
  // A balancer that the kernel lacks is refused now, not when the node enters a cluster.
  const balancer = chooseBalancer(options.balancer, homeNamespace()).program;
  const confinement = confinementOf(dependencies, options);
  const keptLogs: KeptLogs = new KeptLogs(
    {
      clock,
      log: log.child({ part: 'kept logs' }),
      labelOf: (id) => {
        const found = task(id);
        return found ? labelOf(found, runtime.get(id)?.logDetails) : requests.labelOf(id);
      },
    },
    { root },
  );
  const proxyLog = log.child({ part: 'proxy' });
  const requests: RequestFiles = new RequestFiles({ clock, log: proxyLog, kept: keptLogs }, { root });
  const accessLog = new AccessLog({ clock, log: proxyLog, keeper: requests });
  const runtime: ContainerRuntime = new ContainerRuntime(
    {
      clock,
      random,
      log: log.child({ part: 'runtime' }),
      ...confinement,
      logKeeper: keptLogs,
      emit: containerEvents({
        emit: events.emit,
        images,
        containers: () => containers,
        task: (id) => task(id),
      }),
    },
    {
      root,
      execRoot,
      cgroupParent: options.cgroupParent,
      logDriver: options.logDriver,
      ulimits: options.ulimits,
    },
  );
  const { measures, counting } = createMeasures(clock, runtime);
  const sampler = createSampler({ clock, log, runtime }, root);
  const claims = createClaims(dependencies, root);
  const userNetworks: UserNetworks = new UserNetworks(
    {
      clock,
      random,
      log: log.child({ part: 'network' }),
      emit: events.emit,
      file: new NetworkFile({ log }, { path: join(root, 'networks.json') }),
      around: () => [...readHostNetworks(homeNamespace()), ...clusterSubnets(network)],
      network: () => network.started(),
      discard: (networkId) => network.discard(networkId),
      remembered: (networkId) => containers.lastAddresses(networkId),
    },
    options,
  );
  const network: NodeNetwork = new NodeNetwork(
    {
      clock,
      log: log.child({ part: 'network' }),
      emit: events.emit,
      remap: host.remap,
      survivors: () => containers.survivors(),
      ownViews: (survivors, isInKernel) => userNetworks.takeUp(survivors, isInKernel),
      beforeLeave: () => containers.stopOnOverlays(),
    },
    { execRoot, balancer, dns: options.dns, mtu: options.mtu },
  );
  const guardMounts: MountGuard = (id, mounts) =>
    guardServers(
      {
        containers: () => runtime.list(),
        image: (holder) => images.heldBy(holder),
        task: (taskId) => task(taskId),
        plain: (containerId) => containers.find(containerId)?.record,
      },
      id,
      mounts,
    );
  const containers: Containers = new Containers(
    {
      clock,
      random,
      runtime,
      images,
      volumes,
      guardMounts,
      addresses: new AllNetworks({ networks: userNetworks, cluster: claims }),
      log: log.child({ part: 'container' }),
      network: () => network.started(),
      taskContainer: (reference) => taskContainers.find(reference)?.view(),
      check: (plan) => checkContainer(confinement, plan),
      makeFirstFiles,
    },
    { root },
  );
  const describe = (trustRootPem: string): NodeDescription =>
    describeHost(host.facts, {
      version: SKEIN_VERSION,
      labels: options.labels,
      trustRootPem,
      generic: options.genericResources,
      networks: readHostNetworks(homeNamespace()),
      volumePlugins: volumes.plugins.names(),
    });
  const proxy = new HaproxyDriver(
    { clock, log: proxyLog, accessLog },
    { directory: join(execRoot, 'proxy') },
  );
  const agentParts: AgentParts = {
    clock,
    random,
    log: log.child({ part: 'agent' }),
    images: clusterImages,
    volumes,
    marks,
    guardMounts,
    runtime,
    keptLogs,
    requests,
    sampler,
    claims,
    network,
    proxy,
    userNetworks,
    describe,
    acceptChannel: dependencies.acceptChannel,
  };
  const { node, accessBook, directChannels, tasks, task, startTask, unsentStates } = createNode(
    agentParts,
    events,
    log,
    options,
  );
  const taskContainers: TaskContainers = new TaskContainers({
    clock,
    runtime,
    images,
    tasks,
    startTask,
    networkName: (networkId) => network.nameOf(networkId),
    addressesOn: (networkId) => network.addressesOn(networkId),
    describe: () => ({
      hostname: hostname(),
      platform: { architecture: host.facts.architecture, os: 'linux' },
    }),
  });
  const files = new ContainerFiles({ clock, runtime, images, volumes });
  const builder = new Builder({ clock, random, log, images, containers }, { root, execRoot });
  const backups = new Backups(
    { clock, random, log: log.child({ part: 'backup' }), node, runtime, volumes, marks, images },
    options,
  );
  const auditFiles = new AuditFiles({ clock, log }, { directory: join(root, 'audit') });
  const { grantSocket, sshKeys } = createSshAccess(
    {
      clock,
      log: log.child({ part: 'access' }),
      book: accessBook,
      requireManager: () => node.control(),
      serve: dependencies.acceptGrant,
    },
    { execRoot, etc: etcFolder(process.env) },
  );
  return {
    events,
    images,
    volumes,
    volumeMoves: new VolumeMoves({ clock, volumes }),
    runtime,
    keptLogs,
    requests,
    accessLog,
    tasks,
    measures,
    network,
    userNetworks,
    proxy,
    containers,
    taskContainers,
    node,
    accessBook,
    sshKeys,
    auditFiles,
    directChannels,
    sampler,
    unsentStates,
    balancer,
    describe,
    clusterImages,
    files,
    builder,
    backups,
    beforeApi: [
      counting,
      sampler,
      startOnly(() => images.start()),
      keptLogs,
      requests,
      runtime,
      files,
      startOnly(() => volumes.takeUp(livingUsers(runtime))),
      volumes.plugins,
      marks,
      claims,
      userNetworks,
      network,
      containers,
      builder,
      proxy,
      node,
      backups,
      { start: async () => undefined, stop: () => auditFiles.settled() },
      startOnly(() =>
        accessBook.catchUp(() => accessBook.standing === 'known' || !node.status().controlAvailable),
      ),
    ],
    afterApi: [
      grantSocket,
      sshKeys,
      layerRepair(images, log),
      diskKeeper,
      startOnly(async () => claims.settle()),
    ],
  };
}

function createMeasures(clock: Clock, runtime: ContainerRuntime) {
  const entry = join(import.meta.dirname, '..', 'worker', 'measures', 'counter_worker.js');
  const thread = new CounterThread({ clock }, { entry });
  const placesOf = (id: string) => runtime.living.countersOf(id);
  const counting: Startable = { start: async () => undefined, stop: async () => thread.stop() };
  return { measures: new ContainerMeasures({ clock, placesOf, read: thread.read }), counting };
}

function createImages(
  { clock, log }: PartsDependencies,
  events: EventBus,
  options: DaemonOptions,
): LocalImageStore {
  const unpacking = new UnpackThread(
    { clock },
    { entry: join(import.meta.dirname, '..', 'worker', 'image', 'unpack_worker.js') },
  );
  return new LocalImageStore(
    { clock, log: log.child({ part: 'image' }), unpack: unpacking.unpack, emit: events.emit },
    {
      directory: join(options.root, 'image'),
      insecure: options.insecureRegistries,
      defaultRegistry: options.defaultRegistry,
      dockerHub: DOCKER_HUB_API,
      dockerHubSearch: DOCKER_HUB_SEARCH,
      mirrors: options.registryMirrors,
      proxy: proxySettings(process.env),
      trust: trustOptions(process.env, DOCKER_CERTIFICATES),
    },
  );
}

function shareImages(
  { clock, random, log }: PartsDependencies,
  store: LocalImageStore,
  node: () => SwarmNode,
  options: DaemonOptions,
) {
  const dependencies = {
    clock,
    random,
    store,
    log: log.child({ part: 'image' }),
    ownManager: () => node().imageCatalog(),
    selfId: () => node().status().nodeId,
    isInCluster: () => node().status().state !== 'inactive',
  };
  const clusterImages = createClusterImages(dependencies, options);
  const { leader } = clusterImages;
  return { clusterImages, diskKeeper: new DiskKeeper({ ...dependencies, leader }, options.diskPolicy) };
}

/** How containers are kept apart from the host, and what they see at Docker's own paths. */
function confinementOf({ host, socketPath }: PartsDependencies, options: DaemonOptions) {
  const { root, execRoot, dockerPaths } = options;
  return {
    host: host.facts,
    appArmor: host.appArmor,
    programs: host.programs,
    remap: host.remap,
    ...(dockerPaths !== 'none' && {
      dockerPaths: new DockerPaths({ socket: socketPath, root, execRoot }),
    }),
  };
}

/** Subnets of the cluster's networks that this node takes part in. */
function clusterSubnets(network: NodeNetwork): readonly string[] {
  return network.views().flatMap(({ subnets }) => subnets.map(({ subnet }) => subnet));
}

function createClaims({ clock, random, log: all }: PartsDependencies, root: string): NodeClaims {
  const log = all.child({ part: 'attachment' });
  const file = new ClaimFile({ log }, { path: join(root, 'attachments.json') });
  return new NodeClaims({ clock, random, log, file });
}

/** @returns the node, and the tasks of the agent that it runs now */
function createNode(
  agentParts: AgentParts,
  events: EventBus,
  log: Logger,
  options: DaemonOptions,
): AgentView & Pick<DaemonParts, 'node' | 'directChannels' | 'accessBook'> {
  const { clock, random, describe } = agentParts;
  const { root, execRoot, logLevel, dataPathPort } = options;
  let current: AgentView | undefined;
  let member: CurrentIdentity | undefined;
  const directChannels = new DirectChannels({
    clock,
    random,
    open: (nodeId) => node.openChannel(nodeId),
    identity: () => {
      assert(member !== undefined, 'a node with channels is in a cluster');
      return member;
    },
  });
  const accessBook = new AccessBook({ clock, log });
  const node: SwarmNode = new SwarmNode(
    {
      clock,
      random,
      log: log.child({ part: 'node' }),
      enrolment: new Enrolment({ clock, random, caMethods }),
      createAgent: (identity, state) => {
        const agent = createAgent(agentParts, { root, identity, state });
        [current, member] = [agent, identity];
        return agent;
      },
      describe: () => describe(''),
      endRemains: () => endRemains(agentParts, { root }),
      onNoManager: () => accessBook.clear(),
      createManager: (listeners) =>
        new ManagerProcess(
          { clock, log, takeDirect: (ticket, socket) => directChannels.take(ticket, socket) },
          { entry: join(import.meta.dirname, '..', 'manager', 'main.js'), ...listeners },
        ),
      connectLocal: (socket) =>
        withFollowers(connectLocalManager(clock, socket), [
          ({ control }, signal) => copyClusterEvents({ clock, log, events }, control, signal),
          ({ accessFeed }, signal) => accessBook.follow(accessFeed, signal),
        ]),
    },
    { root, managerSocket: join(execRoot, 'manager.sock'), logLevel, dataPathPort },
  );
  return {
    node,
    accessBook,
    directChannels,
    tasks: () => current?.tasks() ?? [],
    task: (id) => current?.task(id),
    startTask: (id) => current?.startTask(id),
    unsentStates: () => current?.unsentStates() ?? 0,
  };
}

/** Checks the configs of images, and the layers that earlier versions unpacked, while the daemon works. */
function layerRepair(images: LocalImageStore, log: Logger): Startable {
  const ending = new AbortController();
  return {
    start: async () => {
      Promise.all([images.checkConfigs(ending.signal), images.repairLayers(ending.signal)]).catch(
        (error: unknown) => {
          if (!ending.signal.aborted) {
            log.warn({ error: errorMessage(error) }, 'cannot check the stored images');
          }
        },
      );
    },
    stop: async () => ending.abort(),
  };
}

function startOnly(start: () => Promise<void>): Startable {
  return { start, stop: async () => undefined };
}

function livingUsers(runtime: ContainerRuntime): readonly VolumeUser[] {
  return runtime
    .list()
    .filter(({ exit }) => exit === undefined)
    .map(({ id, mounts }) => ({ id, sources: mounts.map(({ source }) => source) }));
}
