// One host: tasks without overlays, host-mode ports, internal networks, networks that come and go, and the cost of
// attaching a task. Root only.
import { createSocket } from 'node:dgram';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { createServer, Socket } from 'node:net';
import { join } from 'node:path';
import { decode, encode } from 'dns-packet';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { systemClock } from '../../../shared/clock.ts';
import { silentLogger } from '../../../shared/log.ts';
import { homeNamespace } from '../../kernel/namespace.ts';
import { connectSocket, openSocket } from '../../kernel/sockets/socket.ts';
import type { Sandbox } from '../api.ts';
import { hasIpvs } from '../balance/ipvs_balancer.ts';
import { LinuxNetworkPlane } from '../plane.ts';
import { Fabric, ask, call, callUdp, identityOf, sh, checkNetworks } from './fabric.ts';
import { type TestTask, requestOf, serviceOf, viewOf } from './views.ts';

const root = process.getuid?.() === 0;
const never = new AbortController().signal;
const NET = 'netn00000001';
const port = (published: number, protocol: 'tcp' | 'udp' = 'tcp') => ({
  name: '',
  protocol,
  target: 80,
  published,
  mode: 'host' as const,
});

describe.runIf(root)('one host', () => {
  let fabric: Fabric;
  let plane: LinuxNetworkPlane;

  beforeAll(async () => {
    fabric = new Fabric(1);
    await fabric.start();
    plane = fabric.host(1).plane;
    fabric.serve(fabric.client, 'client', 9000);
  });

  afterAll(async () => {
    await fabric.destroy();
  });

  /** Starts the networking of the next daemon. */
  async function startAnew(): Promise<void> {
    const host = fabric.host(1);
    plane = fabric.makePlane(host.namespace, host.execRoot);
    host.plane = plane;
    plane.setIdentity(identityOf(host));
    await plane.start();
  }

  it('gives a task without networks an address, a way out and a name server', async () => {
    const sandbox = await plane.attach(requestOf('lone00000001', []), never);
    expect(sh(sandbox.netnsPath, 'ip -br -4 addr show eth0')).toMatch(/198\.19\.0\.2\/16/);
    expect(await call(sandbox.netnsPath, '10.77.0.250', 9000)).toBe('client 10.77.0.1');
    expect(sandbox.resolvConf).toContain('nameserver 127.0.0.11');
    expect(sandbox.hostsLines).toEqual([
      '198.19.0.2\tlone00000001 task.lone00000001',
      'fd73:6b65:696e:1::2\tlone00000001 task.lone00000001',
    ]);
    sh(fabric.client, 'ip address add fd00:77::fa/64 dev eth0 nodad');
    sh(fabric.host(1).namespace, 'ip address add fd00:77::1/64 dev eth0 nodad');
    fabric.serve6(fabric.client, 'client', 9006);
    expect(await call(sandbox.netnsPath, 'fd00:77::fa', 9006)).toBe('client fd00:77::1');
    expect(await plane.attach(requestOf('lone00000001', []), never)).toBe(sandbox);
    await plane.detach('lone00000001');
    await plane.detach('lone00000001');
  });

  it("leaves a task on the network `host` in the host's namespace, with its name servers", async () => {
    const sandbox = await plane.attach(requestOf('hostnet00001', [['host', '']]), never);
    expect(sandbox).toMatchObject({ netnsPath: '', hostsLines: [] });
    expect(sandbox.resolvConf).not.toContain('127.0.0.11');
    await plane.detach('hostnet00001');
  });

  it('gives a task on the network `none` a loopback and nothing else', async () => {
    const sandbox = await plane.attach(requestOf('nonet0000001', [['none', '']]), never);
    expect(sh(sandbox.netnsPath, 'ip -br link').trim().split('\n')).toEqual([
      expect.stringMatching(/^lo\s+UNKNOWN/),
    ]);
    await plane.detach('nonet0000001');
  });

  it('attaches a restarted container while the namespace of its last run is still ending', async () => {
    for (let round = 0; round < 5; round += 1) {
      const { netnsPath } = await plane.attach(requestOf('again0000001', []), never);
      // An open descriptor keeps the namespace, and the link with it.
      const held = openSync(netnsPath, 'r');
      await plane.detach('again0000001');
      const sandbox = await plane.attach(requestOf('again0000001', []), never);
      expect(await call(sandbox.netnsPath, '10.77.0.250', 9000)).toBe('client 10.77.0.1');
      await plane.detach('again0000001');
      closeSync(held);
    }
  });

  it('never gives a new task the address of one that this daemon has not taken over yet', async () => {
    const before = await plane.attach(requestOf('early0000001', []), never);
    await plane.stop();
    await startAnew();
    const after = await plane.attach(requestOf('early0000002', []), never);
    const addressesOf = ({ hostsLines }: Sandbox) => hostsLines.map((line) => line.split('\t')[0]);
    expect(addressesOf(after)).not.toEqual(addressesOf(before));
    await plane.readopt([requestOf('early0000001', [])], (taskId) => taskId === 'early0000001');
    expect(await call(before.netnsPath, '10.77.0.250', 9000)).toBe('client 10.77.0.1');
    await plane.detach('early0000001');
    await plane.detach('early0000002');
  });

  it('treats the network `bridge` as outbound access', async () => {
    const sandbox = await plane.attach(requestOf('bridge000001', [['bridge', '']]), never);
    expect(sh(sandbox.netnsPath, 'ip -br -4 addr show eth0')).toMatch(/198\.19\.0\.\d+\/16/);
    await plane.detach('bridge000001');
  });

  it('binds host-mode ports, finds free ones, keeps the client address and refuses taken ones', async () => {
    const ports = [port(8081), port(8081, 'udp'), port(0)];
    const sandbox = await plane.attach(requestOf('port00000001', [], { hostPorts: ports }), never);
    fabric.serve(sandbox.netnsPath, 'port', 80);
    const host = fabric.host(1);
    expect(await call(fabric.client, host.address, 8081)).toBe('port 10.77.0.250');
    expect(await callUdp(fabric.client, host.address, 8081)).toBe('port 10.77.0.250');
    expect(await call(fabric.client, host.address, sandbox.ports[2]?.published ?? 0)).toBe(
      'port 10.77.0.250',
    );
    expect(await call(host.namespace, '127.0.0.1', 8081)).toContain('port');
    const again = plane.attach(requestOf('port00000002', [], { hostPorts: [port(8081)] }), never);
    await expect(again).rejects.toMatchObject({ code: 'host-port-taken' });
    const listener = openSocket(host.namespace, 'tcp', '0.0.0.0', 8090);
    const third = plane.attach(requestOf('port00000003', [], { hostPorts: [port(8090)] }), never);
    await expect(third).rejects.toThrow('a process of the host');
    closeSync(listener);
    await plane.detach('port00000001');
    expect(await call(fabric.client, host.address, 8081)).toBe('ECONNREFUSED');
  });

  it('keeps a connection while its endpoint drains and the daemon restarts', async () => {
    const task: TestTask = { id: 'conn00000001', host: 1, address: '10.6.0.10' };
    const client: TestTask = { id: 'conn00000002', host: 1, address: '10.6.0.11' };
    const network = 'netc00000001';
    const view = (state: TestTask['state'], version: number) =>
      viewOf(
        fabric.hosts,
        network,
        '10.6.0.0/24',
        [serviceOf('web', '10.6.0.2', [{ ...task, state: state ?? 'serving' }])],
        { version, vni: 4098 },
      );
    plane.setView(view('serving', 1));
    const requests = [
      requestOf(task.id, [[network, task.address]]),
      requestOf(client.id, [[network, client.address]]),
    ];
    const [server, caller] = await Promise.all(requests.map((request) => plane.attach(request, never)));
    const echo = createServer((socket) => socket.on('error', () => socket.destroy()).pipe(socket));
    echo.listen({ fd: openSocket(server?.netnsPath ?? '', 'tcp', '0.0.0.0', 7) });
    const socket = new Socket({ fd: connectSocket(caller?.netnsPath ?? '', '10.6.0.2', 7) });
    const say = (text: string): Promise<string> =>
      new Promise((resolve) => {
        socket.once('data', (data) => resolve(String(data)));
        socket.write(text);
      });
    expect(await say('one')).toBe('one');
    plane.setView(view('draining', 2));
    await applied(plane, network, 2);
    expect(await say('two')).toBe('two');
    expect(await call(caller?.netnsPath ?? '', '10.6.0.2', 7)).toBe('ECONNREFUSED');
    await plane.stop();
    expect(await say('three')).toBe('three');
    await startAnew();
    await plane.readopt(requests);
    plane.setView(view('serving', 3));
    await applied(plane, network, 3);
    expect(await say('four')).toBe('four');
    // The endpoint is gone for good: the connection ends at its next packet instead of hanging.
    plane.setView(
      viewOf(fabric.hosts, network, '10.6.0.0/24', [serviceOf('web', '10.6.0.2', [])], {
        version: 4,
        vni: 4098,
      }),
    );
    await applied(plane, network, 4);
    const failure = new Promise((resolve) => socket.once('error', resolve));
    // The view does not wait until the connection is forgotten.
    socket.on('data', () => socket.write('five')).write('five');
    expect(await failure).toMatchObject({ code: 'ECONNRESET' });
    // The same if the endpoint went while no daemon ran.
    plane.setView(view('serving', 5));
    await applied(plane, network, 5);
    const second = new Socket({ fd: connectSocket(caller?.netnsPath ?? '', '10.6.0.2', 7) });
    await new Promise((resolve) => {
      second.once('data', resolve);
      second.write('six');
    });
    await plane.stop();
    await startAnew();
    await plane.readopt(requests);
    plane.setView(
      viewOf(fabric.hosts, network, '10.6.0.0/24', [serviceOf('web', '10.6.0.2', [])], {
        version: 6,
        vni: 4098,
      }),
    );
    await applied(plane, network, 6);
    const end = new Promise((resolve) => second.once('error', resolve));
    second.write('seven');
    expect(await end).toMatchObject({ code: 'ECONNRESET' });
    socket.destroy();
    echo.close();
    await plane.detach(task.id);
    await plane.detach(client.id);
    plane.removeView(network);
  });

  it('lets nobody out of an internal network, and refuses host ports there', async () => {
    const network = 'neti00000001';
    const view = viewOf(fabric.hosts, network, '10.7.0.0/24', [], { internal: true, vni: 4099 });
    plane.setView(view);
    const sandbox = await plane.attach(requestOf('intl00000001', [[network, '10.7.0.5']]), never);
    expect(await call(sandbox.netnsPath, '10.77.0.250', 9000)).toBe('ENETUNREACH');
    expect(sh(sandbox.netnsPath, 'ip route')).not.toContain('default');
    await expect(
      plane.attach(requestOf('intl00000002', [[network, '10.7.0.6']], { hostPorts: [port(8095)] }), never),
    ).rejects.toMatchObject({ code: 'host-port-internal' });
    await expect(
      plane.attach(requestOf('intl00000003', [[network, '10.9.0.6']]), never),
    ).rejects.toMatchObject({
      code: 'address-outside',
    });
    await plane.detach('intl00000001');
    plane.removeView(network);
    plane.setView(view);
    const again = await plane.attach(requestOf('intl00000004', [[network, '10.7.0.5']]), never);
    expect((await ask(again.netnsPath, 'busybox ping -c1 -W1 10.7.0.1')).ok).toBe(true);
  });

  it('a task without a way out gets SERVFAIL for outside names at once', async () => {
    const network = 'netd00000001';
    const service = serviceOf('web', '10.7.1.2', [{ id: 'dnsi00000001', host: 1, address: '10.7.1.5' }]);
    plane.setView(viewOf(fabric.hosts, network, '10.7.1.0/24', [service], { internal: true, vni: 4102 }));
    const asked: string[] = [];
    const outside = createSocket('udp4');
    outside.on('message', (data, from) => {
      const { id = 0, questions = [] } = decode(data);
      const name = questions[0]?.name ?? '';
      asked.push(name);
      const answers = [{ type: 'A' as const, name, ttl: 5, data: '192.0.2.7' }];
      outside.send(encode({ type: 'response', id, questions, answers }), from.port, from.address);
    });
    outside.bind({ fd: openSocket(fabric.client, 'udp', '10.77.0.250', 53) });
    const dns = { nameservers: ['10.77.0.250'], search: [], options: [] };
    const open = await plane.attach(requestOf('dnso00000001', [], { dns }), never);
    const shut = [
      await plane.attach(requestOf('dnsi00000001', [[network, '10.7.1.5']], { dns }), never),
      await plane.attach(requestOf('dnsn00000001', [['none', '']], { dns }), never),
    ];
    const look = async (path: string, name: string) =>
      (await ask(path, `busybox nslookup -type=a ${name} 127.0.0.11`)).output;
    try {
      expect(await look(open.netnsPath, 'open.example')).toContain('192.0.2.7');
      for (const { netnsPath } of shut) {
        expect(await look(netnsPath, 'secret.example')).toContain('SERVFAIL');
      }
      expect(await look(shut[0]?.netnsPath ?? '', 'web')).toContain('10.7.1.2');
      expect(new Set(asked)).toEqual(new Set(['open.example']));
    } finally {
      outside.close();
    }
    for (const taskId of ['dnso00000001', 'dnsi00000001', 'dnsn00000001']) {
      await plane.detach(taskId);
    }
    plane.removeView(network);
  });

  it('a task that opens connections without end fills only its own share', async () => {
    const network = 'netf00000001';
    plane.setView(viewOf(fabric.hosts, network, '10.8.0.0/24', [], { vni: 4101 }));
    const flooder = await plane.attach(requestOf('flud00000001', [[network, '10.8.0.5']]), never);
    const neighbour = await plane.attach(requestOf('flud00000002', [[network, '10.8.0.6']]), never);
    const inside = join(fabric.host(1).execRoot, 'netns', `net-${network}`);
    // A share of 65,536 takes long to fill, and connections are not counted before. This adds the same rule with a
    // smaller share.
    expect(sh(inside, 'nft list table inet skein')).not.toContain('ct count');
    sh(
      inside,
      `nft 'add chain inet skein t-flud00000001; add rule inet skein t-flud00000001 ct count over 200 drop;
        add element inet skein tasks { "t-flud00000001" : jump t-flud00000001 }'`,
    );
    const udp = createSocket('udp4');
    udp.bind({ fd: openSocket(flooder.netnsPath, 'udp', '0.0.0.0', 0) });
    for (let port = 1; port <= 1_000; port += 1) {
      await new Promise((sent) => udp.send('x', 20_000 + port, '10.77.0.250', sent));
    }
    udp.close();
    const tracked = Number(sh(inside, 'cat /proc/sys/net/netfilter/nf_conntrack_count'));
    expect(tracked).toBeGreaterThanOrEqual(190);
    expect(tracked).toBeLessThanOrEqual(260);
    expect(await call(flooder.netnsPath, '10.77.0.250', 9000, 500)).toBe('timeout');
    expect(await call(neighbour.netnsPath, '10.77.0.250', 9000)).toBe('client 10.77.0.1');
    await plane.detach('flud00000001');
    await plane.detach('flud00000002');
    plane.removeView(network);
  });

  it('stops waiting for a view when aborted', async () => {
    const abort = new AbortController();
    const attempt = plane.attach(requestOf('late00000001', [['nothing00001', '10.8.0.5']]), abort.signal);
    abort.abort(new Error('task was stopped'));
    await expect(attempt).rejects.toThrow('task was stopped');
  });

  it('applies the sysctls of the task in its namespace only', async () => {
    const sysctls = { 'net.ipv4.tcp_keepalive_time': '77', 'kernel.shm_rmid_forced': '1' };
    const sandbox = await plane.attach(requestOf('sysc00000001', [], { sysctls }), never);
    expect(sh(sandbox.netnsPath, 'cat /proc/sys/net/ipv4/tcp_keepalive_time').trim()).toBe('77');
    expect(readFileSync('/proc/sys/net/ipv4/tcp_keepalive_time', 'utf8').trim()).not.toBe('77');
    await plane.detach('sysc00000001');
  });

  it('attaches fifty tasks', async () => {
    const tasks = Array.from({ length: 50 }, (_, index) => ({
      id: `fast${String(index).padStart(8, '0')}`,
      host: 1,
      address: `10.5.1.${index + 10}`,
      state: 'starting' as const,
    }));
    const view = (state: TestTask['state'], version: number) =>
      viewOf(
        fabric.hosts,
        NET,
        '10.5.1.0/24',
        [
          serviceOf(
            'many',
            '10.5.1.2',
            tasks.map((task) => ({ ...task, state: state ?? 'starting' })),
          ),
        ],
        { version, vni: 4100 },
      );
    plane.setView(view('starting', 1));
    await applied(plane, NET, 1);
    for (const task of tasks) {
      await plane.attach(requestOf(task.id, [[NET, task.address]]), never);
    }
    plane.setView(view('serving', 2));
    await applied(plane, NET, 2);
    expect(await checkNetworks(plane)).toEqual({});
    for (const task of tasks) {
      await plane.detach(task.id);
    }
    expect(sh(join(fabric.host(1).execRoot, 'netns', `net-${NET}`), 'ip route')).not.toMatch(/dev t-/);
  });

  it.skipIf(hasIpvs(homeNamespace()))('refuses a balancer that the kernel lacks', () => {
    const host = fabric.host(1);
    const make = (): LinuxNetworkPlane =>
      new LinuxNetworkPlane(
        { clock: systemClock, log: silentLogger },
        { execRoot: host.execRoot, hostNamespace: host.namespace, balancer: 'ipvs' },
      );
    expect(make).toThrow('IPVS');
  });
});

function applied(plane: LinuxNetworkPlane, networkId: string, version: number): Promise<void> {
  return new Promise((resolve) => {
    const off = plane.onApplied((id, seen) => {
      if (id === networkId && seen >= version) {
        off();
        resolve();
      }
    });
  });
}
