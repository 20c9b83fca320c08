// What the commands for containers send to the daemon, what they print, and their exit codes.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type Answers, FakeDaemon, NOW, skein } from '../test/fake_daemon.ts';
import { showPorts } from './lists/container_row.ts';

const WEB = {
  Id: 'c'.repeat(64),
  Names: ['/web'],
  Image: 'nginx:1',
  Command: "nginx -g 'daemon off;' and more",
  Created: NOW / 1000 - 7200,
  State: 'running',
  Status: 'Up 2 hours',
  Ports: [
    { IP: '0.0.0.0', PrivatePort: 80, PublicPort: 8080, Type: 'tcp' },
    { IP: '0.0.0.0', PrivatePort: 81, PublicPort: 8081, Type: 'tcp' },
    { PrivatePort: 443, Type: 'tcp' },
  ],
  Labels: { tier: 'front' },
  Mounts: [{ Type: 'volume', Name: 'a-volume-with-a-long-name' }],
  NetworkSettings: { Networks: { shop: {} } },
  SizeRw: 12,
  SizeRootFs: 2_000_000,
};

let daemon: FakeDaemon;
beforeEach(async () => {
  daemon = await FakeDaemon.start();
});
afterEach(() => daemon.stop());
const run = (line: string, answers: Answers = {}) => {
  daemon.answers = answers;
  return skein(line.split(' '), { host: daemon.host });
};

describe('skein logs', () => {
  it.each([
    [{ json: {} }, "web is a service: use 'skein service logs web'\n"],
    [{ status: 404, json: { message: 'service web not found' } }, ''],
  ])('points to service logs only if the name is that of a service: %j', async (service, hint) => {
    const { stderr, code } = await run('logs web', {
      'GET /containers/web/json': { status: 404, json: { message: 'No such container: web' } },
      'GET /services/web': service,
    });
    expect([stderr, code]).toEqual([`Error response from daemon: No such container: web\n${hint}`, 1]);
  });
});

describe('skein ps', () => {
  it('lists the containers of all nodes, and says which nodes are missing', async () => {
    const node = (ID: string, Hostname: string, State: string) => ({
      ID,
      Description: { Hostname },
      Status: { State },
    });
    const nodes = [node('n10', 'h10', 'ready'), node('n2', 'h2', 'ready'), node('n3', 'h3', 'down')];
    const { stdout, stderr, code } = await run('ps --cluster --format {{.Node}}:{{.Names}}', {
      'GET /nodes': { json: nodes },
      'GET /containers/json': ({ query }) =>
        query.get('node') === 'n2' ? { json: [WEB] } : { status: 503, json: { message: 'upgrade h10' } },
    });
    expect(stdout).toBe('h2:web\n');
    expect(stderr).toBe(
      'The containers of h3 are missing: the node is down\nThe containers of h10 are missing: upgrade h10\n',
    );
    expect(code).toBe(1);
  });

  it('has the columns of docker', async () => {
    const { stdout } = await run('ps -a -s', { 'GET /containers/json': { json: [WEB] } });
    const [header = '', row = ''] = stdout.split('\n');
    expect(header.split(/ {2,}/)).toEqual([
      'CONTAINER ID',
      'IMAGE',
      'COMMAND',
      'CREATED',
      'STATUS',
      'PORTS',
      'NAMES',
      'SIZE',
    ]);
    expect(row.split(/ {2,}/)).toEqual([
      'cccccccccccc',
      'nginx:1',
      '"nginx -g \'daemon of…"',
      '2 hours ago',
      'Up 2 hours',
      '443/tcp, 0.0.0.0:8080-8081->80-81/tcp',
      'web',
      '12B (virtual 2MB)',
    ]);
    const { query } = daemon.request('GET /containers/json');
    expect([query.get('all'), query.get('size')]).toEqual(['1', '1']);
  });

  it('shows ports of IPv6 in brackets', () => {
    expect(showPorts([{ IP: '::', PrivatePort: 80, PublicPort: 80, Type: 'udp' }])).toBe('[::]:80->80/udp');
  });
});

it('skein stats computes as docker does', async () => {
  const cpu = (used: number, all: number) => ({
    cpu_usage: { total_usage: used },
    system_cpu_usage: all,
    online_cpus: 2,
  });
  const stats = {
    id: WEB.Id,
    name: '/web',
    cpu_stats: cpu(150, 1100),
    precpu_stats: cpu(100, 1000),
    memory_stats: { usage: 3 << 20, limit: 4 << 20, stats: { inactive_file: 1 << 20 } },
    blkio_stats: {
      io_service_bytes_recursive: [
        { op: 'Read', value: 1000 },
        { op: 'write', value: 5 },
      ],
    },
    networks: { eth0: { rx_bytes: 1500, tx_bytes: 0 } },
    pids_stats: { current: 3 },
  };
  const { stdout } = await run('stats --no-stream web', { 'GET /containers/web/stats': { json: stats } });
  expect(stdout.split('\n')[1]?.split(/ {2,}/)).toEqual([
    'cccccccccccc',
    'web',
    '100.00%',
    '2MiB / 4MiB',
    '50.00%',
    '1.5kB / 0B',
    '1kB / 5B',
    '3',
  ]);
});

it('skein port finds the address of a port', async () => {
  const ports = { '80/tcp': [{ HostIp: '0.0.0.0', HostPort: '8080' }], '443/tcp': null };
  const answers = { 'GET /containers/web/json': { json: { NetworkSettings: { Ports: ports } } } };
  expect((await run('port web', answers)).stdout).toBe('80/tcp -> 0.0.0.0:8080\n');
  expect((await run('port web 80', answers)).stdout).toBe('0.0.0.0:8080\n');
  expect(await run('port web 443', answers)).toMatchObject({
    code: 1,
    stderr: "Error: No public port '443/tcp' published for web\n",
  });
});

it('skein update sends what is asked for, and nothing else', async () => {
  const answers = { 'POST /containers/web/update': { json: { Warnings: null } } };
  const ran = await run('update -m 64m --memory-swap -1 --restart on-failure:3 web', answers);
  expect(ran).toEqual({ code: 0, stdout: 'web\n', stderr: '' });
  expect(daemon.request('POST /containers/web/update').body).toEqual({
    Memory: 64 << 20,
    MemorySwap: -1,
    RestartPolicy: { Name: 'on-failure', MaximumRetryCount: 3 },
  });
  expect((await run('update web')).stderr).toContain('you must provide one or more flags');
});

it('skein rm --force does not fail for a container that is gone', async () => {
  expect(await run('rm -f gone')).toMatchObject({ code: 0, stdout: '' });
  expect((await run('rm gone')).code).toBe(1);
});

it('skein exec ends with the exit code of the command', async () => {
  const output = Buffer.concat([Buffer.from([1, 0, 0, 0, 0, 0, 0, 3]), Buffer.from('hi\n')]);
  const ran = await run('exec -e A=1 web sh -c x', {
    'GET /containers/web/json': { json: {} },
    'POST /containers/web/exec': { status: 201, json: { Id: 'e1' } },
    'UPGRADE /exec/e1/start': { bytes: output },
    'GET /exec/e1/json': { json: { ExitCode: 7 } },
  });
  expect(ran).toEqual({ code: 7, stdout: 'hi\n', stderr: '' });
  expect(daemon.request('POST /containers/web/exec').body).toMatchObject({
    Cmd: ['sh', '-c', 'x'],
    Env: ['A=1'],
    AttachStdin: false,
    AttachStdout: true,
  });
});
