// What skein run and create send to the daemon, what they print, and their exit codes.
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type Answers, FakeDaemon, skein } from '../test/fake_daemon.ts';

const frame = (stream: number, text: string): Buffer => {
  const header = Buffer.alloc(8);
  header[0] = stream;
  header.writeUInt32BE(text.length, 4);
  return Buffer.concat([header, Buffer.from(text)]);
};

const CREATED: Answers = {
  'POST /containers/create': { status: 201, json: { Id: 'c1', Warnings: ['slow'] } },
  'POST /containers/c1/start': { status: 204 },
};

let daemon: FakeDaemon;
let directory: string;
beforeEach(async () => {
  daemon = await FakeDaemon.start();
  directory = await mkdtemp(join(tmpdir(), 'skein-cli-run-'));
  daemon.answers = CREATED;
});
afterEach(async () => {
  await daemon.stop();
  await rm(directory, { recursive: true, force: true });
});
const run = (words: readonly string[], options = {}) => skein(words, { host: daemon.host, ...options });
const body = () => daemon.request('POST /containers/create').body;

describe('skein create', () => {
  it.each<[readonly string[], object]>([
    [
      ['-p', '8080:80', '-p', '127.0.0.1:53:53/udp'],
      {
        ExposedPorts: { '80/tcp': {}, '53/udp': {} },
        HostConfig: {
          PortBindings: {
            '80/tcp': [{ HostIp: '', HostPort: '8080' }],
            '53/udp': [{ HostIp: '127.0.0.1', HostPort: '53' }],
          },
        },
      },
    ],
    [
      ['-p', '[::1]::80', '-p', '90-91:90-91', '--expose', '7-8/udp'],
      {
        ExposedPorts: { '7/udp': {}, '8/udp': {} },
        HostConfig: {
          PortBindings: {
            '80/tcp': [{ HostIp: '::1', HostPort: '' }],
            '91/tcp': [{ HostIp: '', HostPort: '91' }],
          },
        },
      },
    ],
    [
      ['-v', '/data', '-v', 'named:/n:ro', '--tmpfs', '/t:exec,size=1m', '--volumes-from', 'x:ro'],
      {
        Volumes: { '/data': {} },
        HostConfig: { Binds: ['named:/n:ro'], Tmpfs: { '/t': 'exec,size=1m' }, VolumesFrom: ['x:ro'] },
      },
    ],
    [
      ['--device', '/dev/a:/dev/b:r', '--device', 'v.com/card=0', '--gpus', 'all'],
      {
        HostConfig: {
          Devices: [{ PathOnHost: '/dev/a', PathInContainer: '/dev/b', CgroupPermissions: 'r' }],
          DeviceRequests: [
            { Driver: 'cdi', DeviceIDs: ['v.com/card=0'] },
            { Driver: '', Count: -1, Capabilities: [['gpu']] },
          ],
        },
      },
    ],
    [
      ['--network', 'name=shop,alias=db', '--ip', '10.0.0.9', '--network', 'back', '-h', 'box'],
      {
        Hostname: 'box',
        HostConfig: { NetworkMode: 'shop' },
        NetworkingConfig: {
          EndpointsConfig: { shop: { Aliases: ['db'], IPAMConfig: { IPv4Address: '10.0.0.9' } }, back: {} },
        },
      },
    ],
    [
      ['--restart', 'on-failure:3', '-m', '64m', '--memory-swap', '-1', '-c', '512', '--cpus', '1.5'],
      {
        HostConfig: {
          Memory: 67_108_864,
          MemorySwap: -1,
          CpuShares: 512,
          NanoCpus: 1.5e9,
          RestartPolicy: { Name: 'on-failure', MaximumRetryCount: 3 },
        },
      },
    ],
    [
      ['--security-opt', 'systempaths=unconfined', '--privileged', '--pid', 'host', '--entrypoint', ''],
      {
        Entrypoint: [''],
        HostConfig: { MaskedPaths: [], ReadonlyPaths: [], Privileged: true, PidMode: 'host' },
      },
    ],
    [
      ['--no-healthcheck', '-i', '-t', '-e', 'A=1', '-l', 'x'],
      {
        Healthcheck: { Test: ['NONE'] },
        OpenStdin: true,
        StdinOnce: true,
        Tty: true,
        Env: ['A=1'],
        Labels: { x: '' },
        AttachStdin: true,
        AttachStdout: true,
      },
    ],
  ])('%j', async (flags, expected) => {
    const ran = await run(['create', '--name', 'box', ...flags, 'web:1', 'sh', '-c', 'x']);
    expect(ran).toEqual({ code: 0, stdout: 'c1\n', stderr: 'WARNING: slow\n' });
    expect(body()).toMatchObject({ Image: 'web:1', Cmd: ['sh', '-c', 'x'], ...expected });
    expect(daemon.request('POST /containers/create').query.get('name')).toBe('box');
  });

  it('reads files of variables, labels and seccomp profiles, and writes the id into --cidfile', async () => {
    const path = (name: string) => join(directory, name);
    await writeFile(path('env'), '# note\nA=1\n');
    await writeFile(path('labels'), 'tier=front\n');
    await writeFile(path('profile'), '{ "defaultAction": "SCMP_ACT_ALLOW" }');
    const flags = ['--env-file', path('env'), '--label-file', path('labels'), '--cidfile', path('id')];
    const line = ['create', ...flags, '--security-opt', `seccomp=${path('profile')}`, 'web:1'];
    expect((await run(line)).code).toBe(0);
    expect(body()).toMatchObject({
      Env: ['A=1'],
      Labels: { tier: 'front' },
      HostConfig: { SecurityOpt: ['seccomp={"defaultAction":"SCMP_ACT_ALLOW"}'] },
    });
    expect(await readFile(path('id'), 'utf8')).toBe('c1');
    expect(await run(line)).toMatchObject({ code: 125, stderr: expect.stringContaining('ID file found') });
  });

  it('pulls a missing image, and says so', async () => {
    let isHere = false;
    daemon.answers = {
      ...CREATED,
      'POST /containers/create': () =>
        isHere
          ? { status: 201, json: { Id: 'c1' } }
          : { status: 404, json: { message: 'No such image: web:latest' } },
      'POST /images/create': () => {
        isHere = true;
        return { bytes: '{"status":"Pulled"}\n' };
      },
    };
    const ran = await run(['create', 'web']);
    expect(ran).toEqual({
      code: 0,
      stdout: 'c1\n',
      stderr: "Unable to find image 'web:latest' locally\nPulled\n",
    });
    isHere = false;
    expect(await run(['run', '--pull=never', 'web'])).toMatchObject({ code: 125, stdout: '' });
  });
});

describe('skein run', () => {
  const attached = (bytes: Buffer): Answers => ({
    ...CREATED,
    'UPGRADE /containers/c1/attach': { bytes },
    'POST /containers/c1/wait': { bytes: '{"StatusCode":7}\n' },
  });

  it('prints both outputs, and ends with the exit code of the container', async () => {
    daemon.answers = attached(Buffer.concat([frame(1, 'out\n'), frame(2, 'err\n'), frame(1, 'more\n')]));
    const ran = await run(['run', '--rm', 'web:1']);
    expect(ran).toEqual({ code: 7, stdout: 'out\nmore\n', stderr: 'WARNING: slow\nerr\n' });
    expect(daemon.request('POST /containers/c1/wait').query.get('condition')).toBe('removed');
    expect(daemon.asked.map(({ path }) => path.replace('/containers/', ''))).toEqual([
      'create',
      'c1/attach',
      'c1/wait',
      'c1/start',
    ]);
  });

  it.each([
    ['run --sig-proxy=false web:1', 'SIGINT', false],
    ['attach --sig-proxy=false c1', 'SIGINT', false],
    ['attach --no-stdin c1', 'SIGTERM', true],
  ])('%s ends at %s, and leaves the container running', async (line, signal, Tty) => {
    daemon.answers = {
      ...attached(Buffer.alloc(0)),
      'UPGRADE /containers/c1/attach': { staysOpen: true },
      'GET /containers/c1/json': { json: { State: { Running: true }, Config: { Tty } } },
    };
    expect(await run(line.split(' '), { signal })).toMatchObject({ code: 130 });
    expect(daemon.asked.map(({ path }) => path)).not.toContain('/containers/c1/kill');
  });

  it('fails if the daemon says that the output is incomplete', async () => {
    daemon.answers = attached(Buffer.concat([frame(1, 'out'), frame(3, 'incomplete\n')]));
    expect(await run(['run', 'web:1'])).toEqual({
      code: 1,
      stdout: 'out',
      stderr: 'WARNING: slow\nerror from daemon in stream: incomplete\n',
    });
  });

  it('-d prints the id', async () => {
    expect(await run(['run', '-d', 'web:1'])).toMatchObject({ code: 0, stdout: 'c1\n' });
    expect(body()).not.toHaveProperty('AttachStdout');
  });

  it.each([
    ['exec: "x": executable file not found in $PATH', 127],
    ['exec: "/etc": permission denied', 126],
    ['no room', 125],
  ])('that cannot start for "%s" ends with %i', async (message, code) => {
    daemon.answers = {
      ...attached(Buffer.alloc(0)),
      'POST /containers/c1/start': { status: 400, json: { message } },
    };
    expect(await run(['run', 'web:1'])).toMatchObject({ code, stderr: expect.stringContaining(message) });
  });

  it.each([
    [['-d', '-a', 'stdout'], 'cannot specify both --attach and --detach'],
    [['--rm', '--restart', 'always'], 'cannot specify both --restart and --rm'],
    [['-p', 'x'], 'invalid port in x'],
    [['--device', 'a:b:c:d'], 'invalid device specification'],
    [['--gpus', 'many'], 'value must be either "all" or an integer'],
  ])('refuses %j', async (flags, words) => {
    const ran = await run(['run', ...flags, 'web:1']);
    expect([ran.code, ran.stderr]).toEqual([125, expect.stringContaining(words)]);
  });

  it('-it needs a terminal', async () => {
    expect(await run(['run', '-it', 'web:1'])).toEqual({
      code: 1,
      stdout: '',
      stderr: 'the input device is not a TTY\n',
    });
  });
});
