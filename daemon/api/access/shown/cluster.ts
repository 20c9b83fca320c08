// What every role sees of the objects that the managers store. Pure.
import { LABELS } from './labels.ts';
import { entries, fields, marked, masked, maskedBytes, type Shape } from './shape.ts';

const STAMPS = 'ID Version CreatedAt UpdatedAt';
const PUBLIC_NETWORK_OPTIONS = [
  'encrypted',
  'com.docker.network.driver.mtu',
  'com.docker.network.driver.overlay.vxlanid_list',
];

const DRIVER = fields('Name', { Options: masked });

export const HEALTHCHECK = fields('Interval Timeout StartPeriod StartInterval Retries', { Test: masked });

export const MOUNT = fields('Type Source Target ReadOnly Consistency BindOptions TmpfsOptions', {
  VolumeOptions: fields('NoCopy Subpath', { Labels: LABELS, DriverConfig: DRIVER }),
});

const CONTAINER_SPEC = fields(
  `Image Hostname Dir User Groups Init StopSignal TTY OpenStdin ReadOnly StopGracePeriod Hosts DNSConfig Secrets
   Configs Isolation Sysctls CapabilityAdd CapabilityDrop Ulimits OomScoreAdj`,
  {
    Labels: LABELS,
    Command: masked,
    Args: masked,
    Env: masked,
    Healthcheck: HEALTHCHECK,
    Mounts: MOUNT,
    Privileges: fields('CredentialSpec SELinuxContext NoNewPrivileges AppArmor', { Seccomp: fields('Mode') }),
  },
);

export const TASK_SPEC = fields('Resources RestartPolicy Placement ForceUpdate Runtime', {
  ContainerSpec: CONTAINER_SPEC,
  Networks: fields('Target Aliases', { DriverOpts: masked }),
  LogDriver: DRIVER,
});

const SERVICE_SPEC = marked(
  fields('Name Mode UpdateConfig RollbackConfig EndpointSpec', { Labels: LABELS, TaskTemplate: TASK_SPEC }),
);

export const SERVICE = fields(
  `${STAMPS} AutoscaleStatus Endpoint UpdateStatus Rebalance JobStatus ScheduleStatus ServiceStatus`,
  { Spec: SERVICE_SPEC, PreviousSpec: SERVICE_SPEC },
);

export const SERVICE_VERSION = fields('Version CreatedAt Current EndpointSpec', { TaskTemplate: TASK_SPEC });

/** The members of a task that come from its service. All others are its state. */
export const TASK_OF_SERVICE = fields('ServiceID', { Labels: LABELS, Spec: TASK_SPEC });

export const ATTACHED_NETWORK = fields(`${STAMPS} DriverState IPAMOptions`, {
  Spec: fields('Name DriverConfiguration Ingress Attachable Internal IPv6Enabled Scope', { Labels: LABELS }),
});

export const NETWORK = fields(
  `Name Id Created Scope Driver EnableIPv4 EnableIPv6 Internal Attachable Ingress ConfigFrom ConfigOnly Containers
   Services Status`,
  {
    IPAM: fields('Driver Config', { Options: masked }),
    Options: entries((key) => PUBLIC_NETWORK_OPTIONS.includes(key)),
    Labels: LABELS,
  },
);

/** A secret or a config. */
export const DATA_OBJECT = fields(STAMPS, {
  Spec: marked(fields('Name Templating', { Labels: LABELS, Data: maskedBytes })),
});

export const DATA_VERSION = fields('Version CreatedAt Services', { Data: maskedBytes });

/** With its labels, because constraints name them. */
export const NODE = fields(`${STAMPS} Status DrainDeadline ManagerStatus`, {
  Spec: fields('Name Labels Role Availability'),
  Description: fields('Hostname Platform Resources Engine TLSInfo'),
});

export const SWARM = fields(
  `${STAMPS} TLSInfo RootRotationInProgress DataPathPort DefaultAddrPool SubnetSize`,
  {
    Spec: marked(
      fields('Name Orchestration Raft Dispatcher EncryptionConfig', {
        Labels: LABELS,
        CAConfig: fields('NodeCertExpiry ForceRotate', { ExternalCAs: fields('Protocol', { URL: masked }) }),
        TaskDefaults: fields('', { LogDriver: DRIVER }),
      }),
    ),
    JoinTokens: fields('', { Worker: masked, Manager: masked }),
  },
);

const PUBLIC_DOMAIN_RULES = [
  'login',
  'allow',
  'strip-prefix',
  'sticky',
  'plain-http',
  'protocol',
  'page',
  'log',
];

/** The value of a header may be a password. */
const DOMAIN_RULES: Shape = (rules) =>
  Object.fromEntries(
    Object.entries(Object(rules)).map(([name, value]) => [
      name,
      PUBLIC_DOMAIN_RULES.includes(name) ? value : masked(value),
    ]),
  );

export const DOMAINS = fields('Nodes Faults', {
  Domains: fields('Name URL ServiceID Service Port Replicas WantedReplicas Certificate Order RedirectTo', {
    Rules: DOMAIN_RULES,
  }),
});

/** The manager writes the summaries without secrets. */
export const OVERVIEW_LINE = fields('Time HasLeader More Nodes Services Tasks Networks Removed Moments', {
  Domains: DOMAINS,
});

export const ALERTS = fields('Alerts Mutes', { Channels: fields('Name Type Waiting Failure') });

export const BACKUP_STATUS = fields('Data LeftOut PausedTasks', {
  Cluster: fields(
    `GoodAt OldAt Error RepositoryID AppendOnly Schedule Keep KeepHourly KeepDaily KeepWeekly KeepMonthly Paused
     NextAt PruneError CheckedAt Damage CorruptFiles DamagedBackups RestoreError RestoredFrom`,
    { Repository: masked },
  ),
});
