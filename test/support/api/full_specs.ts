// Specs as the Engine API's JSON has them, with every field that skein serves.
const UPDATE = {
  Parallelism: 2,
  Delay: 1_500_000_000,
  FailureAction: 'rollback',
  Monitor: 15_000_000_000,
  MaxFailureRatio: 0.25,
  Order: 'start-first',
};

export const FULL_SERVICE_SPEC = {
  Name: 'web',
  Labels: { tier: 'front', empty: '' },
  TaskTemplate: {
    ContainerSpec: {
      Image: '10.0.0.5:5000/web:1',
      Labels: { built: 'today' },
      Command: ['/bin/sh', '-c'],
      Args: ['exec httpd -f'],
      Hostname: 'web-{{.Task.Slot}}',
      Env: ['A=1', 'B='],
      Dir: '/srv',
      User: '1000:1000',
      Groups: ['10', 'video'],
      Privileges: {
        CredentialSpec: null,
        SELinuxContext: null,
        NoNewPrivileges: true,
        Seccomp: {
          Mode: 'custom',
          Profile: Buffer.from('{"defaultAction":"SCMP_ACT_ALLOW"}').toString('base64'),
        },
        AppArmor: { Mode: 'disabled' },
      },
      Init: false,
      StopSignal: 'SIGINT',
      TTY: true,
      OpenStdin: true,
      ReadOnly: true,
      Mounts: [
        {
          Type: 'bind',
          Source: '/data',
          Target: '/data',
          ReadOnly: true,
          Consistency: 'cached',
          BindOptions: { Propagation: 'rslave', NonRecursive: true, CreateMountpoint: true },
        },
        {
          Type: 'volume',
          Source: 'cache',
          Target: '/cache',
          VolumeOptions: {
            NoCopy: true,
            Labels: { a: 'b' },
            DriverConfig: { Name: 'local', Options: { type: 'tmpfs', device: 'tmpfs' } },
            Subpath: 'sub/dir',
          },
        },
        { Type: 'tmpfs', Target: '/run', TmpfsOptions: { SizeBytes: 65_536, Mode: 0o1777 } },
      ],
      StopGracePeriod: 20_000_000_001,
      Healthcheck: {
        Test: ['CMD-SHELL', 'wget -qO- localhost'],
        Interval: 5_000_000_000,
        Timeout: 1_000_000_000,
        StartPeriod: 2_000_000_000,
        StartInterval: 1_000_000_000,
        Retries: 4,
      },
      Hosts: ['10.0.0.9 db db.internal'],
      DNSConfig: { Nameservers: ['10.0.0.53'], Search: ['internal'], Options: ['ndots:2'] },
      Secrets: [
        { File: { Name: 'pw', UID: '33', GID: '33', Mode: 0o400 }, SecretID: 'sec1', SecretName: 'sec1' },
      ],
      Configs: [
        { File: { Name: '/etc/c', UID: '0', GID: '0', Mode: 0o444 }, ConfigID: 'cfg1', ConfigName: 'cfg1' },
      ],
      Isolation: 'default',
      Sysctls: { 'net.core.somaxconn': '1024' },
      CapabilityAdd: ['CAP_NET_ADMIN'],
      CapabilityDrop: ['CAP_MKNOD'],
      Ulimits: [
        { Name: 'nofile', Hard: 2048, Soft: 1024 },
        { Name: 'core', Hard: -1, Soft: -1 },
      ],
      OomScoreAdj: 100,
    },
    Resources: {
      Limits: { NanoCPUs: 500_000_000, MemoryBytes: 67_108_864, Pids: 50 },
      Reservations: {
        NanoCPUs: 100_000_000,
        MemoryBytes: 33_554_432,
        GenericResources: [
          { DiscreteResourceSpec: { Kind: 'ssd', Value: 2 } },
          { DiscreteResourceSpec: { Kind: 'gpu', Value: 1 } },
        ],
      },
    },
    RestartPolicy: { Condition: 'on-failure', Delay: 3_000_000_000, MaxAttempts: 7, Window: 60_000_000_000 },
    Placement: {
      Constraints: ['node.role == worker', 'node.labels.zone != east'],
      Preferences: [{ Spread: { SpreadDescriptor: 'node.labels.zone' } }],
      MaxReplicas: 3,
      Platforms: [{ Architecture: 'x86_64', OS: 'linux' }],
    },
    Networks: [{ Target: 'net1', Aliases: ['www'] }],
    LogDriver: { Name: 'json-file', Options: { 'max-size': '10m' } },
    ForceUpdate: 3,
    Runtime: 'container',
  },
  Mode: { Replicated: { Replicas: 4 } },
  UpdateConfig: UPDATE,
  RollbackConfig: { ...UPDATE, Parallelism: 0, FailureAction: 'pause', Order: 'stop-first' },
  EndpointSpec: {
    Mode: 'vip',
    Ports: [
      { Name: 'http', Protocol: 'tcp', TargetPort: 80, PublishedPort: 8080, PublishMode: 'ingress' },
      { Protocol: 'udp', TargetPort: 53, PublishMode: 'host' },
    ],
  },
};

export const FULL_SWARM_SPEC = {
  Name: 'default',
  Labels: { site: 'north' },
  Orchestration: { TaskHistoryRetentionLimit: 3 },
  Raft: {
    SnapshotInterval: 5_000,
    KeepOldSnapshots: 1,
    LogEntriesForSlowFollowers: 400,
    ElectionTick: 20,
    HeartbeatTick: 2,
  },
  Dispatcher: { HeartbeatPeriod: 7_000_000_000 },
  CAConfig: { NodeCertExpiry: 3_600_000_000_000, ForceRotate: 1 },
  TaskDefaults: { LogDriver: { Name: 'json-file', Options: { 'max-size': '10m' } } },
  EncryptionConfig: { AutoLockManagers: true },
};

export const FULL_CONFIG_SPEC = {
  Name: 'conf',
  Labels: { a: 'b' },
  Data: 'YQ==',
  Templating: { Name: 'golang' },
};
