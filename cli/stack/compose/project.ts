// A project in the long form that `docker-compose config --format json` prints. Paths are absolute, variables are replaced, and
// a `$` is only a character. Empty values, false and 0 are left out where they mean the same as no value.

export type Named<T> = Readonly<Record<string, T>>;
/** As Go prints it: `1m30s`. */
export type Duration = string;
/** A whole number in decimal digits: `1048576`, or `-1`. */
export type Bytes = string;

/** At the top of a file: the paths of the project that hold data. */
export const DATA_KEY = 'x-skein-data';
/** The top-level key that names the project's context. The variable in its env file goes before it. */
export const CONTEXT_KEY = 'x-skein-context';
export const CONTEXT_VARIABLE = 'SKEIN_CONTEXT';

export interface ProjectContext {
  readonly name: string;
  /** Where it is written: `compose.yaml:3`, or `.env`. */
  readonly place: string;
}

export interface Project {
  readonly name: string;
  readonly services: Named<Service>;
  readonly networks?: Named<Network>;
  readonly volumes?: Named<Volume>;
  readonly secrets?: Named<Secret>;
  readonly configs?: Named<Config>;
  readonly models?: Named<Model>;
  /** To the loader it is an extension, so nothing has checked it. */
  readonly [DATA_KEY]?: unknown;
  readonly [CONTEXT_KEY]?: unknown;
}

export interface Service {
  readonly annotations?: Named<string>;
  readonly attach?: boolean;
  readonly blkio_config?: BlockIo;
  readonly build?: Build;
  readonly cap_add?: readonly string[];
  readonly cap_drop?: readonly string[];
  readonly cgroup?: 'host' | 'private';
  readonly cgroup_parent?: string;
  /** Null keeps the image's, and an empty list clears it. So does `entrypoint`. */
  readonly command: readonly string[] | null;
  readonly configs?: readonly FileReference[];
  readonly container_name?: string;
  readonly cpu_count?: number;
  readonly cpu_percent?: number;
  readonly cpu_period?: number;
  readonly cpu_quota?: number;
  readonly cpu_rt_period?: number;
  readonly cpu_rt_runtime?: number;
  readonly cpu_shares?: number;
  readonly cpus?: number;
  readonly cpuset?: string;
  readonly credential_spec?: { readonly config?: string; readonly file?: string; readonly registry?: string };
  /** With what `links`, `volumes_from` and `service:NAME` imply. */
  readonly depends_on?: Named<Dependency>;
  readonly deploy?: Deploy;
  readonly develop?: { readonly watch?: readonly Watch[] };
  readonly device_cgroup_rules?: readonly string[];
  readonly devices?: readonly Device[];
  readonly dns?: readonly string[];
  readonly dns_opt?: readonly string[];
  readonly dns_search?: readonly string[];
  readonly domainname?: string;
  readonly entrypoint: readonly string[] | null;
  /** With the content of `env_file`. Null: the file names the variable, and nothing sets it. */
  readonly environment?: Named<string | null>;
  readonly expose?: readonly string[];
  readonly external_links?: readonly string[];
  /** `name=address` */
  readonly extra_hosts?: readonly string[];
  readonly gpus?: readonly DeviceRequest[];
  readonly group_add?: readonly string[];
  readonly healthcheck?: Healthcheck;
  readonly hostname?: string;
  readonly image?: string;
  readonly init?: boolean;
  readonly ipc?: string;
  readonly isolation?: string;
  readonly label_file?: readonly string[];
  /** With the content of `label_file`. */
  readonly labels?: Named<string>;
  readonly links?: readonly string[];
  readonly logging?: { readonly driver?: string; readonly options?: Named<string> };
  readonly mac_address?: string;
  readonly mem_limit?: Bytes;
  readonly mem_reservation?: Bytes;
  readonly mem_swappiness?: Bytes;
  readonly memswap_limit?: Bytes;
  readonly models?: Named<{ readonly endpoint_var?: string; readonly model_var?: string } | null>;
  readonly network_mode?: string;
  readonly networks?: Named<ServiceNetwork | null>;
  readonly oom_kill_disable?: boolean;
  readonly oom_score_adj?: number;
  readonly pid?: string;
  readonly pids_limit?: number;
  readonly platform?: string;
  readonly ports?: readonly Port[];
  readonly post_start?: readonly Hook[];
  readonly pre_start?: readonly Hook[];
  readonly pre_stop?: readonly Hook[];
  readonly privileged?: boolean;
  readonly profiles?: readonly string[];
  readonly provider?: { readonly type: string; readonly options?: Named<readonly string[]> };
  readonly pull_policy?: string;
  readonly pull_refresh_after?: string;
  readonly read_only?: boolean;
  readonly restart?: string;
  readonly runtime?: string;
  readonly scale?: number;
  readonly secrets?: readonly FileReference[];
  readonly security_opt?: readonly string[];
  readonly shm_size?: Bytes;
  readonly stdin_open?: boolean;
  readonly stop_grace_period?: Duration;
  readonly stop_signal?: string;
  readonly storage_opt?: Named<string>;
  readonly sysctls?: Named<string>;
  /** `/path` or `/path:options` */
  readonly tmpfs?: readonly string[];
  readonly tty?: boolean;
  readonly ulimits?: Named<Ulimit>;
  readonly use_api_socket?: boolean;
  readonly user?: string;
  readonly userns_mode?: string;
  readonly uts?: string;
  readonly volumes?: readonly Mount[];
  readonly volumes_from?: readonly string[];
  readonly working_dir?: string;
}

export interface Build {
  /** A path, or the address of a repository. */
  readonly context: string;
  readonly dockerfile?: string;
  readonly dockerfile_inline?: string;
  readonly additional_contexts?: Named<string>;
  readonly args?: Named<string>;
  readonly cache_from?: readonly string[];
  readonly cache_to?: readonly string[];
  readonly entitlements?: readonly string[];
  readonly extra_hosts?: readonly string[];
  readonly isolation?: string;
  readonly labels?: Named<string>;
  readonly network?: string;
  readonly no_cache?: boolean;
  readonly no_cache_filter?: readonly string[];
  readonly platforms?: readonly string[];
  readonly privileged?: boolean;
  readonly provenance?: string;
  readonly pull?: boolean;
  readonly sbom?: string;
  readonly secrets?: readonly FileReference[];
  readonly shm_size?: Bytes;
  /** `id` or `id=path` */
  readonly ssh?: readonly string[];
  readonly tags?: readonly string[];
  readonly target?: string;
  readonly ulimits?: Named<Ulimit>;
}

export interface Dependency {
  readonly condition: 'service_started' | 'service_healthy' | 'service_completed_successfully';
  readonly required: boolean;
  readonly restart?: boolean;
}

export interface Port {
  readonly name?: string;
  readonly mode: string;
  readonly host_ip?: string;
  readonly target: number;
  /** A port, or a range to choose one from: `8000-8010`. */
  readonly published?: string;
  readonly protocol: string;
  readonly app_protocol?: string;
}

export interface Mount {
  readonly type: 'bind' | 'volume' | 'tmpfs' | 'cluster' | 'npipe' | 'image';
  readonly source?: string;
  readonly target: string;
  readonly read_only?: boolean;
  readonly consistency?: string;
  readonly bind?: BindOptions;
  readonly volume?: { readonly labels?: Named<string>; readonly nocopy?: boolean; readonly subpath?: string };
  readonly tmpfs?: { readonly size?: Bytes; readonly mode?: number };
  readonly image?: { readonly subpath?: string };
}

export interface BindOptions {
  /** True if absent. */
  readonly create_host_path?: boolean;
  readonly propagation?: string;
  readonly recursive?: 'enabled' | 'disabled' | 'writable' | 'readonly';
  readonly selinux?: 'z' | 'Z';
}

export interface FileReference {
  readonly source: string;
  readonly target?: string;
  readonly uid?: string;
  readonly gid?: string;
  /** Octal: `0440`. */
  readonly mode?: string;
}

export interface ServiceNetwork {
  readonly aliases?: readonly string[];
  readonly driver_opts?: Named<string>;
  readonly gw_priority?: number;
  readonly interface_name?: string;
  readonly ipv4_address?: string;
  readonly ipv6_address?: string;
  readonly link_local_ips?: readonly string[];
  readonly mac_address?: string;
  readonly priority?: number;
}

export interface Healthcheck {
  readonly test?: readonly string[];
  readonly interval?: Duration;
  readonly timeout?: Duration;
  readonly start_period?: Duration;
  readonly start_interval?: Duration;
  readonly retries?: number;
  readonly disable?: boolean;
}

export interface Device {
  readonly source: string;
  readonly target?: string;
  readonly permissions?: string;
}

export interface DeviceRequest {
  readonly capabilities?: readonly string[];
  /** -1 means all. */
  readonly count?: number;
  readonly device_ids?: readonly string[];
  readonly driver?: string;
  readonly options?: Named<string>;
}

export interface BlockIo {
  readonly weight?: number;
  readonly weight_device?: readonly { readonly path: string; readonly weight?: number }[];
  readonly device_read_bps?: readonly { readonly path: string; readonly rate?: Bytes }[];
  readonly device_read_iops?: readonly { readonly path: string; readonly rate?: Bytes }[];
  readonly device_write_bps?: readonly { readonly path: string; readonly rate?: Bytes }[];
  readonly device_write_iops?: readonly { readonly path: string; readonly rate?: Bytes }[];
}

export interface Hook {
  readonly command: readonly string[] | null;
  readonly environment?: Named<string | null>;
  readonly image?: string;
  readonly per_replica?: boolean;
  readonly privileged?: boolean;
  readonly user?: string;
  readonly working_dir?: string;
}

export interface Watch {
  readonly path: string;
  readonly action: string;
  readonly target?: string;
  readonly exec?: Hook;
  readonly ignore?: readonly string[];
  readonly include?: readonly string[];
  readonly initial_sync?: boolean;
}

export interface Deploy {
  readonly mode?: string;
  readonly replicas?: number;
  readonly endpoint_mode?: string;
  readonly labels?: Named<string>;
  readonly update_config?: UpdateConfig;
  readonly rollback_config?: UpdateConfig;
  readonly restart_policy?: RestartPolicy;
  readonly resources: { readonly limits?: Limits; readonly reservations?: Reservations };
  readonly placement: Placement;
}

export interface UpdateConfig {
  readonly parallelism?: number;
  readonly delay?: Duration;
  readonly monitor?: Duration;
  readonly failure_action?: string;
  readonly max_failure_ratio?: number;
  readonly order?: 'start-first' | 'stop-first';
}

export interface RestartPolicy {
  readonly condition?: string;
  readonly delay?: Duration;
  readonly window?: Duration;
  readonly max_attempts?: number;
}

export interface Limits {
  readonly cpus?: number;
  readonly memory?: Bytes;
  readonly pids?: number;
}

export interface Reservations {
  readonly cpus?: number;
  readonly memory?: Bytes;
  readonly devices?: readonly DeviceRequest[];
  readonly generic_resources?: readonly {
    readonly discrete_resource_spec?: { readonly kind?: string; readonly value?: number };
  }[];
}

export interface Placement {
  readonly constraints?: readonly string[];
  readonly preferences?: readonly { readonly spread?: string }[];
  readonly max_replicas_per_node?: number;
}

export interface Resource {
  /** `PROJECT_KEY`, unless it is external or the file names it. */
  readonly name: string;
  readonly external?: boolean;
  readonly labels?: Named<string>;
}

export interface Network extends Resource {
  readonly driver?: string;
  readonly driver_opts?: Named<string>;
  readonly ipam: {
    readonly driver?: string;
    readonly config?: readonly Pool[];
    readonly options?: Named<string>;
  };
  readonly attachable?: boolean;
  readonly internal?: boolean;
  readonly enable_ipv4?: boolean;
  readonly enable_ipv6?: boolean;
}

export interface Pool {
  readonly subnet?: string;
  readonly gateway?: string;
  readonly ip_range?: string;
  readonly aux_addresses?: Named<string>;
}

export interface Volume extends Resource {
  readonly driver?: string;
  readonly driver_opts?: Named<string>;
}

export interface Secret extends Resource {
  readonly file?: string;
  /** The name of the variable that has the value. */
  readonly environment?: string;
  readonly driver?: string;
  readonly driver_opts?: Named<string>;
  readonly template_driver?: string;
}

export interface Config extends Resource {
  readonly file?: string;
  readonly environment?: string;
  readonly content?: string;
  readonly template_driver?: string;
}

export interface Model {
  readonly name?: string;
  readonly model: string;
  readonly context_size?: number;
  readonly runtime_flags?: readonly string[];
}

export type Ulimit = number | { readonly soft: number; readonly hard: number };
