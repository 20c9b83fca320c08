// All groups of routes, and all that they need of the daemon. A new group gets a line in both lists.
import type { RouteGroup } from './route_group.ts';
import { absentPartRoutes } from './system/absent_parts.ts';
import { type AccessBackend, accessRoutes } from './access/grants.ts';
import type { AuditBackend } from './audit/recorder.ts';
import { auditRoutes } from './audit/routes.ts';
import { adviceRoutes } from './swarm/advice.ts';
import { archiveRoutes } from './containers/archive.ts';
import { attachRoutes } from './containers/attach.ts';
import { authRoutes } from './images/auth.ts';
import { backupRoutes } from './swarm/backup.ts';
import { type BackupBackend, resticRoutes } from './backups/backups.ts';
import { certificateRoutes } from './swarm/certificates.ts';
import { clusterImageRoutes } from './images/cluster_images.ts';
import { clusterVolumeRoutes } from './volumes/cluster_volumes.ts';
import type { RemoteBackend } from './remote/remote_containers.ts';
import { type CommitBackend, commitRoutes } from './images/commit.ts';
import { containerChangeRoutes } from './containers/container_changes.ts';
import { containerListRoutes } from './containers/container_list.ts';
import { type ContainerProcessBackend, containerProcessRoutes } from './containers/container_processes.ts';
import { type ContainerStatsBackend, containerStatsRoutes } from './containers/container_stats.ts';
import { type BuildBackend, buildRoutes } from './images/build.ts';
import { containerRoutes, type ContainerBackend } from './containers/containers.ts';
import { type DiskUsageBackend, diskUsageRoutes } from './system/disk_usage.ts';
import { alertRoutes } from './alerts/alerts.ts';
import { type DoctorBackend, doctorRoutes } from './system/doctor.ts';
import { dryRunRoutes } from './swarm/dry_run.ts';
import { type EventBackend, eventRoutes } from './system/events.ts';
import { type ExecBackend, execRoutes } from './containers/exec.ts';
import { type FigureBackend, figureRoutes } from './system/figures.ts';
import { type ImageBackend, imageRoutes } from './images/images.ts';
import { logRoutes } from './swarm/logs.ts';
import { networkCheckRoutes } from './networks/network_check.ts';
import { networkPruneRoutes } from './networks/network_prune.ts';
import { type NetworkBackend, networkRoutes } from './networks/networks.ts';
import { moveRoutes } from './swarm/moves.ts';
import { nodeRoutes } from './swarm/nodes.ts';
import { rolloutRoutes } from './swarm/rollouts.ts';
import { overviewRoutes } from './swarm/overview.ts';
import { configRoutes, secretRoutes } from './swarm/secrets.ts';
import { portForwardRoutes } from './containers/port_forward.ts';
import { serviceRoutes } from './swarm/services.ts';
import { stackRoutes } from './stacks/stacks.ts';
import { swarmRoutes } from './swarm/swarm.ts';
import { type SystemBackend, systemRoutes } from './system/system.ts';
import { nodeVolumeRoutes, type VolumeBackend, volumeRoutes } from './volumes/volumes.ts';
import { operationRoutes } from './operations/operations.ts';
import { dataMoveRoutes } from './volumes/data_moves.ts';
import { type MirrorStepBackend, mirrorStepRoutes } from './volumes/mirror_steps.ts';
import { mirrorRoutes } from './volumes/mirrors.ts';
import { type MoveStepBackend, moveStepRoutes } from './volumes/move_steps.ts';
import { type LogSearchBackend, logSearchRoutes } from './logs/routes.ts';

/** `daemon/api_backend.ts` makes it of the daemon's parts. */
export interface Backend
  extends SystemBackend,
    AccessBackend,
    EventBackend,
    DiskUsageBackend,
    DoctorBackend,
    NetworkBackend,
    ImageBackend,
    VolumeBackend,
    MoveStepBackend,
    MirrorStepBackend,
    ContainerBackend,
    ContainerProcessBackend,
    ContainerStatsBackend,
    FigureBackend,
    BuildBackend,
    AuditBackend,
    BackupBackend,
    ExecBackend,
    LogSearchBackend,
    RemoteBackend,
    CommitBackend {}

export const ROUTE_GROUPS: readonly RouteGroup<Backend>[] = [
  systemRoutes,
  eventRoutes,
  diskUsageRoutes,
  doctorRoutes,
  accessRoutes,
  auditRoutes,
  alertRoutes,
  dryRunRoutes,
  absentPartRoutes,
  swarmRoutes,
  backupRoutes,
  resticRoutes,
  moveRoutes,
  rolloutRoutes,
  nodeRoutes,
  overviewRoutes,
  serviceRoutes,
  adviceRoutes,
  logRoutes,
  logSearchRoutes,
  networkRoutes,
  networkPruneRoutes,
  networkCheckRoutes,
  secretRoutes,
  certificateRoutes,
  configRoutes,
  imageRoutes,
  clusterImageRoutes,
  authRoutes,
  volumeRoutes,
  nodeVolumeRoutes,
  clusterVolumeRoutes,
  dataMoveRoutes,
  operationRoutes,
  stackRoutes,
  moveStepRoutes,
  mirrorRoutes,
  mirrorStepRoutes,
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
