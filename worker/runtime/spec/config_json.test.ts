// Specs beside the config.json that they lead to.
import { describe, expect, it } from 'vitest';
import { CAPABILITIES } from '../../../shared/container/capabilities.ts';
import { writeLongJson } from '../../../shared/long_json.ts';
import type { ContainerSpec } from '../../../shared/model/container.ts';
import { resolveUser } from './accounts.ts';
import type { DesiredContainer } from '../api.ts';
import { type BuiltConfig, buildConfig, commandOf, environmentOf } from './config_json.ts';
import { DEFAULT_CAPABILITIES } from '../../../shared/container/capabilities.ts';
import { resolveCapabilities } from './capabilities.ts';
import { containerFiles, hostsFile } from '../bundle/container_files.ts';
import type { HostFacts } from '../host/host_facts.ts';
import { logLimits } from '../logs/log_options.ts';
import { signalNumber } from './signals.ts';
import { EMPTY_IMAGE, EMPTY_SPEC, type ContainerChange } from '../test/busybox.ts';

const HOST: HostFacts = {
  architecture: 'x86_64',
  kernelRelease: '6.1.0-13-amd64',
  cpus: 2,
  memoryBytes: 2 ** 30,
  openFilesMax: 2 ** 20,
  cgroupMode: 'v2',
  controllers: new Set(['cpu', 'memory', 'pids']),
  controllerPaths: new Map(),
  memorySwapLimit: true,
  limitSupport: { cpuList: '0-1', memoryNodeList: '0', files: new Set() },
  capabilities: new Set(CAPABILITIES),
  oomScoreAdj: 0,
  canLowerOomScore: false,
  limitCeilings: new Map([['nofile', 20_000]]),
  seccomp: true,
  initPath: undefined,
  cdiFolders: [],
};

function desired(change: ContainerChange = {}): DesiredContainer {
  return {
    id: 't1',
    hostname: 'box',
    image: EMPTY_IMAGE,
    lowerDirs: [],
    resources: undefined,
    netnsPath: '/run/netns/t1',
    resolvConf: '',
    hostsLines: [],
    mounts: [],
    secrets: [],
    configs: [],
    logDriver: undefined,
    ...change,
    spec: { ...EMPTY_SPEC, ...change.spec },
  };
}

function build(
  change: ContainerChange = {},
  host: Partial<HostFacts> = {},
  recursiveReadOnly = true,
): BuiltConfig {
  return buildConfig({
    desired: desired(change),
    user: { uid: 0, gid: 0, additionalGids: [0], home: '/root' },
    files: containerFiles('/run/x'),
    rootPath: '/state/merged',
    cgroupsPath: '/skein/t1',
    host: { ...HOST, ...host },
    abilities: { recursiveReadOnly, compiledFilters: false },
    appArmorProfile: undefined,
  });
}

const spec = (change: Partial<ContainerSpec>): ContainerChange => ({ spec: change });
const limits = (
  change: Partial<{ nanoCpus: number; memoryBytes: number; pids: number }>,
): ContainerChange => ({
  resources: {
    limits: { nanoCpus: 0, memoryBytes: 0, pids: 0, ...change },
    reservations: { nanoCpus: 0, memoryBytes: 0, generic: [] },
  },
});

describe('config.json', () => {
  it('of an empty spec has Docker’s defaults', () => {
    const { spec: config, warnings } = build();
    expect(warnings).toEqual([]);
    expect(config.process).toEqual({
      terminal: false,
      user: { uid: 0, gid: 0, additionalGids: [0] },
      args: ['sh'],
      env: [
        'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
        'HOSTNAME=box',
        'HOME=/root',
      ],
      cwd: '/',
      capabilities: {
        bounding: DEFAULT_CAPABILITIES,
        effective: DEFAULT_CAPABILITIES,
        permitted: DEFAULT_CAPABILITIES,
      },
      noNewPrivileges: false,
      oomScoreAdj: 0,
    });
    expect(config.mounts.map((mount) => mount.destination)).toEqual([
      '/proc',
      '/dev',
      '/sys',
      '/dev/pts',
      '/dev/mqueue',
      '/dev/shm',
      '/etc/resolv.conf',
      '/etc/hostname',
      '/etc/hosts',
      '/sys/fs/cgroup',
    ]);
    expect(config.linux.namespaces).toEqual([
      { type: 'pid' },
      { type: 'mount' },
      { type: 'ipc' },
      { type: 'uts' },
      { type: 'network', path: '/run/netns/t1' },
      { type: 'cgroup' },
    ]);
  });

  it.each([
    [limits({ memoryBytes: 64 * 2 ** 20 }), { memory: { limit: 67108864, swap: 134217728 } }],
    [limits({ nanoCpus: 1.5e9 }), { cpu: { quota: 150_000, period: 100_000 } }],
    [limits({ nanoCpus: 1e6 }), { cpu: { quota: 1000, period: 100_000 } }],
    [limits({ pids: 7 }), { pids: { limit: 7 } }],
  ])('limits %#', (change, expected) => {
    const { devices, ...rest } = build(change).spec.linux.resources;
    expect(devices[0]).toEqual({ allow: false, access: 'rwm' });
    expect(rest).toEqual(expected);
  });

  it.each([
    [limits({ memoryBytes: 2 ** 30 }), 'memory limit cannot be enforced: this host has no "memory"'],
    [limits({ nanoCpus: 1 }), 'cpu limit cannot be enforced: this host has no "cpu"'],
    [limits({ pids: 1 }), 'pids limit cannot be enforced: this host has no "pids"'],
    [spec({ init: true }), 'apt-get install tini'],
    [spec({ dir: 'relative' }), 'needs to be an absolute path'],
    [spec({ sysctls: { 'kernel.panic': '1' } }), 'sysctl "kernel.panic" is not allowed'],
    [spec({ capabilityAdd: ['FLY'] }), 'unknown capability "FLY"'],
    [spec({ ulimits: [{ name: 'nofile', soft: 2, hard: 1 }] }), 'less than or equal to hard limit: 2 > 1'],
    [
      spec({ mounts: [{ type: 'tmpfs', source: '', target: '/a/../..', readOnly: false }] }),
      'invalid mount target',
    ],
    [{ image: { ...EMPTY_IMAGE, cmd: [] } }, 'no command specified'],
  ])('refuses %#: %s', (change: ContainerChange, message) => {
    expect(() => build(change, { controllers: new Set() })).toThrow(message);
  });

  it('warns of an OOM score below that of skeind', () => {
    const { spec: config, warnings } = build(spec({ oomScoreAdj: -500 }));
    expect([config.process.oomScoreAdj, warnings.length]).toEqual([undefined, 1]);
    expect(build(spec({ oomScoreAdj: 300 })).spec.process.oomScoreAdj).toBe(300);
  });

  it('does not pass on the OOM score of skeind', () => {
    expect(build({}, { oomScoreAdj: -500 }).spec.process.oomScoreAdj).toBe(0);
    const { spec: config, warnings } = build({}, { oomScoreAdj: 200 });
    expect([config.process.oomScoreAdj, warnings]).toEqual([undefined, []]);
  });

  it('runs the command under an init program', () => {
    const { spec: config } = build(spec({ init: true }), { initPath: '/usr/bin/tini-static' });
    expect(config.process.args).toEqual(['/sbin/docker-init', '--', 'sh']);
    expect(config.mounts).toContainEqual(
      expect.objectContaining({ destination: '/sbin/docker-init', source: '/usr/bin/tini-static' }),
    );
  });

  it('mounts secrets, volumes and tmpfs with the wanted access', () => {
    const target = { name: 'key', uid: '0', gid: '0', mode: 0o444 };
    const { spec: config } = build({
      secrets: [{ target, data: new Uint8Array() }],
      mounts: [
        {
          source: '/vol',
          target: '/data',
          readOnly: true,
          propagation: 'rslave',
          recursive: true,
        },
      ],
      spec: {
        mounts: [
          { type: 'tmpfs', source: '', target: '/tmp', readOnly: false, tmpfs: { sizeBytes: 9, mode: 0 } },
        ],
      },
    });
    const found = (path: string) => config.mounts.find((mount) => mount.destination === path);
    expect(found('/run/secrets/key')?.source).toBe('/run/x/payloads/secret-0');
    expect(found('/run/secrets/key')?.options).toContain('ro');
    expect(found('/data')?.options).toEqual(['rbind', 'rslave', 'rro']);
    expect(found('/tmp')?.options).toEqual(['nosuid', 'nodev', 'noexec', 'rw', 'mode=1777', 'size=9']);
    expect(config.linux.rootfsPropagation).toBe('rslave');
  });

  it('allows more system calls to containers with more capabilities', () => {
    const allowed = (change: ContainerChange) =>
      build(change).spec.linux.seccomp?.syscalls.flatMap(({ names, args }) => (args ? [] : names)) ?? [];
    expect(allowed({})).toContain('openat');
    expect(allowed({})).not.toContain('mount');
    expect(allowed(spec({ capabilityAdd: ['SYS_ADMIN'] }))).toContain('mount');
    expect(
      build(spec({ privileges: { seccomp: { mode: 'unconfined' } } })).spec.linux.seccomp,
    ).toBeUndefined();
  });

  it('passes on ulimits, and lowers those that skeind cannot give', () => {
    const above = build(spec({ ulimits: [{ name: 'nofile', soft: 1024, hard: 65_536 }] }));
    expect(above.spec.process.rlimits).toEqual([{ type: 'RLIMIT_NOFILE', soft: 1024, hard: 20_000 }]);
    expect(above.warnings[0]).toContain('ulimit nofile is 20000');
    const { rlimits } = build(spec({ ulimits: [{ name: 'core', soft: 0, hard: -1 }] })).spec.process;
    expect(writeLongJson(rlimits)).toBe('[{"type":"RLIMIT_CORE","soft":0,"hard":18446744073709551615}]');
  });

  it.each([
    [{}, '6.1.0', 'rro'],
    [{}, '5.10.0', 'ro'],
    [{ below: 'writable' }, '6.1.0', 'ro'],
    [{ below: 'read-only' }, '5.12.0', 'rro'],
  ] as const)('a read-only mount with %j on Linux %s is %s', (change, kernelRelease, access) => {
    const mount = { source: '/a', target: '/b', readOnly: true, propagation: 'rprivate', recursive: true };
    const { mounts } = build({ mounts: [{ ...mount, ...change }] } as ContainerChange, {
      kernelRelease,
    }).spec;
    expect(mounts.find(({ destination }) => destination === '/b')?.options?.at(-1)).toBe(access);
  });

  it('a runtime without `rro` gets `ro`, or refuses a mount that needs more', () => {
    const mount = {
      source: '/a',
      target: '/b',
      readOnly: true,
      propagation: 'rprivate',
      recursive: true,
    } as const;
    const { mounts } = build({ mounts: [mount] }, {}, false).spec;
    expect(mounts.find(({ destination }) => destination === '/b')?.options?.at(-1)).toBe('ro');
    expect(() => build({ mounts: [{ ...mount, below: 'read-only' }] }, {}, false)).toThrow('crun 1.4');
  });
});

describe('capabilities', () => {
  const all = new Set(CAPABILITIES);
  it.each([
    [[], [], 14],
    [['NET_ADMIN'], ['cap_chown'], 14],
    [[], ['ALL'], 0],
    [['ALL'], [], 41],
    [['KILL'], ['ALL'], 1],
  ])('add %j, drop %j', (add, drop, count) => {
    expect(resolveCapabilities(add, drop, all)).toHaveLength(count);
  });
});

describe('commands and environment', () => {
  const image = { ...EMPTY_IMAGE, entrypoint: ['/entry'], cmd: ['a'], env: ['A=1', 'B=2'] };
  it.each([
    [[], [], ['/entry', 'a']],
    [[], ['x'], ['/entry', 'x']],
    [['/own'], [], ['/own']],
    [['/own'], ['x'], ['/own', 'x']],
  ])('command %j args %j', (command, args, expected) => {
    expect(commandOf({ image, spec: { ...EMPTY_SPEC, command, args } })).toEqual(expected);
  });

  it('variables of the service win, and a bare name removes one', () => {
    const env = environmentOf(
      { image, spec: { ...EMPTY_SPEC, env: ['A=3', 'B', 'C=x=y'] }, hostname: 'h' },
      '/',
    );
    expect(env.slice(1)).toEqual(['HOSTNAME=h', 'A=3', 'C=x=y', 'HOME=/']);
  });
});

describe('users', () => {
  const passwd = 'root:x:0:0::/root:/bin/sh\nweb:x:33:34::/srv:/bin/sh\nbroken\n';
  const group = 'root:x:0:\nlog:x:40:web,other\n';
  it.each([
    ['', [], { uid: 0, gid: 0, additionalGids: [0], home: '/root' }],
    ['web', [], { uid: 33, gid: 34, additionalGids: [34, 40], home: '/srv' }],
    ['33', [], { uid: 33, gid: 34, additionalGids: [34, 40], home: '/srv' }],
    ['1000', [], { uid: 1000, gid: 0, additionalGids: [0], home: '/' }],
    ['web:log', [], { uid: 33, gid: 40, additionalGids: [40], home: '/srv' }],
    ['1:2', ['log', '7'], { uid: 1, gid: 2, additionalGids: [2, 40, 7], home: '/' }],
  ])('%j with %j', (user, groups, expected) => {
    expect(resolveUser(user, groups, passwd, group)).toEqual(expected);
  });

  it.each([['nobody'], ['web:none'], ['99999999999']])('%j is not found', (user) => {
    expect(() => resolveUser(user, [], passwd, group)).toThrow('unable to find');
  });
});

describe('other values of a spec', () => {
  it.each([
    ['SIGTERM', 15],
    ['int', 2],
    ['9', 9],
    ['SIGRTMIN+3', 37],
    ['RTMAX-1', 63],
  ])('signal %s', (text, number) => {
    expect(signalNumber(text)).toBe(number);
  });

  it.each(['', 'SIGNONE', '65', 'RTMIN+99'])('%j is no signal', (text) => {
    expect(() => signalNumber(text)).toThrow('invalid signal');
  });

  it('log options', () => {
    expect(logLimits(undefined)).toMatchObject({ maxBytes: 10 * 2 ** 20, maxFiles: 3 });
    const options = { 'max-size': '1m', 'max-file': '5' };
    expect(logLimits({ name: 'json-file', options })).toMatchObject({ maxBytes: 2 ** 20, maxFiles: 5 });
    expect(() => logLimits({ name: 'splunk', options: {} })).toThrow('log driver "splunk" is not available');
    expect(() => logLimits({ name: '', options: { 'max-size': 'x' } })).toThrow('max-size');
  });

  it('/etc/hosts', () => {
    expect(hostsFile(['10.0.0.5 box'], ['1.2.3.4 db db.local']).split('\n').slice(-3)).toEqual([
      '1.2.3.4\tdb\tdb.local',
      '10.0.0.5\tbox',
      '',
    ]);
  });
});
