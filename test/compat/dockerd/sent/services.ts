// Bodies of POST /services/create that set every field.
import { IMAGE, type Json } from '../player.ts';
import { HEALTHCHECK, type Ids, type Kind, LABELS, MOUNTS, TMPFS_WITH_OPTIONS } from './kind.ts';

const FILE = { Name: 'file', UID: '5', GID: '6', Mode: 0o400 };
const UPDATE = {
  Parallelism: 2,
  Delay: 1e9,
  FailureAction: 'continue',
  Monitor: 2e9,
  MaxFailureRatio: 0.5,
  Order: 'start-first',
};

/** No node meets the constraint, so nothing runs. */
function service(spec: Json = {}, template: Json = {}, container: Json = {}): Json {
  return {
    Name: 'sent',
    TaskTemplate: {
      ContainerSpec: { Image: IMAGE, ...container },
      Placement: { Constraints: ['node.labels.tier==none'] },
      ...template,
    },
    ...spec,
  };
}

const ofContainer = (container: Json) => service({}, {}, container);

function containerSpec({ secret, config }: Ids): Json {
  return {
    Labels: LABELS,
    Command: ['sh'],
    Args: ['-c', 'true'],
    Hostname: 'box',
    Env: ['B=1', 'A=2'],
    Dir: '/w',
    User: '5:6',
    Groups: ['7'],
    Privileges: {
      Seccomp: { Mode: 'custom', Profile: btoa('{"defaultAction":"SCMP_ACT_ALLOW"}') },
      AppArmor: { Mode: 'disabled' },
      NoNewPrivileges: true,
    },
    TTY: true,
    OpenStdin: true,
    ReadOnly: true,
    Mounts: MOUNTS,
    StopSignal: 'USR1',
    StopGracePeriod: 7e9,
    Healthcheck: HEALTHCHECK,
    Hosts: ['10.71.0.9 far'],
    DNSConfig: { Nameservers: ['10.71.0.53'], Search: ['example.org'], Options: ['ndots:2'] },
    Secrets: [{ File: FILE, SecretID: secret, SecretName: 'other' }],
    Configs: [{ File: { ...FILE, Name: '/file' }, ConfigID: config, ConfigName: 'other' }],
    OomScoreAdj: 100,
    Isolation: 'default',
    Init: true,
    Sysctls: { 'net.core.somaxconn': '100' },
    CapabilityAdd: ['CAP_NET_ADMIN'],
    CapabilityDrop: ['CAP_CHOWN'],
    Ulimits: [{ Name: 'nofile', Soft: 100, Hard: 200 }],
  };
}

const TEMPLATE = {
  Resources: {
    Limits: { NanoCPUs: 5e8, MemoryBytes: 67_108_864, Pids: 20 },
    Reservations: {
      NanoCPUs: 1e8,
      MemoryBytes: 33_554_432,
      GenericResources: [{ DiscreteResourceSpec: { Kind: 'card', Value: 1 } }],
    },
  },
  RestartPolicy: { Condition: 'on-failure', Delay: 1e9, MaxAttempts: 3, Window: 9e9 },
  Placement: {
    Constraints: ['node.labels.tier==none'],
    Preferences: [{ Spread: { SpreadDescriptor: 'node.labels.zone' } }],
    MaxReplicas: 2,
    Platforms: [{ Architecture: 'amd64', OS: 'linux' }],
  },
  ForceUpdate: 2,
  Runtime: 'container',
  LogDriver: { Name: 'json-file', Options: { 'max-size': '1m' } },
};

const SPEC = {
  Labels: LABELS,
  Mode: { Replicated: { Replicas: 2 } },
  UpdateConfig: UPDATE,
  RollbackConfig: UPDATE,
  EndpointSpec: {
    Mode: 'dnsrr',
    Ports: [{ Name: 'dns', Protocol: 'udp', TargetPort: 53, PublishedPort: 5300, PublishMode: 'host' }],
  },
};

const PLUGIN = {
  Name: 'one',
  Remote: 'one',
  Disabled: true,
  PluginPrivilege: [{ Name: 'network', Description: 'all', Value: ['host'] }],
};

export function services(ids: Ids): Kind {
  const DriverOpts = { 'com.docker.network.endpoint.sysctls': 'net.ipv4.conf.IFNAME.log_martians=1' };
  const named = [{ NamedResourceSpec: { Kind: 'card', Value: 'left' } }];
  return {
    path: '/services',
    described: { '': 'ServiceSpec' },
    // Since API 1.25 the networks belong into the template, and come back there.
    hidden: /^Networks\./,
    asBody: ({ Spec }) => Spec,
    taken: [
      service(SPEC, TEMPLATE, containerSpec(ids)),
      service({}, { Networks: [{ Target: ids.overlay, Aliases: ['www'], DriverOpts }] }),
      service({ Networks: [{ Target: ids.overlay, Aliases: ['www'], DriverOpts }] }),
      service({}, { Resources: { Reservations: { GenericResources: named } } }),
      service({ Mode: { Global: {} } }),
      service({ Mode: { GlobalJob: {} } }),
      service({ Mode: { ReplicatedJob: { MaxConcurrent: 2, TotalCompletions: 3 } } }),
    ],
    named: [
      ['PluginSpec', service({}, { PluginSpec: PLUGIN }), 'runtime plugin'],
      ['NetworkAttachmentSpec', service({}, { NetworkAttachmentSpec: { ContainerID: 'one' } })],
      [
        'CredentialSpec',
        ofContainer({ Privileges: { CredentialSpec: { Config: 'a', File: 'b', Registry: 'c' } } }),
      ],
      [
        'SELinuxContext',
        ofContainer({
          Privileges: { SELinuxContext: { Disable: true, User: 'a', Role: 'b', Type: 'c', Level: 'd' } },
        }),
      ],
      ['TmpfsOptions.Options', ofContainer({ Mounts: [TMPFS_WITH_OPTIONS] })],
      [
        'ImageOptions',
        ofContainer({ Mounts: [{ Type: 'volume', Target: '/v', ImageOptions: { Subpath: 'bin' } }] }),
      ],
      [
        'Configs.Runtime',
        ofContainer({ Configs: [{ Runtime: {}, ConfigID: ids.config, ConfigName: 'other' }] }),
        'configs for the runtime',
      ],
    ],
  };
}
