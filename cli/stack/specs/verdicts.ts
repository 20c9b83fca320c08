// What a deploy does with each key of a compose file. The types demand a verdict for every key that the loader knows, and
// docs/compose-keys.md is made from these tables. Pure.
import type * as Compose from '../compose/project.ts';
import type { KeyPath } from '../compose/tree.ts';
import type { Notes } from './subject.ts';

export interface Verdict {
  readonly kind: 'honoured' | 'ignored' | 'refused';
  readonly note: string;
  /** Verdicts on its keys, or on those of each entry. Without them, all are honoured. */
  readonly inner?: Readonly<Record<string, Verdict>>;
  /** The user names its entries. */
  readonly isMap?: boolean;
}

type Table<T> = Readonly<Record<keyof T, Verdict>>;

const honoured = (note: string): Verdict => ({ kind: 'honoured', note });
const ignored = (note: string): Verdict => ({ kind: 'ignored', note });
const refused = (note: string): Verdict => ({ kind: 'refused', note });
const YES = honoured('');
const withKeys = <T>(inner: Table<T>, note = ''): Verdict => ({ ...honoured(note), inner });
const mapOf = <T>(inner: Table<T>): Verdict => ({ ...YES, inner, isMap: true });

const NO_SETTING = ignored('services have no such setting');
const NO_CPU_SETTING = ignored('services have no such setting. Limit them with `cpus`');
const WINDOWS = ignored('only Windows has it');
const NOT_IN_BUILDER = ignored("skein's builder has no such setting");
const HOOKS = honoured('[runs in each task](stacks.md#hooks)');
const NO_MODELS = refused('skein runs no models. Run their server as a service');
const GPU = honoured(
  'the drivers `nvidia` and `cdi` become `devices` such as nvidia.com/gpu=all. Others are refused',
);
const PRIVILEGE = honoured('the cluster must allow this privilege');
const FIXED_ADDRESS = honoured(
  "becomes the service's virtual IP. Its own connections come from another address, and the plan warns of that",
);
const RESOURCE = { name: YES, external: YES, labels: YES };

const BUILD = withKeys<Compose.Build>({
  additional_contexts: refused(
    'a deploy sends one context. Build the image first, and name it under `image`',
  ),
  args: YES,
  cache_from: NOT_IN_BUILDER,
  cache_to: NOT_IN_BUILDER,
  context: YES,
  dockerfile: YES,
  dockerfile_inline: YES,
  entitlements: NOT_IN_BUILDER,
  extra_hosts: YES,
  isolation: WINDOWS,
  labels: YES,
  network: YES,
  no_cache: YES,
  no_cache_filter: honoured('no stage uses the cache'),
  platforms: ignored("the image is built for the manager's platform"),
  privileged: refused('steps of a build get no privileges'),
  provenance: NOT_IN_BUILDER,
  pull: YES,
  sbom: NOT_IN_BUILDER,
  secrets: YES,
  shm_size: YES,
  ssh: YES,
  tags: YES,
  target: YES,
  ulimits: YES,
});

const DEPLOY = withKeys<Compose.Deploy>({
  endpoint_mode: YES,
  labels: YES,
  mode: YES,
  placement: YES,
  replicas: YES,
  resources: withKeys<Compose.Deploy['resources']>({
    limits: YES,
    reservations: withKeys<Compose.Reservations>({
      cpus: YES,
      devices: GPU,
      generic_resources: YES,
      memory: YES,
    }),
  }),
  restart_policy: YES,
  rollback_config: YES,
  update_config: YES,
});

const ATTACHMENT = mapOf<Compose.ServiceNetwork>({
  aliases: YES,
  driver_opts: YES,
  gw_priority: NO_SETTING,
  interface_name: YES,
  ipv4_address: FIXED_ADDRESS,
  ipv6_address: FIXED_ADDRESS,
  link_local_ips: NO_SETTING,
  mac_address: NO_SETTING,
  priority: YES,
});

const MOUNT = withKeys<Compose.Mount>({
  bind: withKeys<Compose.BindOptions>({
    create_host_path: YES,
    propagation: YES,
    recursive: YES,
    selinux: ignored('skein sets no SELinux labels'),
  }),
  consistency: honoured('has no effect on Linux'),
  image: refused('images cannot be mounted'),
  read_only: YES,
  source: YES,
  target: YES,
  tmpfs: YES,
  type: honoured('`bind`, `volume` and `tmpfs`. Others are refused'),
  volume: YES,
});

const SERVICE = mapOf<Compose.Service>({
  annotations: NO_SETTING,
  attach: honoured('a deploy attaches to no service'),
  blkio_config: NO_SETTING,
  build: BUILD,
  cap_add: YES,
  cap_drop: YES,
  cgroup: NO_SETTING,
  cgroup_parent: NO_SETTING,
  command: YES,
  configs: YES,
  container_name: honoured('a name in DNS, and for `exec` and `logs`'),
  cpu_count: WINDOWS,
  cpu_percent: WINDOWS,
  cpu_period: YES,
  cpu_quota: YES,
  cpu_rt_period: NO_CPU_SETTING,
  cpu_rt_runtime: NO_CPU_SETTING,
  cpu_shares: NO_CPU_SETTING,
  cpus: YES,
  cpuset: NO_CPU_SETTING,
  credential_spec: refused('only Windows has it'),
  depends_on: mapOf<Compose.Dependency>({
    condition: YES,
    required: honoured('an optional service is awaited too, if the stack has it'),
    restart: ignored('a service is not restarted with its dependency'),
  }),
  deploy: DEPLOY,
  develop: ignored('a deploy watches no files'),
  device_cgroup_rules: refused('name the devices under `devices`'),
  devices: PRIVILEGE,
  dns: YES,
  dns_opt: YES,
  dns_search: YES,
  domainname: YES,
  entrypoint: YES,
  environment: YES,
  expose: honoured('services of one network reach all ports of each other'),
  external_links: ignored('join the network of the other service, and use its name'),
  extra_hosts: YES,
  gpus: GPU,
  group_add: YES,
  healthcheck: YES,
  hostname: YES,
  image: YES,
  init: YES,
  ipc: honoured('`host` is a privilege. That of another container is refused'),
  isolation: WINDOWS,
  label_file: YES,
  labels: YES,
  links: honoured('the alias holds for the whole network'),
  logging: YES,
  mac_address: NO_SETTING,
  mem_limit: YES,
  mem_reservation: honoured('the scheduler reserves it'),
  mem_swappiness: YES,
  memswap_limit: YES,
  models: NO_MODELS,
  network_mode: honoured(
    '`host`, `none`, `bridge`, and [that of another service](stacks.md#behind-a-vpn-client)',
  ),
  networks: ATTACHMENT,
  oom_kill_disable: NO_SETTING,
  oom_score_adj: YES,
  pid: honoured('`host` is a privilege. That of another container is refused'),
  pids_limit: YES,
  platform: honoured('chooses nodes of this platform'),
  ports: withKeys<Compose.Port>({
    app_protocol: honoured('only a hint'),
    host_ip: YES,
    mode: YES,
    name: YES,
    protocol: YES,
    published: honoured('of a range for one target, the first port'),
    target: YES,
  }),
  post_start: HOOKS,
  pre_start: refused('use the entrypoint, or a service that others await as completed'),
  pre_stop: HOOKS,
  privileged: PRIVILEGE,
  profiles: YES,
  provider: refused('skein runs no provider plugins'),
  pull_policy: honoured('`never` and `missing` keep the deploy from looking for a newer image'),
  pull_refresh_after: ignored('each deploy looks for a newer image'),
  read_only: YES,
  restart: YES,
  runtime: honoured(
    "`runc` and `crun` mean the node's runtime, and `nvidia` means `gpus`. Others are refused",
  ),
  scale: YES,
  secrets: YES,
  security_opt: honoured(
    '`no-new-privileges`, `seccomp` and `apparmor=unconfined`. `label` is ignored, and others are refused',
  ),
  shm_size: YES,
  stdin_open: YES,
  stop_grace_period: YES,
  stop_signal: YES,
  storage_opt: NO_SETTING,
  sysctls: YES,
  tmpfs: YES,
  tty: YES,
  ulimits: YES,
  use_api_socket: refused('bind /var/run/docker.sock under `volumes`'),
  user: YES,
  userns_mode: NO_SETTING,
  uts: honoured("`host` gives the container its node's hostname"),
  volumes: MOUNT,
  volumes_from: honoured('of a service. Those of a container are refused'),
  working_dir: YES,
});

export const PROJECT_VERDICTS: Table<Compose.Project> = {
  name: YES,
  services: SERVICE,
  networks: mapOf<Compose.Network>({
    ...RESOURCE,
    attachable: honoured('true by default'),
    driver: honoured('`bridge` becomes `overlay`. A network of another driver must be external'),
    driver_opts: honoured('those of a bridge are ignored, and `host_binding_ipv4` is refused'),
    enable_ipv4: honoured('`false` is refused'),
    enable_ipv6: YES,
    internal: YES,
    ipam: YES,
  }),
  volumes: mapOf<Compose.Volume>({
    ...RESOURCE,
    driver: honoured('`local`, or a volume plugin of the nodes'),
    driver_opts: YES,
  }),
  secrets: mapOf<Compose.Secret>({
    ...RESOURCE,
    driver: refused('skein has no secret plugins'),
    driver_opts: refused('skein has no secret plugins'),
    environment: YES,
    file: YES,
    template_driver: YES,
  }),
  configs: mapOf<Compose.Config>({
    ...RESOURCE,
    content: YES,
    environment: YES,
    file: YES,
    template_driver: YES,
  }),
  models: NO_MODELS,
  'x-skein-context': honoured('the [context](contexts.md#a-project-names-its-context) of the project'),
  'x-skein-data': honoured('paths of the project that [hold data](stacks.md#uploads-and-other-data)'),
};

/** Notes each key that is ignored or refused. @param isWritten false for a value that the loader has derived */
export function judgeKeys(
  project: Compose.Project,
  notes: Notes,
  isWritten: (path: KeyPath) => boolean,
): void {
  const judge = (value: unknown, table: NonNullable<Verdict['inner']>, above: KeyPath): void => {
    for (const [key, field] of Object.entries(value ?? {})) {
      const { kind, note, inner, isMap } = table[key] ?? YES;
      const path = [...above, key];
      if (kind === 'refused') {
        notes.refuse(path, note);
      } else if (kind === 'ignored' && isWritten(path)) {
        notes.warn(path, `ignored: ${note}`);
      } else if (inner !== undefined && (isMap || Array.isArray(field))) {
        for (const [name, entry] of Array.isArray(field) ? field.entries() : Object.entries(field ?? {})) {
          judge(entry, inner, [...path, name]);
        }
      } else if (inner !== undefined) {
        judge(field, inner, path);
      }
    }
  };
  judge(project, PROJECT_VERDICTS, []);
}
