// Scenarios: what options of containers do, and what a program finds inside.
import { IMAGE, type Json, type Scenarios } from './player.ts';

const CONFIGS: readonly Json[] = [
  { Env: ['A=1', 'A=2', 'B'] },
  { Env: ['=1'] },
  { WorkingDir: 'sub' },
  { WorkingDir: '/etc/passwd' },
  { WorkingDir: '/a/../b/' },
  { StopSignal: 'NONE' },
  { StopSignal: 'RTMIN+3' },
  { StopTimeout: -1 },
  { Entrypoint: [''], Cmd: ['true'] },
  { Entrypoint: [''] },
  { Entrypoint: ['echo'] },
  { Hostname: 'a_b' },
  { User: 'missing' },
  { Volumes: { '/v': {} } },
  { Volumes: { v: {} } },
  { ExposedPorts: { '80/TCP': {} } },
  { Healthcheck: { Test: ['NONE'] } },
  { Healthcheck: { Test: ['OTHER'] } },
  { Healthcheck: { Interval: 5 } },
  { Image: 'missing' },
  { Image: 'UPPER' },
];
const HOST_CONFIGS: readonly Json[] = [
  ...[
    '/v',
    'vol:/v:cached',
    'vol:/v:ro,delegated',
    'vol:/v:ro,rw',
    'vol:/v:z',
    'vol:/v/',
    'vol:/v:nocopy',
    'vol:v',
    'vol:/',
    'a b:/v',
    '/tmp:/v:consistent',
    '/tmp:/v:other',
  ].map((text) => ({ Binds: [text] })),
  ...[
    { Type: 'volume' },
    { Type: 'volume', Source: 'vol', Consistency: 'cached' },
    { Type: 'tmpfs' },
    { Type: 'bind', Source: '/missing' },
    { Type: 'other' },
  ].map((mount) => ({ Mounts: [{ ...mount, Target: '/v' }] })),
  ...['', 'size=1t', 'rprivate', 'nomand', 'ro,rw'].map((text) => ({ Tmpfs: { '/v': text } })),
  { BlkioWeight: 300 },
  { KernelMemory: 1e8 },
  { KernelMemoryTCP: 1e8 },
  { Cgroup: 'container:x' },
  { CpuCount: 1 },
  { CpuPercent: 5 },
  { IOMaximumIOps: 5 },
  { Isolation: 'default' },
  { Isolation: 'hyperv' },
  { VolumeDriver: 'local' },
  { ContainerIDFile: '/id' },
  { OomKillDisable: true },
  { MemorySwappiness: 10 },
  { Memory: 1000 },
  { Memory: 1e8, MemorySwap: -1 },
  { MemorySwap: 1e8 },
  { NanoCpus: 1e12 },
  { CpusetCpus: '999' },
  { PidsLimit: -1 },
  { OomScoreAdj: 2000 },
  { ShmSize: -1 },
  { CapAdd: ['net_admin'] },
  { CapAdd: ['OTHER'] },
  { ExtraHosts: ['a:::1', 'b:host-gateway'] },
  { ExtraHosts: ['a:b'] },
  { DnsSearch: ['.'] },
  ...['no-new-privileges', 'no-new-privileges=1', 'label=disable', 'other=1'].map((text) => ({
    SecurityOpt: [text],
  })),
  { RestartPolicy: { Name: 'other' } },
  { RestartPolicy: { Name: 'always' }, AutoRemove: true },
  { VolumesFrom: ['missing'] },
  { Links: ['missing'] },
  { NetworkMode: 'missing' },
  { NetworkMode: 'container:missing' },
  { PidMode: 'container:missing' },
  { Runtime: 'other' },
  { NetworkMode: 'host', PortBindings: { '80/tcp': [{ HostPort: '80' }] } },
  { PortBindings: { '80/tcp': [{ HostPort: '80' }] } },
  { PortBindings: { '80/tcp': [{ HostPort: '70000' }] } },
  ...[
    { 'max-file': '2' },
    { other: '1' },
    { compress: 'false' },
    { 'cache-disabled': 'true' },
    { tag: '{{.ContainerEntrypoint}}{{title .Name}}' },
  ].map((Config) => ({ LogConfig: { Type: 'json-file', Config } })),
];
const INSIDE = [
  'id',
  'env | sort',
  'pwd; umask',
  'ls -A /',
  'ls /dev',
  'readlink /etc/mtab',
  'hostname; hostname -d',
  'grep -E "^(Cap|NoNew|Seccomp:|SigBlk)" /proc/self/status',
  'set -- $(cat /proc/$$/stat); echo session $(($5 == $$)) $(($6 == $$))',
  'cut -d" " -f5,6 /proc/1/stat',
  'stat -c "%n %a %u" . /dev/shm /www /etc/hosts',
  'cat /proc/sys/net/ipv4/ip_unprivileged_port_start /proc/sys/net/ipv4/ping_group_range',
];

function only(shown: Json, asked: Json): unknown {
  return Object.fromEntries(Object.keys(asked).map((name) => [name, shown[name]]));
}

export const OPTION_SCENARIOS: Scenarios = {
  'options of create': async (player) => {
    for (const asked of [...CONFIGS, ...HOST_CONFIGS.map((HostConfig) => ({ HostConfig }))]) {
      const { HostConfig = {}, ...config } = asked;
      const as = JSON.stringify(asked);
      const { status } = await player.see('POST /containers/create?name=one', {
        as,
        send: { Image: IMAGE, ...asked },
        pick: ({ Warnings }) => ({ warns: Warnings.length > 0 }),
      });
      if (status === 201) {
        const shown = await player.ok('GET /containers/one/json');
        player.note(`${as} shown`, {
          Config: only(shown.Config, config),
          HostConfig: only(shown.HostConfig, HostConfig),
          Mounts: shown.Mounts,
        });
        await player.ok('DELETE /containers/one?v=1');
      }
    }
  },
  'starts that fail': async (player) => {
    for (const config of [
      { Cmd: ['missing'] },
      { Cmd: ['/etc'] },
      { User: 'missing' },
      { HostConfig: { NetworkMode: 'missing' } },
    ]) {
      const as = JSON.stringify(config);
      await player.create('one', 'true', config);
      await player.see('POST /containers/one/start', { as });
      await player.see('POST /containers/one/wait', {
        as: `wait ${as}`,
        pick: ({ StatusCode }) => StatusCode,
      });
      await player.ok('DELETE /containers/one');
    }
  },
  'inside a container': async (player) => {
    await player.start('one', undefined, {
      Hostname: 'own',
      Domainname: 'example.test',
      WorkingDir: '/new/dir',
      Env: ['HOME=/set'],
      HostConfig: { NetworkMode: 'bridge', GroupAdd: ['12', 'nogroup'], Binds: ['vol:/www'] },
    });
    for (const script of INSIDE) {
      player.note(script, await player.exec('one', script));
    }
    for (const config of [
      { User: '5:5' },
      { User: 'nobody' },
      { User: '5', Privileged: true },
      { Env: ['A=1', 'HOME'] },
      { WorkingDir: '/tmp' },
    ]) {
      player.note(
        JSON.stringify(config),
        await player.exec('one', 'id -G; echo $A $HOME; pwd; grep CapEff /proc/self/status', config),
      );
    }
    for (const Cmd of [['sh', '-c', 'echo a; echo b >&2; exit 4'], ['sh', '-c', 'kill -9 $$'], ['missing']]) {
      const { Id } = await player.ok('POST /containers/one/exec', {
        Cmd,
        AttachStdout: true,
        AttachStderr: true,
      });
      await player.see(`GET /exec/${Id}/json`, { as: `before exec ${Cmd}` });
      await player.see(`POST /exec/${Id}/start`, { as: `exec ${Cmd}`, send: {} });
      await player.see(`GET /exec/${Id}/json`, { as: `after exec ${Cmd}` });
      await player.see(`POST /exec/${Id}/start`, { as: `second exec ${Cmd}`, send: { Detach: true } });
      await player.see(`POST /exec/${Id}/resize?h=x&w=1`, { as: 'resize of exec' });
    }
  },
  'what create prepares': async (player) => {
    await player.create('made', 'true', { WorkingDir: '/new/dir', HostConfig: { Binds: ['vol:/www'] } });
    await player.start('reader', undefined, { HostConfig: { Binds: ['vol:/other'] } });
    player.note('the volume', await player.exec('reader', 'find /other'));
    await player.see('GET /containers/made/archive?path=/new');
  },
  'defaults of an image': async (player) => {
    await player.create('base', 'true');
    await player.ok('POST /commit?container=base&repo=full', {
      Entrypoint: ['env'],
      Cmd: ['sleep', '600'],
      Env: ['HOME=/image', 'TERM=dumb'],
      Volumes: { '/www': {} },
      ExposedPorts: { '80/tcp': {} },
      Labels: { a: '1' },
      StopSignal: 'SIGINT',
      Healthcheck: { Test: ['CMD', 'true'], Interval: 1e8, Retries: 2 },
    });
    await player.start('full', '', { Image: 'full', Cmd: null, Healthcheck: { Timeout: 2e10 } });
    await player.until('GET /containers/full/json', ({ State }) => State.Health?.Status === 'healthy');
    await player.ok('POST /containers/full/kill');
    await player.see('GET /containers/full/json', {
      pick: ({ Config, Mounts, State }) => ({ Config, Mounts, health: State.Health?.Status }),
    });
    await player.create('bare', 'true', { Image: 'full', Entrypoint: [] });
    await player.see('GET /containers/bare/json', { pick: ({ Path, Args }) => [Path, ...Args] });
    await player.see('DELETE /images/full');
    await player.clear();
    await player.ok('DELETE /images/full');
  },
};
