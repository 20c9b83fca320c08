// The form of a service, with every key of the Compose Specification.
import { durationNs } from '../../../../shared/formats/duration.ts';
import { find, itemsOf, refuse, textAt } from '../tree.ts';
import { BUILD } from './build.ts';
import { COMMAND } from './command.ts';
import { BLOCK_IO, DEPLOY, GPUS, ULIMITS } from './deploy.ts';
import {
  type Form,
  hasVariables,
  kept,
  listOf,
  mapOf,
  orList,
  orNull,
  orOne,
  record,
  refined,
  replaced,
  withShort,
  withTypes,
} from './form.ts';
import { DEVICES, FILE_REFERENCES, MOUNTS, SECRET_REFERENCES } from './mounts.ts';
import { ATTACHMENTS, EXTRA_HOSTS, PORTS } from './networking.ts';
import {
  ANY_TEXT,
  between,
  BOOLEAN,
  BYTES,
  COUNT,
  DECIMAL,
  DURATION,
  ENVIRONMENT,
  INTEGER,
  LOCAL_FILE,
  oneOf,
  OPTIONS,
  PAIRS,
  PATH,
  scalar,
  TEXT,
  TEXT_SET,
  TEXTS,
  wholeNumber,
} from './values.ts';

const DEPENDENCY = record(
  {
    condition: oneOf('service_started', 'service_healthy', 'service_completed_successfully'),
    required: kept(BOOLEAN),
    restart: BOOLEAN,
  },
  { required: ['condition'], defaults: () => ({ required: true }) },
);

const ENV_FILE = withShort(
  record({ path: PATH, required: kept(BOOLEAN), format: oneOf('raw') }, { required: ['path'] }),
  (path) => ({ path }),
);

const HEALTH_TEST = refined(
  withShort(replaced(TEXTS), (line) => ['CMD-SHELL', line]),
  (tree) => {
    const kind = find(tree, 0);
    const isKnown =
      kind === undefined || hasVariables(kind) || /^(?:CMD|CMD-SHELL|NONE)$/.test(String(kind.value));
    return isKnown ? tree : refuse(tree, 'the list must begin with CMD, CMD-SHELL or NONE');
  },
);

const HEALTHCHECK = record({
  test: HEALTH_TEST,
  interval: DURATION,
  timeout: DURATION,
  retries: kept(COUNT),
  start_period: DURATION,
  start_interval: DURATION,
  disable: BOOLEAN,
});

const DRIVER_AND_OPTIONS = record({ driver: TEXT, options: OPTIONS });

/** The options of one driver mean nothing to another. */
const LOGGING: Form = {
  ...DRIVER_AND_OPTIONS,
  merge(earlier, later) {
    const [before, after] = [textAt(earlier, 'driver'), textAt(later, 'driver')];
    return before && after && before !== after ? later : DRIVER_AND_OPTIONS.merge(earlier, later);
  },
};

const HOOK_FIELDS = {
  command: COMMAND,
  environment: ENVIRONMENT,
  privileged: BOOLEAN,
  user: TEXT,
  working_dir: TEXT,
};
const HOOK = record(HOOK_FIELDS, { required: ['command'] });
const PRE_START_HOOK = record(
  { ...HOOK_FIELDS, image: TEXT, per_replica: BOOLEAN },
  { defaults: () => ({ command: null }) },
);

const WATCH = record(
  {
    path: PATH,
    action: oneOf('rebuild', 'sync', 'restart', 'sync+restart', 'sync+exec'),
    target: TEXT,
    exec: HOOK,
    ignore: orOne(TEXTS),
    include: orOne(TEXTS),
    initial_sync: BOOLEAN,
  },
  { required: ['path', 'action'], defaults: () => ({ exec: { command: null } }) },
);

const ANY_TEXTS = listOf(ANY_TEXT);
const PROVIDER_OPTION: Form = {
  ...replaced(ANY_TEXTS),
  schema: withTypes(ANY_TEXTS.schema, ...ANY_TEXT.schema.type),
  read: (tree) => ANY_TEXTS.read(Array.isArray(tree.value) ? tree : { ...tree, value: [tree] }),
};

const PULL_POLICY = scalar(
  'string',
  'always, never, missing, build, daily, weekly or like every_12h',
  (text) => {
    const policy = text === 'if_not_present' ? 'missing' : text;
    return /^(?:always|never|missing|build|refresh|daily|weekly|every_(?:\d+[wdhms])+)$/.test(policy)
      ? policy
      : undefined;
  },
);

const MICROSECONDS = scalar(
  'number',
  'microseconds, or a duration such as 400ms',
  (text) => wholeNumber(text, -1) ?? wholeNumber(String(Number(durationNs(text)) / 1000), 0),
);

export const SERVICE = record(
  {
    annotations: PAIRS,
    attach: kept(BOOLEAN),
    blkio_config: BLOCK_IO,
    build: BUILD,
    cap_add: TEXT_SET,
    cap_drop: TEXT_SET,
    cgroup: oneOf('host', 'private'),
    cgroup_parent: TEXT,
    command: COMMAND,
    configs: FILE_REFERENCES,
    container_name: TEXT,
    cpu_count: COUNT,
    cpu_percent: between(0, 100),
    cpu_period: MICROSECONDS,
    cpu_quota: MICROSECONDS,
    cpu_rt_period: MICROSECONDS,
    cpu_rt_runtime: MICROSECONDS,
    cpu_shares: COUNT,
    cpus: DECIMAL,
    cpuset: TEXT,
    credential_spec: record({ config: TEXT, file: TEXT, registry: TEXT }),
    depends_on: orList(mapOf(DEPENDENCY), (name) => [name, { condition: 'service_started', required: true }]),
    deploy: DEPLOY,
    develop: record({ watch: listOf(WATCH) }),
    device_cgroup_rules: TEXTS,
    devices: DEVICES,
    dns: refined(orOne(TEXT_SET), (tree) => ({ ...tree, value: itemsOf(tree).filter(({ value }) => value) })),
    dns_opt: TEXT_SET,
    dns_search: orOne(TEXT_SET),
    domainname: TEXT,
    entrypoint: COMMAND,
    // The project has the content of these files in `environment`.
    env_file: { ...orOne(listOf(ENV_FILE, (item) => textAt(item, 'path'))), isEmpty: () => true },
    environment: ENVIRONMENT,
    expose: listOf(ANY_TEXT, textAt),
    extends: withShort(record({ service: TEXT, file: LOCAL_FILE }), (service) => ({ service })),
    external_links: TEXTS,
    extra_hosts: EXTRA_HOSTS,
    gpus: GPUS,
    group_add: ANY_TEXTS,
    healthcheck: HEALTHCHECK,
    hostname: TEXT,
    image: TEXT,
    init: kept(BOOLEAN),
    ipc: TEXT,
    isolation: TEXT,
    label_file: orOne(listOf(PATH)),
    labels: PAIRS,
    links: TEXT_SET,
    logging: LOGGING,
    mac_address: TEXT,
    mem_limit: BYTES,
    mem_reservation: BYTES,
    mem_swappiness: BYTES,
    memswap_limit: BYTES,
    models: orList(mapOf(orNull(record({ endpoint_var: TEXT, model_var: TEXT }))), (name) => [name, null]),
    network_mode: TEXT,
    networks: ATTACHMENTS,
    oom_kill_disable: BOOLEAN,
    oom_score_adj: between(-1000, 1000),
    pid: TEXT,
    pids_limit: INTEGER,
    platform: TEXT,
    ports: PORTS,
    post_start: listOf(HOOK),
    pre_start: listOf(PRE_START_HOOK),
    pre_stop: listOf(HOOK),
    privileged: BOOLEAN,
    profiles: TEXT_SET,
    provider: record({ type: TEXT, options: mapOf(PROVIDER_OPTION) }, { required: ['type'] }),
    pull_policy: PULL_POLICY,
    pull_refresh_after: TEXT,
    read_only: BOOLEAN,
    restart: TEXT,
    runtime: TEXT,
    scale: kept(COUNT),
    secrets: SECRET_REFERENCES,
    security_opt: TEXTS,
    shm_size: BYTES,
    stdin_open: BOOLEAN,
    stop_grace_period: DURATION,
    stop_signal: TEXT,
    storage_opt: OPTIONS,
    sysctls: PAIRS,
    tmpfs: orOne(listOf(TEXT, (item) => textAt(item)?.split(':')[0])),
    tty: BOOLEAN,
    ulimits: ULIMITS,
    use_api_socket: BOOLEAN,
    user: TEXT,
    userns_mode: TEXT,
    uts: TEXT,
    volumes: MOUNTS,
    volumes_from: TEXTS,
    working_dir: TEXT,
  },
  {
    defaults: (tree) => ({
      command: null,
      entrypoint: null,
      ...(!textAt(tree, 'network_mode') && !find(tree, 'provider') && { networks: { default: null } }),
    }),
  },
);
