// What a plain container is: one that somebody asked this node for, not a task of a service. Its configuration as
// asked, what is kept of it on disk, and how it is told.
import type { LogDriver } from '../../shared/model/cluster.ts';
import type { ContainerSpec } from '../../shared/model/container.ts';
import type { NetworkAttachment } from '../../shared/model/networks/endpoint.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { ResourceRequirements } from '../../shared/model/placement/resources.ts';
import type { ContainerNetwork } from '../address_claim/api.ts';
import type { HostPortConfig } from '../network/api.ts';
import type { HostMount, TerminalSize } from '../runtime/api.ts';
import type { HealthReport } from '../runtime/health/health_check.ts';
import type { HostLimits, HostOptions } from '../runtime/host_options.ts';
import type { ContainerFiles } from '../runtime/spec/container_mounts.ts';

/** Docker's names of when a container that has ended is started again. */
export type RestartPolicyName = 'no' | 'on-failure' | 'always' | 'unless-stopped';

export interface ContainerRestartPolicy {
  readonly name: RestartPolicyName;
  /** Of `on-failure`; 0: no limit. */
  readonly maximumRetryCount: number;
}

/**
 * One of the node's own networks, or networks by name. `overlay` is a stored word of releases before 1.0.0: these networks may
 * also be this node's, and `bridge` among them.
 */
export type ContainerNetworking =
  | { readonly kind: 'bridge' | 'none' | 'host' }
  | {
      readonly kind: 'overlay';
      readonly networks: readonly ContainerNetwork[];
      /** What it was created with, if networks came or went since. */
      readonly mode?: string;
    }
  /** The network of another container, by its name or id. */
  | { readonly kind: 'container'; readonly container: string };

/** The files of an image, read-only. */
export interface ImageMount {
  readonly image: string;
  readonly target: string;
  /** Empty: all files. */
  readonly subpath: string;
}

/** Parts of the client's request, under Docker's names. They are only shown. */
export interface AsSent {
  readonly config: Readonly<Record<string, unknown>>;
  readonly host: Readonly<Record<string, unknown>>;
  /** The targets in `Config.Volumes`. */
  readonly volumes: readonly string[];
}

export interface ContainerConfig {
  readonly spec: ContainerSpec;
  readonly resources: ResourceRequirements | undefined;
  /** The first client that was attached to its input takes the input with it when it goes. */
  readonly stdinOnce: boolean;
  /** Of its terminal at each start; clients tell a later one. */
  readonly consoleSize?: TerminalSize;
  /** What the client that made it means to attach to; told, not acted upon. */
  readonly attach: { readonly stdin: boolean; readonly stdout: boolean; readonly stderr: boolean };
  readonly networking: ContainerNetworking;
  /** Host-mode; `published` 0 asks for a free one at each start. */
  readonly ports: readonly HostPortConfig[];
  /** The exposed ports are published too, each on a free one. */
  readonly publishAll: boolean;
  /** Exposed besides the image's, as `80/tcp`. */
  readonly exposedPorts?: readonly string[];
  readonly restart: ContainerRestartPolicy;
  /** It is removed when it has ended, with its anonymous volumes. */
  readonly autoRemove: boolean;
  readonly logDriver: LogDriver | undefined;
  /** Of `spec.mounts`, those that were asked for as `source:target[:options]`, in that form. */
  readonly binds: readonly string[];
  /** Of `spec.mounts`, those that were asked for by `--tmpfs`: the options of each target. */
  readonly tmpfs?: Readonly<Record<string, string>>;
  /** The shell of health checks, in place of /bin/sh. */
  readonly shell?: readonly string[];
  /** The AppArmor profile that was asked for by name. */
  readonly appArmorProfile?: string;
  /** 0 to 100, on hosts with cgroups v1. */
  readonly memorySwappiness?: number;
  readonly host?: HostOptions;
  readonly limits?: HostLimits;
  /** Containers whose mounts it has too, as `NAME` or `NAME:ro`. */
  readonly volumesFrom?: readonly string[];
  /** Targets of those mounts in `spec.mounts`. */
  readonly inheritedTargets?: readonly string[];
  readonly imageMounts?: readonly ImageMount[];
  /** The image's entrypoint was cleared. `spec.command` is what clients know as `Cmd`. */
  readonly hasNoEntrypoint?: boolean;
  /** Of `--volume-driver`. The mounts that it applies to have it too. */
  readonly volumeDriver?: string;
  /** The client's `--cidfile`. It is only shown. */
  readonly idFile?: string;
  /** Absent in containers of tasks, and in those of releases before 1.2.0. */
  readonly asSent?: AsSent;
  /** It runs a step of a build. It gets none of the image's volumes, because what it writes there belongs into the layer. */
  readonly isBuildStep?: boolean;
}

/** What is kept of a container on disk besides what it wrote; no secret but those in its environment. */
export interface ContainerRecord {
  /** 64 hexadecimal digits. */
  readonly id: Id;
  /** Without a slash; unique on this node. */
  readonly name: string;
  readonly createdAt: number;
  /** `sha256:…`, held for as long as the container is there. */
  readonly imageId: string;
  /** Of `config.imageMounts`, in their order. They are held too. */
  readonly mountedImageIds?: readonly string[];
  readonly config: ContainerConfig;
  /** Somebody ended it: `unless-stopped` leaves it so, also when the daemon starts. */
  readonly stoppedByUser: boolean;
  /** An update is under way: the kernel may still have the limits of before. */
  readonly isUpdating?: boolean;
  /** Times that its restart policy has started it since somebody did. */
  readonly restartCount: number;
  /** Epoch ms; 0: never. */
  readonly startedAt: number;
  readonly finishedAt: number;
  readonly exitCode: number;
  readonly oomKilled: boolean;
  /** Why it did not start, or why the code is not the program's own. */
  readonly error: string;
  /** Number of the quota that limits its root. */
  readonly project?: number;
  /** What will appear in it, as its making found; later `run` tells it. */
  readonly mounts?: readonly HostMount[];
  /** What the last run was given. */
  readonly run?: ContainerRun;
}

export interface ContainerRun {
  /** As bound on this host. */
  readonly ports: readonly HostPortConfig[];
  /** Addresses on the networks that it joined. Those on `bridge` have that word in place of an id. */
  readonly attachments: readonly NetworkAttachment[];
  readonly mounts: readonly HostMount[];
}

export type ContainerStatus =
  'created' | 'running' | 'paused' | 'restarting' | 'removing' | 'exited' | 'dead';

/** Its processes are there, paused or not. */
export function isUp(status: ContainerStatus): boolean {
  return status === 'running' || status === 'paused';
}

/** A container as it is now. */
export interface ContainerView {
  readonly record: ContainerRecord;
  /** Of a service's container; absent for a plain one. */
  readonly taskId?: Id;
  readonly status: ContainerStatus;
  /** 0 when it does not run. */
  readonly pid: number;
  readonly health?: HealthReport;
  /** Absent before its first start, and without a log. */
  readonly logPath?: string;
  /** Its /etc/hosts and the like on the host, while it runs with files of its own. */
  readonly files?: Pick<ContainerFiles, 'resolvConf' | 'hosts' | 'hostname'>;
}

/** How a container ended; what those who wait for it are told. */
export interface WaitResult {
  readonly exitCode: number;
  readonly error: string;
}

export type WaitCondition = 'not-running' | 'next-exit' | 'removed';

/** The names of a container's networks as clients see them. One without a network of its own has `container:NAME`. */
export function networkNames(networking: ContainerNetworking): readonly string[] {
  switch (networking.kind) {
    case 'overlay':
      return networking.networks.map(({ target }) => target);
    case 'container':
      return [`container:${networking.container}`];
    default:
      return [networking.kind];
  }
}
