// Bodies that set every field of networks, volumes, secrets, configs, nodes and the swarm.
import type { Json } from '../player.ts';
import { type Ids, type Kind, LABELS } from './kind.ts';

const Name = 'sent';
const asSpec = ({ Spec }: Json) => Spec;

export const SETTINGS = {
  Name: 'settings',
  ConfigOnly: true,
  IPAM: { Config: [{ Subnet: '10.73.0.0/24' }] },
};

const NETWORK = {
  Name,
  EnableIPv4: true,
  EnableIPv6: true,
  IPAM: {
    Driver: 'default',
    Config: [
      {
        Subnet: '10.72.0.0/24',
        IPRange: '10.72.0.128/25',
        Gateway: '10.72.0.2',
        AuxiliaryAddresses: { far: '10.72.0.9' },
      },
      { Subnet: 'fd72::/64' },
    ],
    Options: { a: 'b' },
  },
  Internal: true,
  Attachable: true,
  Options: { 'com.docker.network.driver.mtu': '1400' },
  Labels: LABELS,
};

export const NETWORKS: Kind = {
  path: '/networks',
  described: { '': 'Network' },
  answered: /^(?:Id|Created|Containers|Peers)\b/,
  asBody: (network) => network,
  taken: [
    { ...NETWORK, Driver: 'bridge', Scope: 'local' },
    { ...NETWORK, Driver: 'overlay', Scope: 'swarm' },
    { ...SETTINGS, Name },
    { Name, ConfigFrom: { Network: SETTINGS.Name } },
  ],
  named: [
    ['EnableIPv4', { Name, EnableIPv4: false }, 'without IPv4'],
    ['Ingress', { Name, Driver: 'bridge', Ingress: true }, 'ingress'],
  ],
};

export const VOLUMES: Kind = {
  path: '/volumes',
  // The extracts lack the request, whose five fields are below.
  described: {},
  asBody: ({ Options, ...volume }) => ({ ...volume, DriverOpts: Options }),
  taken: [{ Name, Driver: 'local', DriverOpts: { type: 'tmpfs', device: 'tmpfs' }, Labels: LABELS }],
  named: [['ClusterVolumeSpec', { Name, ClusterVolumeSpec: { Group: 'one' } }, 'cluster volumes']],
};

const DATA = { Name, Labels: LABELS, Data: btoa('text'), Templating: { Name: 'golang' } };

export const CONFIGS: Kind = {
  path: '/configs',
  described: { '': 'ConfigSpec' },
  asBody: asSpec,
  taken: [DATA],
  named: [['Templating.Options', { ...DATA, Templating: { Name: 'golang', Options: { a: 'b' } } }]],
};

export const SECRETS: Kind = {
  ...CONFIGS,
  path: '/secrets',
  described: { '': 'SecretSpec' },
  hidden: /^Data$/,
  named: [
    ...CONFIGS.named,
    ['Driver', { Name, Driver: { Name: 'vault', Options: { a: 'b' } } }, 'secret drivers'],
  ],
};

export function nodes({ node }: Ids): Kind {
  return {
    path: `/nodes/${node}`,
    isUpdated: true,
    described: { '': 'NodeSpec' },
    asBody: asSpec,
    taken: [{ Name, Labels: LABELS, Role: 'manager', Availability: 'pause' }],
    named: [],
  };
}

export const SWARM_SPEC = {
  Name: 'default',
  Labels: LABELS,
  Orchestration: { TaskHistoryRetentionLimit: 3 },
  Raft: {
    SnapshotInterval: 5_000,
    KeepOldSnapshots: 2,
    LogEntriesForSlowFollowers: 400,
    ElectionTick: 20,
    HeartbeatTick: 2,
  },
  Dispatcher: { HeartbeatPeriod: 7e9 },
  CAConfig: { NodeCertExpiry: 3_600e9 * 48 },
  EncryptionConfig: { AutoLockManagers: true },
  TaskDefaults: { LogDriver: { Name: 'json-file', Options: { 'max-size': '1m' } } },
};

/** An engine takes these only with real certificates, and then changes its root. So only their translation is tested. */
export const SWARM_AUTHORITY = {
  CAConfig: {
    ExternalCAs: [{ Protocol: 'cfssl', URL: 'https://ca.invalid/sign', CACert: 'root' }],
    SigningCACert: 'certificate',
    SigningCAKey: 'key',
    ForceRotate: 2,
  },
};

export const SWARM: Kind = {
  path: '/swarm',
  isUpdated: true,
  described: { '': 'SwarmSpec' },
  hidden: /^CAConfig\.SigningCA/,
  asBody: asSpec,
  taken: [SWARM_SPEC],
  named: [
    [
      'ExternalCAs.Options',
      {
        CAConfig: {
          ExternalCAs: [{ Protocol: 'cfssl', URL: 'https://ca.invalid', Options: { profile: 'a' } }],
        },
      },
      'the option profile',
    ],
  ],
};
