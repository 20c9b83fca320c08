// What every role sees of one node: its facts, containers, volumes, images and events. Pure.
import type { DatedEvent } from '../../../../worker/events/api.ts';
import { ATTACHED_NETWORK, HEALTHCHECK, MOUNT, SWARM, TASK_SPEC } from './cluster.ts';
import { isPublicLabel, LABELS } from './labels.ts';
import { eachValue, entries, fields, masked } from './shape.ts';

export const INFO = fields(
  `ID Containers ContainersRunning ContainersPaused ContainersStopped Images Driver DriverStatus Plugins MemoryLimit
   SwapLimit CpuCfsPeriod CpuCfsQuota CPUShares CPUSet PidsLimit IPv4Forwarding Debug NFd OomKillDisable
   BridgeNfIptables BridgeNfIp6tables NGoroutines SystemTime LoggingDriver CgroupDriver CgroupVersion NEventsListener
   KernelVersion OperatingSystem OSVersion OSType Architecture IndexServerAddress NCPU MemTotal GenericResources
   DockerRootDir Name Labels ExperimentalBuild ServerVersion Runtimes DefaultRuntime LiveRestoreEnabled Isolation
   InitBinary ContainerdCommit RuncCommit InitCommit CDISpecDirs SecurityOptions Warnings NoProxy`,
  {
    HttpProxy: masked,
    HttpsProxy: masked,
    RegistryConfig: fields('InsecureRegistryCIDRs', {
      IndexConfigs: eachValue(fields('Name Secure Official', { Mirrors: masked })),
      Mirrors: masked,
    }),
    Swarm: fields('NodeID NodeAddr LocalNodeState ControlAvailable Error RemoteManagers Nodes Managers', {
      Cluster: SWARM,
    }),
  },
);

const NETWORK_SETTINGS = fields('Ports', {
  Networks: eachValue(
    fields(
      `IPAMConfig Links Aliases NetworkID EndpointID Gateway GwPriority IPAddress IPPrefixLen IPv6Gateway
       GlobalIPv6Address GlobalIPv6PrefixLen MacAddress DNSNames`,
      { DriverOpts: masked },
    ),
  ),
});

const MOUNT_POINT = fields('Type Name Driver Source Destination Mode RW Propagation');

/** Of a container or an image. */
const CONFIG = fields(
  `Hostname Domainname User AttachStdin AttachStdout AttachStderr ExposedPorts Tty OpenStdin StdinOnce Image Volumes
   WorkingDir StopSignal StopTimeout`,
  { Env: masked, Entrypoint: masked, Cmd: masked, Healthcheck: HEALTHCHECK, Labels: LABELS },
);

export const LISTED_CONTAINER = fields(
  'Id Names Image ImageID Created Ports State Status Health SizeRw SizeRootFs',
  {
    Command: masked,
    Labels: LABELS,
    HostConfig: fields('NetworkMode'),
    NetworkSettings: NETWORK_SETTINGS,
    Mounts: MOUNT_POINT,
  },
);

/** If a task's id names the container, the answer also has the fields of that task. */
export const CONTAINER = fields(
  `Id Created Image Name RestartCount Driver Platform AppArmorProfile SizeRw SizeRootFs
   Version CreatedAt UpdatedAt ServiceID Slot NodeID Status DesiredState`,
  {
    Path: masked,
    Args: masked,
    State: fields('Status Running Paused Restarting OOMKilled Dead Pid ExitCode StartedAt FinishedAt', {
      Error: masked,
      Health: fields('Status FailingStreak', { Log: fields('Start End ExitCode', { Output: masked }) }),
    }),
    HostConfig: fields(
      `NetworkMode PortBindings RestartPolicy AutoRemove CapAdd CapDrop Privileged ReadonlyRootfs Memory NanoCpus
       PidsLimit Ulimits`,
      { LogConfig: fields('Type', { Config: masked }), Mounts: MOUNT },
    ),
    Mounts: MOUNT_POINT,
    Config: CONFIG,
    NetworkSettings: NETWORK_SETTINGS,
    Labels: LABELS,
    Spec: TASK_SPEC,
    NetworksAttachments: fields('Addresses', { Network: ATTACHED_NETWORK }),
  },
);

export const VOLUME = fields('CreatedAt Driver Mountpoint Name Scope Warnings', {
  Labels: LABELS,
  Options: masked,
});

export const LISTED_IMAGE = fields(
  'Id ParentId RepoTags RepoDigests Created Size SharedSize VirtualSize Containers',
  { Labels: LABELS },
);

export const IMAGE = fields(
  'Id RepoTags RepoDigests Parent Created Architecture Variant Os Size VirtualSize GraphDriver RootFS Metadata',
  { Config: CONFIG },
);

/** The attributes of a container's event are mixed with its labels. */
const OWN_ATTRIBUTES = ['name', 'image', 'exitCode', 'signal', 'container', 'type', 'driver', 'destination'];
const ATTRIBUTES = entries((key) => OWN_ATTRIBUTES.includes(key) || isPublicLabel(key));

/** The managers' events have no labels. An action such as `exec_start: ls -l` loses its command. */
export function shownEvent(event: DatedEvent): DatedEvent {
  if (event.scope === 'swarm') {
    return event;
  }
  const action = event.action.startsWith('health_status') ? event.action : event.action.replace(/:.*/s, '');
  return { ...event, action, attributes: Object(ATTRIBUTES(event.attributes)) };
}
