// Bodies of POST /containers/create that set every field.
import { IMAGE, type Json } from '../player.ts';
import { HEALTHCHECK, type Kind, LABELS, MOUNTS, TMPFS_WITH_OPTIONS } from './kind.ts';

export const BRIDGE = {
  Name: 'front',
  EnableIPv6: true,
  IPAM: { Config: [{ Subnet: '10.71.0.0/24' }, { Subnet: 'fd71::/64' }] },
};

const BASE = { Image: IMAGE, Cmd: ['true'] };
const host = (HostConfig: Json) => ({ ...BASE, HostConfig });
const endpoint = (front: Json) => ({
  ...host({ NetworkMode: BRIDGE.Name }),
  NetworkingConfig: { EndpointsConfig: { front } },
});
const RATES = [{ Path: '/dev/loop0', Rate: 1_048_576 }];

const CONFIG = {
  ...BASE,
  Hostname: 'box',
  Domainname: 'example.org',
  User: '5:6',
  AttachStdin: true,
  AttachStdout: true,
  AttachStderr: true,
  ExposedPorts: { '80/tcp': {} },
  Tty: true,
  OpenStdin: true,
  StdinOnce: true,
  Env: ['B=1', 'PATH=/sbin', 'B=2', 'BARE'],
  Healthcheck: HEALTHCHECK,
  ArgsEscaped: true,
  Volumes: { '/v': {} },
  WorkingDir: '/w',
  Entrypoint: ['sh', '-c'],
  OnBuild: ['RUN true'],
  Labels: LABELS,
  StopSignal: 'USR1',
  StopTimeout: 7,
  Shell: ['/bin/ash', '-c'],
};

const LIMITS = {
  CpuShares: 512,
  Memory: 67_108_864,
  MemoryReservation: 33_554_432,
  CpuPeriod: 50_000,
  CpuQuota: 25_000,
  CpusetCpus: '0',
  CpusetMems: '0',
  PidsLimit: 20,
  Ulimits: [{ Name: 'nofile', Soft: 100, Hard: 200 }],
  OomScoreAdj: 100,
  ShmSize: 1_048_576,
};

/** A host without the controller refuses these, or warns. */
const KERNEL_LIMITS = {
  BlkioWeight: 300,
  BlkioWeightDevice: [{ Path: '/dev/loop0', Weight: 300 }],
  BlkioDeviceReadBps: RATES,
  BlkioDeviceWriteBps: RATES,
  BlkioDeviceReadIOps: RATES,
  BlkioDeviceWriteIOps: RATES,
  CpuRealtimePeriod: 1_000_000,
  CpuRealtimeRuntime: 1_000,
  Memory: 67_108_864,
  MemorySwap: 100_663_296,
  MemorySwappiness: 10,
  OomKillDisable: true,
  StorageOpt: { size: '10G' },
  DeviceRequests: [
    { Driver: 'nvidia', Count: 1, Capabilities: [['gpu']], Options: { a: 'b' } },
    { Driver: 'cdi', DeviceIDs: ['example.org/card=one'] },
  ],
};

const OPTIONS = {
  CgroupParent: 'batch',
  Devices: [
    { PathOnHost: '/dev/null', PathInContainer: '/dev/nothing', CgroupPermissions: 'rw' },
    { PathOnHost: '/dev/zero', PathInContainer: '', CgroupPermissions: '' },
  ],
  DeviceCgroupRules: ['c 13:* rwm'],
  Init: true,
  Binds: ['data:/data:ro'],
  ContainerIDFile: '/id',
  LogConfig: { Type: 'json-file', Config: { 'max-size': '1m' } },
  NetworkMode: 'bridge',
  PortBindings: {
    '80/tcp': [
      { HostIp: '0.0.0.0', HostPort: '8080' },
      { HostIp: '::', HostPort: '8080' },
    ],
    '53/udp': [{ HostIp: '', HostPort: '5300-5310' }],
  },
  RestartPolicy: { Name: 'on-failure', MaximumRetryCount: 3 },
  VolumeDriver: 'local',
  ConsoleSize: [24, 80],
  Annotations: { a: 'b' },
  CapAdd: ['net_admin'],
  CapDrop: ['CAP_CHOWN'],
  CgroupnsMode: 'host',
  Dns: ['10.71.0.53'],
  DnsOptions: ['ndots:2'],
  DnsSearch: ['example.org'],
  ExtraHosts: ['far:10.71.0.9', 'six:fd71::9'],
  GroupAdd: ['7'],
  IpcMode: 'shareable',
  PublishAllPorts: true,
  ReadonlyRootfs: true,
  SecurityOpt: ['no-new-privileges', 'seccomp=unconfined', 'label=disable'],
  Tmpfs: { '/run': 'exec,size=1m' },
  Sysctls: { 'net.core.somaxconn': '100' },
  Runtime: 'runc',
  Isolation: 'default',
  MaskedPaths: ['/proc/kcore'],
  ReadonlyPaths: ['/proc/sys'],
};

const IGNORED = {
  Cgroup: 'container:other',
  KernelMemoryTCP: 1e8,
  CpuCount: 1,
  CpuPercent: 5,
  IOMaximumIOps: 5,
  IOMaximumBandwidth: 5,
};

/** Whether an engine takes these depends on its host, so only their translation is tested. */
export const OF_SOME_HOSTS = host(KERNEL_LIMITS);

export const CONTAINERS: Kind = {
  path: '/containers',
  described: {
    '': 'ContainerConfig',
    'HostConfig.': 'HostConfig',
    'NetworkingConfig.EndpointsConfig.front.': 'EndpointSettings',
  },
  answered: /front\.(?:\w+ID|\w*Gateway|IPAddress|GlobalIPv6Address|\w+PrefixLen|DNSNames)$/,
  asBody: ({ Config, HostConfig, NetworkSettings }) => ({
    ...Config,
    HostConfig,
    NetworkingConfig: { EndpointsConfig: NetworkSettings.Networks },
  }),
  taken: [
    CONFIG,
    { ...BASE, NetworkDisabled: true },
    { ...BASE, MacAddress: '02:42:0a:47:00:09' },
    host(LIMITS),
    host(OPTIONS),
    host({ NanoCpus: 5e8, AutoRemove: true, VolumesFrom: ['other:ro'] }),
    host({ Links: ['/other:/sent/store'] }),
    host({ Privileged: true, PidMode: 'host', UTSMode: 'host', UsernsMode: 'host' }),
    host({ Mounts: MOUNTS }),
    host({ Mounts: [TMPFS_WITH_OPTIONS] }),
    host({
      Mounts: [
        { Type: 'image', Source: IMAGE, Target: '/i', ReadOnly: true, ImageOptions: { Subpath: 'bin' } },
      ],
    }),
    endpoint({
      IPAMConfig: { IPv4Address: '10.71.0.5', IPv6Address: 'fd71::5' },
      Links: ['other:store'],
      MacAddress: '02:42:0a:47:00:05',
      Aliases: ['www'],
      DriverOpts: { 'com.docker.network.endpoint.sysctls': 'net.ipv4.conf.IFNAME.log_martians=1' },
      GwPriority: 5,
    }),
  ],
  named: [
    ...Object.entries(IGNORED).map(([name, value]) => [name, host({ [name]: value })] as const),
    ['LinkLocalIPs', endpoint({ IPAMConfig: { LinkLocalIPs: ['169.254.71.5'] } })],
  ],
};
