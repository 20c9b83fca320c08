// All groups of routes, and all that they need of the daemon. A new group gets a line in both lists.
import type { RouteGroup } from './route_group.ts';
import { absentPartRoutes } from './routes/absent_parts.ts';
import { adviceRoutes } from './routes/advice.ts';
import { archiveRoutes } from './routes/archive.ts';
import { attachRoutes } from './routes/attach.ts';
import { authRoutes } from './routes/auth.ts';
import { backupRoutes } from './routes/backup.ts';
import { clusterImageRoutes } from './routes/cluster_images.ts';
import { clusterVolumeRoutes } from './routes/cluster_volumes.ts';
import type { RemoteBackend } from './remote/remote_containers.ts';
import { type CommitBackend, commitRoutes } from './routes/commit.ts';
import { containerChangeRoutes } from './routes/container_changes.ts';
import { containerListRoutes } from './routes/container_list.ts';
import { type ContainerProcessBackend, containerProcessRoutes } from './routes/container_processes.ts';
import { type ContainerStatsBackend, containerStatsRoutes } from './routes/container_stats.ts';
import { type BuildBackend, buildRoutes } from './routes/build.ts';
import { containerRoutes, type ContainerBackend } from './routes/containers.ts';
import { type DiskUsageBackend, diskUsageRoutes } from './routes/disk_usage.ts';
import { type DoctorBackend, doctorRoutes } from './routes/doctor.ts';
import { dryRunRoutes } from './routes/dry_run.ts';
import { type EventBackend, eventRoutes } from './routes/events.ts';
import { type ExecBackend, execRoutes } from './routes/exec.ts';
import { type FigureBackend, figureRoutes } from './routes/figures.ts';
import { type ImageBackend, imageRoutes } from './routes/images.ts';
import { logRoutes } from './routes/logs.ts';
import { networkCheckRoutes } from './routes/network_check.ts';
import { networkPruneRoutes } from './routes/network_prune.ts';
import { type NetworkBackend, networkRoutes } from './routes/networks.ts';
import { moveRoutes } from './routes/moves.ts';
import { nodeRoutes } from './routes/nodes.ts';
import { rolloutRoutes } from './routes/rollouts.ts';
import { overviewRoutes } from './routes/overview.ts';
import { configRoutes, secretRoutes } from './routes/secrets.ts';
import { portForwardRoutes } from './routes/port_forward.ts';
import { serviceRoutes } from './routes/services.ts';
import { swarmRoutes } from './routes/swarm.ts';
import { type SystemBackend, systemRoutes } from './routes/system.ts';
import { type VolumeBackend, volumeRoutes } from './routes/volumes.ts';

/** `daemon/api_backend.ts` makes it of the daemon's parts. */
export interface Backend
  extends SystemBackend,
    EventBackend,
    DiskUsageBackend,
    DoctorBackend,
    NetworkBackend,
    ImageBackend,
    VolumeBackend,
    ContainerBackend,
    ContainerProcessBackend,
    ContainerStatsBackend,
    FigureBackend,
    BuildBackend,
    ExecBackend,
    RemoteBackend,
    CommitBackend {}

export const ROUTE_GROUPS: readonly RouteGroup<Backend>[] = [
  systemRoutes,
  eventRoutes,
  diskUsageRoutes,
  doctorRoutes,
  dryRunRoutes,
  absentPartRoutes,
  swarmRoutes,
  backupRoutes,
  moveRoutes,
  rolloutRoutes,
  nodeRoutes,
  overviewRoutes,
  serviceRoutes,
  adviceRoutes,
  logRoutes,
  networkRoutes,
  networkPruneRoutes,
  networkCheckRoutes,
  secretRoutes,
  configRoutes,
  imageRoutes,
  clusterImageRoutes,
  authRoutes,
  volumeRoutes,
  clusterVolumeRoutes,
  containerRoutes,
  containerChangeRoutes,
  containerListRoutes,
  containerStatsRoutes,
  figureRoutes,
  containerProcessRoutes,
  attachRoutes,
  buildRoutes,
  execRoutes,
  portForwardRoutes,
  archiveRoutes,
  commitRoutes,
];
