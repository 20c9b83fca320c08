// Details in which skein must act as dockerd does, and what API 1.51 to 1.54 added. dockerd.test.ts has the long comparison.
import { readFile, rm } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { run } from '../cluster/support/command.ts';
import { addressOf, lab, labName, projectRoot, socketOf } from '../cluster/support/lab.ts';
import { tarOfFiles } from '../support/images/tar.ts';
import { IMAGE, type Json, Player } from './dockerd/player.ts';

const ARCHIVE = `/tmp/${labName}-compat-details.tar`;
const api = new Player(socketOf('h1'));
const inspect = (name: string) => api.ok(`GET /containers/${name}/json`);
const statusOf = async (line: string, send?: object) => (await api.call(line, send)).status;

beforeAll(async () => {
  await lab.down();
  await Promise.all([lab.up(2), run(`${projectRoot}deploy/web-image.sh`, [ARCHIVE])]);
  await api.ok(`POST /images/create?fromSrc=-&repo=${IMAGE}`, await readFile(ARCHIVE));
});
afterEach(() => api.clear());
afterAll(async () => {
  await lab.down();
  await rm(ARCHIVE, { force: true });
});

it('create fills volumes and makes the working directory', async () => {
  await api.create('made', 'true', {
    WorkingDir: '/new/dir',
    HostConfig: { Binds: ['vol:/www:cached', '/unnamed'] },
  });
  const { Mountpoint } = await api.ok('GET /volumes/vol');
  expect(await readFile(`${Mountpoint}/cgi-bin/index.cgi`, 'utf8')).toContain('replica');
  expect(await statusOf('HEAD /containers/made/archive?path=/new/dir')).toBe(200);
  expect(await inspect('made')).toMatchObject({
    HostConfig: { CapAdd: null, Links: null },
    NetworkSettings: { Networks: { none: { Aliases: null, Links: null, DNSNames: null } } },
  });
  expect(await statusOf('POST /containers/made/rename?name=made')).toBe(400);
});

it('options without an effect get a warning', async () => {
  const HostConfig = {
    KernelMemory: 1e8,
    Tmpfs: { '/t': 'size=1t,rprivate' },
    SecurityOpt: ['no-new-privileges=1'],
    LogConfig: { Config: { 'cache-disabled': 'true' } },
  };
  const NetworkingConfig = { EndpointsConfig: { bridge: { DriverOpts: { other: '1' } } } };
  const made = await api.ok('POST /containers/create?name=one', {
    Image: IMAGE,
    Cmd: ['true'],
    HostConfig,
    NetworkingConfig,
  });
  expect(made.Warnings.join()).toMatch(/KernelMemory.*cache-disabled.*option other/);
  expect((await api.ok('POST /containers/one/update', { OomKillDisable: true })).Warnings).toHaveLength(1);
  const Options = { other: '1', 'com.docker.network.bridge.name': 'br0' };
  expect((await api.ok('POST /networks/create', { Name: 'net', Options })).Warning).toMatch(
    /other.*bridge\.name/,
  );
});

it('a command of another user keeps groups and HOME, and leads a session', async () => {
  await api.start('one', undefined, { Env: ['HOME=/set'], HostConfig: { GroupAdd: ['12'] } });
  const script = 'set -- $(cat /proc/$$/stat); echo $(id -G) $HOME $(($5 == $$)) $(ls /.dockerenv)';
  expect(await api.exec('one', script, { User: '5:5' })).toBe('5 12 /set 1 /.dockerenv\n');
});

it("a container shows its image's defaults, and an empty entrypoint clears that of the image", async () => {
  const defaults = { Volumes: { '/www': {} }, Healthcheck: { Test: ['CMD', 'true'] } };
  await api.create('base', 'true');
  await api.ok('POST /commit?container=base&repo=full', {
    ...defaults,
    Entrypoint: ['false'],
    Env: ['HOME=/image'],
  });
  await api.create('one', '', { Image: 'full', Entrypoint: [], Cmd: null });
  expect(await inspect('one')).toMatchObject({
    Path: 'sh',
    Config: { ...defaults, Cmd: ['sh', '-c', 'true'], Env: expect.arrayContaining(['HOME=/image']) },
  });
});

it('no call waits for the grace period of a stop', async () => {
  await api.start('one', 'trap "echo asked" TERM; echo up; sleep 600 & while :; do wait; done');
  await api.until('GET /containers/one/logs?stdout=1', ({ stdout }) => stdout === 'up\n');
  const first = statusOf('POST /containers/one/stop?t=600');
  await api.until('GET /containers/one/logs?stdout=1', ({ stdout }) => stdout.includes('asked'));
  expect(await statusOf('POST /containers/one/start')).toBe(304);
  expect([await statusOf('POST /containers/one/stop?t=0'), await first]).toEqual([204, 204]);
});

it('kill ends a container that keeps restarting', async () => {
  await api.start('one', 'false', { HostConfig: { RestartPolicy: { Name: 'always' } } });
  await api.until('GET /containers/one/json', ({ State }) => State.Restarting);
  await api.ok('POST /containers/one/kill');
  expect((await inspect('one')).State.Status).toBe('exited');
});

it.each([0, 0.02, 0.05])('commit and cp work on a container that ends after %d s', async (seconds) => {
  await api.start('one', `sleep ${seconds}`);
  const calls = ['POST /commit?container=one', 'GET /containers/one/archive?path=/etc/passwd'];
  expect(await Promise.all(calls.map((line) => statusOf(line)))).toEqual([201, 200]);
});

it('ports follow the networks that a container joins', async () => {
  await api.ok('POST /networks/create', { Name: 'inner', Internal: true });
  await api.ok('POST /networks/create', {
    Name: 'bound',
    Options: { 'com.docker.network.bridge.host_binding_ipv4': '127.0.0.1' },
  });
  const PortBindings = { '80/tcp': [{ HostPort: '8080' }, { HostIp: '0.0.0.0', HostPort: '8081' }] };
  await api.start('one', undefined, { Hostname: 'own', HostConfig: { PortBindings } });
  await api.ok('POST /networks/none/disconnect', { Container: 'one' });
  await api.ok('POST /networks/inner/connect', { Container: 'one' });
  expect((await inspect('one')).NetworkSettings.Ports).toEqual({});
  expect(await api.exec('one', 'nslookup -type=a own.')).toMatch(/Name:\s+own/);
  await api.ok('POST /networks/bound/connect', { Container: 'one' });
  expect((await inspect('one')).NetworkSettings.Ports['80/tcp']).toEqual([
    { HostIp: '127.0.0.1', HostPort: '8080' },
    { HostIp: '0.0.0.0', HostPort: '8081' },
  ]);
  expect(Object.values((await api.ok('GET /v1.52/networks/bound')).Status.IPAM.Subnets)).toMatchObject([
    { IPsInUse: 4 },
  ]);
});

it('a mounted image and the JSON log last over a restart of skeind', async () => {
  await api.ok('POST /images/create?fromSrc=-&repo=data&platform=aarch64', tarOfFiles({ 'sub/file': 'x' }));
  const { Id, Architecture } = await api.ok('GET /images/data/json');
  expect(Architecture).toBe('arm64');
  const Mounts = [{ Type: 'image', Source: 'data', Target: '/data', ImageOptions: { Subpath: 'sub' } }];
  const LogConfig = { Config: { labels: 'a', tag: '{{(.ExtraAttributes nil).a}}' } };
  await api.start('one', 'touch /data/new 2>/dev/null || cat /data/file', {
    Labels: { a: 'b' },
    HostConfig: { Mounts, LogConfig },
  });
  await api.ok('POST /containers/one/wait');
  const { LogPath, HostConfig } = await inspect('one');
  expect(HostConfig.Mounts).toEqual(Mounts);
  await lab.stop('h1');
  await lab.start('h1');
  expect(await statusOf(`DELETE /images/${Id}`)).toBe(409);
  await api.ok('POST /containers/one/start');
  await api.ok('POST /containers/one/wait');
  expect((await api.ok('GET /containers/one/logs?stdout=1')).stdout).toBe('xx');
  await expect.poll(() => readFile(LogPath, 'utf8')).toMatch(/^(?:\{"log":"x.*"tag":"b".*\n){2}/);
  await api.ok('DELETE /containers/one');
  expect(await statusOf(`DELETE /images/${Id}`)).toBe(200);
});

it('only new versions get new answers', async () => {
  await api.create('one', 'true');
  const box = (list: Json) => list.find(({ RepoTags }: Json) => RepoTags.includes(IMAGE));
  const { Size } = box((await api.ok('GET /system/df')).Images);
  expect(box(await api.ok('GET /v1.50/images/json'))).toMatchObject({ Size, Containers: -1 });
  expect(box(await api.ok('GET /v1.51/images/json')).Containers).toBe(1);
  expect(await api.ok('GET /v1.40/images/json?filter=box')).toHaveLength(1);
  expect(await api.ok('GET /v1.51/system/df')).not.toHaveProperty('ImageUsage');
  expect(await api.ok('GET /v1.54/system/df?type=container')).toEqual({
    ContainerUsage: { TotalCount: 1, ActiveCount: 0, TotalSize: 0, Reclaimable: 0 },
  });
  expect(box((await api.ok('GET /v1.54/system/df?verbose=1')).ImageUsage.Items).Size).toBe(Size);
  expect(await api.ok('GET /v1.52/containers/json?all=1')).toMatchObject([{ Health: { Status: 'none' } }]);
  const events = (version: string) =>
    api.call(`GET /v${version}/events?since=1&until=${Date.now() / 1000}`, undefined, {
      accept: 'application/json-seq',
    });
  expect((await events('1.51')).headers['content-type']).toBe('application/json');
  expect((await events('1.52')).bytes[0]).toBe(0x1e);
});

it("tasks get their swap, and a task's id shows task and container from any node", async () => {
  await api.ok('POST /swarm/init', { ListenAddr: '0.0.0.0:2377', AdvertiseAddr: addressOf('h1') });
  const { JoinTokens } = await api.ok('GET /swarm');
  await lab.exec('h2', ['skein', 'swarm', 'join', '--token', JoinTokens.Worker, `${addressOf('h1')}:2377`]);
  await api.until(
    'GET /nodes',
    (nodes) => nodes.filter(({ Status }: Json) => Status.State === 'ready').length === 2,
  );
  const ContainerSpec = { Image: IMAGE, Args: ['sleep', '600'], StopSignal: 'KILL' };
  const spec = (Resources: object) => ({
    Name: 'web',
    Mode: { Global: {} },
    TaskTemplate: { ContainerSpec, Resources },
  });
  expect(await statusOf('POST /v1.52/services/create', spec({ SwapBytes: 1 }))).toBe(400);
  const Resources = { Limits: { MemoryBytes: 2 ** 26 }, SwapBytes: 0, MemorySwappiness: 0 };
  await api.ok('POST /v1.52/services/create', spec(Resources));
  await api.until(
    'GET /tasks',
    (tasks) => tasks.filter(({ Status }: Json) => Status.State === 'running').length === 2,
  );
  for (const { ID, NodeID, Status } of await api.ok('GET /tasks')) {
    expect(await inspect(ID)).toMatchObject({
      Id: Status.ContainerStatus.ContainerID,
      NodeID,
      Spec: { Resources },
      HostConfig: { MemorySwap: 2 ** 26, MemorySwappiness: 0 },
    });
    expect((await api.ok(`GET /v1.54/containers/${ID}/stats?stream=0&one-shot=1`)).os_type).toBe('linux');
  }
  await api.ok('DELETE /services/web');
});
