// The daemon's parts, built from its options in the order in which they need each other: images, volumes, containers and
// network of this node, and its life in a cluster. `daemon.ts` starts and stops them, `api_backend.ts` offers them to the API.
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { Clock } from '../shared/clock.ts';
import type { Startable } from '../shared/lifecycle.ts';
import type { Logger } from '../shared/log.ts';
import type { NodeDescription } from '../shared/model/node.ts';
import type { Random } from '../shared/random.ts';
import type { DirectChannels } from '../shared/rpc/channels/direct_channel.ts';
import { ClaimFile } from '../worker/address_claim/claim_file.ts';
import { NodeClaims } from '../worker/address_claim/node_claims.ts';
import { Builder } from '../worker/build/builder.ts';
import { ContainerFiles } from '../worker/container_files/container_files.ts';
import { ContainerMeasures } from '../worker/measures/container_measures.ts';
import { CounterThread } from '../worker/measures/counter_thread.ts';
import type { ClusterImages } from '../worker/image/cluster/cluster_images.ts';
import type { LocalImageStore } from '../worker/image/local_store.ts';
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
import { ContainerRuntime } from '../worker/runtime/runtime.ts';
import type { VolumeUser } from '../worker/volume/api.ts';
import { AllNetworks } from '../worker/user_network/container_addresses.ts';
import { NetworkFile } from '../worker/user_network/network_file.ts';
import { UserNetworks } from '../worker/user_network/user_networks.ts';
import { LocalVolumes } from '../worker/volume/local_volumes.ts';
import { DataMarks } from '../worker/volume/marks/data_marks.ts';
import { DiskMarkStorage } from '../worker/volume/marks/disk_storage.ts';
import { pluginFolders } from '../worker/volume/plugins/discovery.ts';
import { NodeMirrors } from '../worker/volume/mirror/node_mirrors.ts';
import { killHolders, killUsers } from './workload/kill_users.ts';
import { VolumeMoves } from '../worker/volume/move/volume_moves.ts';
import { SKEIN_VERSION } from './api/version.ts';
import { Backups } from './backup/backups.ts';
import type { DaemonOptions } from './flags/options.ts';
import type { Host } from './host/host.ts';
import type { AccessBook } from './access/access_book.ts';
import { AuditFiles } from './access/audit_files.ts';
import type { GrantSocketDependencies } from './access/grant_socket.ts';
import { createSshAccess } from './access/ssh_access.ts';
import type { SshKeys } from './access/ssh_keys.ts';
import { etcFolder } from './flags/settings_file.ts';
import type { SwarmNode } from './node/swarm_node.ts';
import type { AgentParts, AgentView } from './workload/agent.ts';
import { containerEvents } from './workload/container_events.ts';
import { createSampler } from './workload/figures.ts';
import { NodeNetwork } from './workload/node_network.ts';
import { createDatabases } from './workload/databases.ts';
import { TaskContainers } from './workload/task_containers.ts';
import { KeptLogs } from '../worker/kept_logs/kept_logs.ts';
import { RequestFiles } from '../worker/kept_logs/request_files.ts';
import { labelOf } from '../worker/kept_logs/task_label.ts';
import { createImages, layerRepair, shareImages } from './image_parts.ts';
import { createNode } from './node_parts.ts';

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
  readonly mirrors: NodeMirrors;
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
  const mirrors = new NodeMirrors(
    {
      clock,
      random,
      log: volumeLog,
      volumes,
      killUsers: (paths) => killUsers(runtime, paths),
      killHolders: (paths, device) => killHolders(runtime, paths, device),
    },
    options,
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
  const { databases, servers, guardMounts } = createDatabases(
    {
      clock,
      log: volumeLog,
      runtime,
      volumes,
      image: (holder) => images.heldBy(holder),
      task: (taskId) => task(taskId),
      plain: (containerId) => containers.find(containerId)?.record,
    },
    root,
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
      mirrorPlugins: mirrors.plugins(),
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
    mirrors,
    databases,
    servers,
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
    mirrors,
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
      databases,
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

function startOnly(start: () => Promise<void>): Startable {
  return { start, stop: async () => undefined };
}

function livingUsers(runtime: ContainerRuntime): readonly VolumeUser[] {
  return runtime
    .list()
    .filter(({ exit }) => exit === undefined)
    .map(({ id, mounts }) => ({ id, sources: mounts.map(({ source }) => source) }));
}
