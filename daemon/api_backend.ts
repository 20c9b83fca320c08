// Offers the daemon's parts to the API. Each group of routes names what it needs in an interface of its own
// (`api/routes.ts` joins them), and finds it here.
import type { Clock } from '../shared/clock.ts';
import type { Random } from '../shared/random.ts';
import { proxySettings } from '../worker/image/registry/proxy.ts';
import { isContainerId } from '../shared/ids.ts';
import type { ContainerCounts } from './api/backend.ts';
import type { Backend } from './api/routes.ts';
import { SKEIN_VERSION } from './api/version.ts';
import { compareWithDocker } from './flags/docker_settings.ts';
import type { DaemonOptions } from './flags/options.ts';
import { settingsPath } from './flags/settings_file.ts';
import type { Host } from './host/host.ts';
import { readHostSummary } from './host/summary.ts';
import type { DaemonParts } from './parts.ts';
import { daemonId } from './root/daemon_id.ts';
import { searchNode } from '../worker/kept_logs/node_search.ts';
import { searchRequests } from '../worker/kept_logs/request_search.ts';
import { mounts } from '../worker/kernel/mounts/mount_table.ts';
import { dataPlaces } from './doctor/data_places.ts';
import { DiskSurvey } from './doctor/disk_survey.ts';
import { diskTools } from './doctor/disk_tools.ts';

export interface ApiBackendDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly host: Host;
  readonly parts: DaemonParts;
  readonly metrics: Backend['metrics'];
}

export async function createApiBackend(
  { clock, random, host, parts, metrics }: ApiBackendDependencies,
  options: DaemonOptions,
): Promise<Backend> {
  const { node, images, volumes, network, userNetworks, containers, taskContainers } = parts;
  const { balancer, describe } = parts;
  const { root, insecureRegistries, defaultRegistry, registryMirrors } = options;
  const { missingParts, ...summary } = await readHostSummary({ clock, host, network }, options);
  const sshProblem = () => parts.sshKeys.problem();
  const isHeld = (name: string) => volumes.holdersOf(name).length > 0;
  const places = async () => dataPlaces(await volumes.list(), isHeld, parts.tasks());
  const disks = new DiskSurvey({ clock, tools: diskTools(clock), mounts, places }, { root });
  return {
    node,
    accessBook: parts.accessBook,
    auditFiles: parts.auditFiles,
    sshProblem,
    images,
    volumes,
    userNetworks,
    containers,
    taskContainers,
    volumeMoves: parts.volumeMoves,
    mirrorSteps: () => parts.mirrors.steps(),
    events: parts.events,
    execs: parts.runtime.execs,
    builder: parts.builder,
    backups: () => parts.backups,
    living: parts.runtime.living,
    outlets: parts.runtime.outlets,
    keepsLogs: () => parts.keptLogs.isOn,
    logSearch: {
      clock,
      searchNode: (query, signal) =>
        (query.requests ? searchRequests : searchNode)(
          {
            clock,
            kept: parts.keptLogs,
            requests: parts.requests,
            runtime: parts.runtime,
            tasks: parts.tasks,
          },
          query,
          signal,
        ),
    },
    files: parts.files,
    directChannels: parts.directChannels,
    measures: parts.measures,
    figures: () => node.figures(),
    metrics,
    useHistory: parts.sampler.history,
    clusterImages: parts.clusterImages,
    imageUsage: () => images.diskUsage(),
    daemonId: await daemonId(root, random),
    version: SKEIN_VERSION,
    startedAt: clock.now(),
    registries: { insecureRegistries, defaultRegistry, registryMirrors, proxy: proxySettings(process.env) },
    host: () => ({
      ...summary,
      // Asks the kernel, and only `info` needs it.
      get description() {
        return describe('');
      },
      root,
      balancer,
      logDriver: options.logDriver,
      warnings: () => [...summary.warnings(), ...parts.runtime.outlets.warnings()],
      debug: options.logLevel === 'debug',
    }),
    doctor: async () => {
      const { Doctor } = await import('./doctor/doctor.ts');
      const proxies = Object.keys(process.env)
        .filter((name) => /_proxy$/i.test(name))
        .map((name) => name.toLowerCase().replace('_', '-'));
      const dockerSettings = () =>
        compareWithDocker(settingsPath('docker', process.env), [...options.given, ...proxies]);
      return new Doctor(
        { clock, node, images, disks, accessLog: parts.accessLog, missingParts, dockerSettings, sshProblem },
        { apiCertificate: options.tls?.cert },
      );
    },
    localNetworks: () => network.views(),
    containerCounts: () => countContainers(parts),
  };
}

function countContainers({ runtime, containers }: DaemonParts): ContainerCounts {
  const statuses = [
    // Containers of tasks. The runtime has an entry for each run of a plain container too.
    ...runtime.list().flatMap(({ id, phase }) => (isContainerId(id) ? [] : [phase])),
    ...containers.list().map((container) => container.view().status),
  ];
  const running = statuses.filter((status) => status === 'running').length;
  const paused = statuses.filter((status) => status === 'paused').length;
  return { running, paused, stopped: statuses.length - running - paused };
}
