// What a client asks before anything else: ping, version, info.
import { arch, platform, totalmem, cpus } from 'node:os';
import type { FastifyInstance, FastifyReply } from 'fastify';
import { systemClock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { CDI_FOLDERS } from '../../../worker/runtime/host/cdi.ts';
import type { ClusterBackend, ContainerCounts, HostFacts, LocalNode, RegistryBackend } from '../backend.ts';
import { timestamp } from '../fields.ts';
import { writeRegistries } from './json/registries.ts';
import { writeResourceSet } from '../swarm/json/service.ts';
import { writeClusterInfo } from '../swarm/json/swarm.ts';
import { readProcessFacts } from '../../host/process_facts.ts';
import type { ImageStore } from '../../../worker/image/api.ts';
import { limited } from '../limited.ts';
import { callContext } from '../request.ts';
import type { EventBackend } from './events.ts';
import { API_VERSION, MIN_API_VERSION } from '../version.ts';
import { LOG_DRIVERS } from '../../../shared/logging/log_driver.ts';
import { countNodes } from '../swarm/paged_lists.ts';

export interface SystemBackend extends ClusterBackend, EventBackend {
  readonly images: ImageStore;
  readonly daemonId: Id;
  readonly version: string;
  readonly registries: RegistryBackend;
  host(): HostFacts;
  containerCounts(): ContainerCounts;
}

export function systemRoutes(app: FastifyInstance, backend: SystemBackend): void {
  app.route({
    method: ['GET', 'HEAD'],
    url: '/_ping',
    handler: (_request, reply) =>
      reply
        .headers({
          'builder-version': '1',
          swarm: swarmHeader(backend.node.status()),
          'cache-control': 'no-cache, no-store, must-revalidate',
          pragma: 'no-cache',
        })
        .type('text/plain; charset=utf-8')
        .send('OK'),
  });
  app.get('/version', () => versionAnswer(backend));
  app.get('/info', (_request, reply) => infoAnswer(backend, reply));
}

/** The docker command hides its swarm commands by this header. */
function swarmHeader(node: LocalNode): string {
  return node.state === 'active' ? `active/${node.controlAvailable ? 'manager' : 'worker'}` : node.state;
}

function versionAnswer(backend: SystemBackend): Record<string, unknown> {
  const { kernelVersion } = backend.host();
  const details = {
    ApiVersion: API_VERSION,
    MinAPIVersion: MIN_API_VERSION,
    Os: platform(),
    Arch: goArch(),
    KernelVersion: kernelVersion,
  };
  return {
    Platform: { Name: `skein ${backend.version}` },
    Components: [
      {
        Name: 'Engine',
        Version: backend.version,
        Details: { ...details, Experimental: 'false', GitCommit: '', GoVersion: '', BuildTime: '' },
      },
    ],
    Version: backend.version,
    ...details,
    GitCommit: '',
    GoVersion: '',
    BuildTime: '',
  };
}

function goArch(): string {
  const known: Readonly<Record<string, string>> = { x64: 'amd64', ia32: '386' };
  return known[arch()] ?? arch();
}

async function infoAnswer(backend: SystemBackend, reply: FastifyReply): Promise<Record<string, unknown>> {
  const host = backend.host();
  const { description } = host;
  const counts = backend.containerCounts();
  const facts = await readProcessFacts();
  const limits = (controller: string): boolean => host.controllers.has(controller);
  return {
    ID: backend.daemonId,
    Containers: counts.running + counts.paused + counts.stopped,
    ContainersRunning: counts.running,
    ContainersPaused: counts.paused,
    ContainersStopped: counts.stopped,
    Images: backend.images.list().length,
    Driver: host.storageDriver,
    DriverStatus: [['Balancer', host.balancer]],
    Plugins: {
      Volume: description.engine.plugins.filter(({ type }) => type === 'Volume').map(({ name }) => name),
      Network: ['bridge', 'host', 'ipvlan', 'macvlan', 'null', 'overlay'],
      Authorization: [],
      Log: LOG_DRIVERS,
    },
    MemoryLimit: limits('memory'),
    SwapLimit: host.limitsSwap,
    CpuCfsPeriod: limits('cpu'),
    CpuCfsQuota: limits('cpu'),
    CPUShares: limits('cpu'),
    CPUSet: limits('cpuset'),
    PidsLimit: limits('pids'),
    // The first network of containers switches it on. Docker's commands before 23.0 would warn until then.
    IPv4Forwarding: true,
    Debug: host.debug,
    NFd: facts.openFiles,
    // Docker's commands before 23.0 warn about these when they are missing: cgroup v2 has no such switch, and
    // a routed network does not pass the bridge filter.
    OomKillDisable: host.cgroupVersion === '1',
    BridgeNfIptables: true,
    BridgeNfIp6tables: true,
    NGoroutines: facts.activities,
    SystemTime: timestamp(Date.now()),
    LoggingDriver: host.logDriver.name,
    CgroupDriver: 'cgroupfs',
    CgroupVersion: host.cgroupVersion,
    NEventsListener: backend.events.readerCount,
    KernelVersion: host.kernelVersion,
    OperatingSystem: host.operatingSystem,
    OSVersion: host.osVersion,
    OSType: platform(),
    Architecture: description.platform.architecture,
    ...writeRegistries(backend.registries),
    NCPU: cpus().length,
    MemTotal: totalmem(),
    GenericResources: writeResourceSet(host.description.resources)['GenericResources'] ?? [],
    DockerRootDir: host.root,
    Name: host.description.hostname,
    Labels: Object.entries(host.description.engine.labels).map(([key, value]) => `${key}=${value}`),
    ExperimentalBuild: false,
    ServerVersion: backend.version,
    Runtimes: Object.fromEntries(
      [host.runtime, host.otherRuntime ?? host.runtime].map((name) => [name, { path: name }]),
    ),
    DefaultRuntime: host.runtime,
    Swarm: await swarmInfo(backend, reply),
    LiveRestoreEnabled: true,
    Isolation: '',
    InitBinary: host.initProgram,
    ContainerdCommit: { ID: '' },
    RuncCommit: { ID: '' },
    InitCommit: { ID: '' },
    CDISpecDirs: CDI_FOLDERS,
    SecurityOptions: host.securityOptions,
    Warnings: host.warnings(),
  };
}

/** `info` waits this long for managers that may have lost their majority, in ms. */
const SWARM_INFO_MS = 3_000;

async function swarmInfo(backend: SystemBackend, reply: FastifyReply): Promise<Record<string, unknown>> {
  const node = backend.node.status();
  const local = {
    NodeID: node.nodeId,
    NodeAddr: node.nodeAddress,
    LocalNodeState: node.state,
    ControlAvailable: node.controlAvailable,
    Error: node.error,
    RemoteManagers:
      node.remoteManagers.length === 0
        ? null
        : node.remoteManagers.map((manager) => ({ NodeID: manager.nodeId, Addr: manager.address })),
  };
  if (!node.controlAvailable) {
    return local;
  }
  try {
    const context = limited(systemClock, callContext(reply), SWARM_INFO_MS);
    const control = backend.node.control();
    const [cluster, counts] = await Promise.all([control.getCluster(context), countNodes(control, context)]);
    return {
      ...local,
      Nodes: counts.nodes,
      Managers: counts.managers,
      Cluster: writeClusterInfo(cluster),
    };
  } catch (error) {
    // `info` must answer without a leader too, because people look there for the reason.
    return { ...local, Error: error instanceof SkeinError ? error.message : 'the managers do not answer' };
  }
}
