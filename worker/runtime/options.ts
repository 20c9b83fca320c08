// What the runtime needs of the daemon, and what can be chosen about it.
import type { Clock } from '../../shared/clock.ts';
import type { Logger } from '../../shared/log.ts';
import type { LogDriver } from '../../shared/model/cluster.ts';
import type { Ulimit } from '../../shared/model/container.ts';
import type { Random } from '../../shared/random.ts';
import type { EmitContainerEvent } from '../events/api.ts';
import type { AppArmorSource } from './bundle/container_bundles.ts';
import type { DockerPaths } from './host/docker_paths.ts';
import type { HostFacts, RuntimePrograms } from './host/host_facts.ts';
import type { UserRemap } from './remap/user_remap.ts';
import type { LogKeeper } from './logs/log_rotation.ts';

export interface RuntimeDependencies {
  readonly clock: Clock;
  /** For the ids of commands. */
  readonly random: Random;
  readonly log: Logger;
  readonly host: HostFacts;
  readonly programs: RuntimePrograms;
  readonly appArmor: AppArmorSource;
  /** Absent: Docker's own paths are mounted like all others. */
  readonly dockerPaths?: DockerPaths;
  /** Undefined without `--userns-remap`. */
  readonly remap?: UserRemap | undefined;
  /** Absent: a log ends with its container. */
  readonly logKeeper?: LogKeeper;
  /** Absent: nobody reads events. */
  readonly emit?: EmitContainerEvent;
}

export interface RuntimeOptions {
  /** skeind's state directory. Bundles are in `<root>/containers`. */
  readonly root: string;
  /** skeind's run-time directory, on a tmpfs. */
  readonly execRoot: string;
  /** Parent of all containers' cgroups. Each skeind on a machine needs its own. Default `skein`. */
  readonly cgroupParent?: string;
  readonly concurrency?: number;
  /** For tasks that name none. Default `json-file`. */
  readonly logDriver?: LogDriver;
  /** For containers without a limit of that name. */
  readonly ulimits?: readonly Ulimit[];
}
