// Networks of one host: containers come and go while they run, names follow them, other networks stay out of reach, and
// ports are published on one address. Root only.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import type { DirectLink, Sandbox } from '../api.ts';
import type { LinuxNetworkPlane } from '../plane.ts';
import { Fabric, ask, call, checkNetworks, sh } from './fabric.ts';
import { requestOf, viewOf } from './views.ts';

const never = new AbortController().signal;
const [RED, BLUE] = ['aa'.repeat(32), 'bb'.repeat(32)];
const DIRECT = 'cc'.repeat(32);
const [ONE, TWO, THREE] = ['01'.repeat(32), '02'.repeat(32), '03'.repeat(32)];

/** A network of this host with these containers: names and addresses. */
function own(
  networkId: string,
  subnet: string,
  members: Readonly<Record<string, string>>,
  version = 1,
): NetworkView {
  const services = Object.entries(members).map(([taskId, address]) => ({
    serviceId: taskId,
    name: '',
    mode: 'dnsrr' as const,
    virtualIps: [],
    aliases: [],
    ports: [],
    endpoints: [
      {
        taskId,
        taskName: `c${taskId.slice(1, 2)}`,
        slot: 0,
        nodeId: '',
        addresses: [address],
        state: 'serving' as const,
        aliases: [],
      },
    ],
  }));
  return viewOf([], networkId, subnet, services, { vni: 0, name: networkId.slice(0, 2), version });
}

describe.runIf(process.getuid?.() === 0)('networks of one host', () => {
  let fabric: Fabric;
  let plane: LinuxNetworkPlane;
  let one: Sandbox;
  let two: Sandbox;

  beforeAll(async () => {
    fabric = new Fabric(1);
    plane = fabric.host(1).plane;
    await plane.start();
    plane.setView(own(RED, '172.18.0.0/24', { [ONE]: '172.18.0.2' }));
    plane.setView(own(BLUE, '172.19.0.0/24', { [TWO]: '172.19.0.2' }));
    one = await plane.attach(requestOf(ONE, [[RED, '172.18.0.2']]), never);
    two = await plane.attach(requestOf(TWO, [[BLUE, '172.19.0.2']]), never);
    fabric.serve(one.netnsPath, 'one', 80);
    fabric.serve(fabric.client, 'client', 9000);
  });
  afterAll(() => fabric.destroy());

  const routes = () => sh(two.netnsPath, 'ip route show default').trim();

  it('reach the outside and not each other', async () => {
    expect(await call(two.netnsPath, '10.77.0.250', 9000)).toBe('client 10.77.0.1');
    expect(await call(two.netnsPath, '172.18.0.2', 80, 500)).toMatch(/timeout|EHOSTUNREACH|ENETUNREACH/);
    expect((await ask(two.netnsPath, 'busybox nslookup c1 127.0.0.11')).output).not.toContain('172.18.0.2');
  });

  it('are reached by the host, and by no neighbour that knows the way', async () => {
    const { namespace, address } = fabric.host(1);
    expect(await call(namespace, '172.18.0.2', 80)).toMatch(/^one /);
    sh(fabric.client, `ip route add 172.18.0.0/24 via ${address}`);
    expect(await call(fabric.client, '172.18.0.2', 80, 500)).toBe('timeout');
  });

  it('a container joins one more while it runs, and leaves its first', async () => {
    plane.setView(own(RED, '172.18.0.0/24', { [ONE]: '172.18.0.2', [TWO]: '172.18.0.3' }, 2));
    await plane.connect(requestOf(TWO, [[RED, '172.18.0.3']]), never);
    expect(await call(two.netnsPath, '172.18.0.2', 80)).toBe('one 172.18.0.3');
    expect((await ask(two.netnsPath, 'busybox nslookup c1 127.0.0.11')).output).toContain('172.18.0.2');
    expect(routes()).toContain('172.19.0.1 dev eth0');
    await plane.disconnect(TWO, BLUE);
    expect(routes()).toContain('172.18.0.1 dev eth1');
    expect(await call(two.netnsPath, '10.77.0.250', 9000)).toBe('client 10.77.0.1');
    expect(sh(two.netnsPath, 'ip -br link')).not.toContain('eth0');
    expect(await checkNetworks(plane)).toEqual({});
  });

  it('publish a port on one address of the host alone, and choose one from a range', async () => {
    const port = { name: '', protocol: 'tcp' as const, target: 80, mode: 'host' as const };
    const hostPorts = [
      { ...port, published: 8080, hostAddresses: ['127.0.0.1', '::1'] },
      { ...port, published: 8090, publishedLast: 8092 },
    ];
    const { namespace, address } = fabric.host(1);
    fabric.serve(namespace, 'host', 8090);
    const three = await plane.attach(requestOf(THREE, [], { hostPorts }), never);
    fabric.serve(three.netnsPath, 'three', 80);
    expect(three.ports.map(({ published }) => published)).toEqual([8080, 8091]);
    expect(await call(namespace, '127.0.0.1', 8080)).toMatch(/^three /);
    expect(await call(namespace, '::1', 8080)).toMatch(/^three /);
    expect(await call(namespace, address, 8080)).toBe('ECONNREFUSED');
    expect(await call(fabric.client, address, 8080)).toBe('ECONNREFUSED');
    expect(await call(fabric.client, address, 8091)).toBe('three 10.77.0.250');
    await plane.detach(THREE);
    expect(await call(namespace, '::1', 8080)).toBe('ECONNREFUSED');
    const foreign = [{ ...port, published: 8080, hostAddresses: ['203.0.113.9'] }];
    await expect(plane.attach(requestOf(THREE, [], { hostPorts: foreign }), never)).rejects.toThrow(
      'cannot publish on 203.0.113.9',
    );
  });

  it('publish the same port on different addresses of the host', async () => {
    const { namespace, address } = fabric.host(1);
    const on = (target: number, ...hostAddresses: string[]) => ({
      name: '',
      protocol: 'tcp' as const,
      mode: 'host' as const,
      published: 8070,
      target,
      hostAddresses,
    });
    const other = '04'.repeat(32);
    const attach = (id: string, ...hostPorts: ReturnType<typeof on>[]) =>
      plane.attach(requestOf(id, [], { hostPorts }), never);
    fabric.serve((await attach(THREE, on(80, '127.0.0.1'))).netnsPath, 'first', 80);
    await expect(attach(other, on(80, address, '127.0.0.1'))).rejects.toThrow(/8070/);
    const { netnsPath } = await attach(other, on(80, address), on(81, '::1'));
    fabric.serve(netnsPath, 'second', 80);
    fabric.serve(netnsPath, 'third', 81);
    expect(await call(namespace, '127.0.0.1', 8070)).toMatch(/^first /);
    expect(await call(namespace, '::1', 8070)).toMatch(/^third /);
    await plane.detach(THREE);
    expect(await call(fabric.client, address, 8070)).toBe('second 10.77.0.250');
    expect(await call(namespace, '127.0.0.1', 8070)).toBe('ECONNREFUSED');
    expect(await checkNetworks(plane)).toEqual({});
    await plane.detach(other);
  });

  it('keep containers apart without enable_icc', async () => {
    const members = { [ONE]: '172.18.0.2', [TWO]: '172.18.0.3' };
    const apart = { 'com.docker.network.bridge.enable_icc': 'false' };
    plane.setView({ ...own(RED, '172.18.0.0/24', members, 3), driverOptions: apart });
    await expect.poll(() => call(two.netnsPath, '172.18.0.2', 80, 300)).toBe('timeout');
    expect(await call(two.netnsPath, '10.77.0.250', 9000)).toBe('client 10.77.0.1');
    plane.setView(own(RED, '172.18.0.0/24', members, 4));
    await expect.poll(() => call(two.netnsPath, '172.18.0.2', 80, 300)).toBe('one 172.18.0.3');
  });

  it.each(['macvlan', 'ipvlan'] as const)(
    'a container shares an interface of the host by %s',
    async (driver) => {
      const { namespace } = fabric.host(1);
      const has = (
        await ask(namespace, `ip link add link eth0 name probe0 type ${driver} && ip link del probe0`)
      ).ok;
      const direct: DirectLink =
        driver === 'macvlan'
          ? { driver, parent: 'eth0', mode: 'bridge' }
          : { driver, parent: 'eth0', mode: 'l2', flag: 'bridge' };
      plane.setView({ ...own(DIRECT, '10.77.0.0/24', { [THREE]: '10.77.0.33' }), direct });
      const attached = plane.attach(requestOf(THREE, [[DIRECT, '10.77.0.33']]), never);
      if (!has) {
        await expect(attached).rejects.toThrow(`modprobe ${driver}`);
        return;
      }
      const { netnsPath } = await attached;
      expect(await call(netnsPath, '10.77.0.250', 9000)).toBe('client 10.77.0.33');
      await plane.connect(requestOf(THREE, [[RED, '172.18.0.9']]), never);
      expect(await call(netnsPath, '172.18.0.2', 80)).toBe('one 172.18.0.9');
      await plane.disconnect(THREE, DIRECT);
      expect(await call(netnsPath, '10.77.0.250', 9000)).toBe('client 10.77.0.1');
      await plane.detach(THREE);
      await plane.discard(DIRECT);
    },
  );

  it('outlive a daemon, and nothing of a removed one stays', async () => {
    const host = fabric.host(1);
    await plane.stop();
    plane = fabric.makePlane(host.namespace, host.execRoot);
    host.plane = plane;
    plane.setView(own(RED, '172.18.0.0/24', { [ONE]: '172.18.0.2', [TWO]: '172.18.0.3' }));
    await plane.start();
    await plane.readopt([requestOf(ONE, []), requestOf(TWO, [])]);
    expect(await call(two.netnsPath, '172.18.0.2', 80)).toBe('one 172.18.0.3');
    await plane.retainViews(new Set());
    expect(await call(two.netnsPath, '172.18.0.2', 80)).toBe('one 172.18.0.3');
    await plane.detach(ONE);
    await plane.detach(TWO);
    await plane.discard(RED);
    await plane.discard(BLUE);
    expect(sh(host.namespace, 'ip -br link')).not.toMatch(/sk-(aa|bb)/);
  });
});
