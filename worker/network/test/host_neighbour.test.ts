// Containers beside their host: its firewall, its processes' ports, its address as a gateway, and the hops to it. Root only.
import { closeSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { systemClock } from '../../../shared/clock.ts';
import { silentLogger } from '../../../shared/log.ts';
import { openSocket } from '../../kernel/sockets/socket.ts';
import { readListeners } from '../host/listeners.ts';
import { LinuxNetworkPlane } from '../plane.ts';
import { Fabric, type Host, ask, call, callUdp, sh } from './fabric.ts';
import { requestOf } from './views.ts';

const CLIENT = '10.77.0.250';
/** Ends before the regular comparison, so only the watch can have repaired. */
const SOON = { timeout: 15_000 };

describe.runIf(process.getuid?.() === 0)('a container on a bridge', { timeout: 60_000 }, () => {
  let fabric: Fabric;
  let host: Host;
  let container = '';

  beforeAll(async () => {
    fabric = new Fabric(1);
    host = fabric.host(1);
    await host.plane.stop();
    host.plane = new LinuxNetworkPlane(
      { clock: systemClock, log: silentLogger },
      { execRoot: host.execRoot, hostNamespace: host.namespace, balancer: fabric.balancer },
    );
    await host.plane.start();
    const hostPorts = [{ name: '', protocol: 'tcp', target: 80, published: 8080, mode: 'host' } as const];
    const request = requestOf('01'.repeat(32), [], { hostPorts });
    container = (await host.plane.attach(request, new AbortController().signal)).netnsPath;
    fabric.serve(container, 'container', 80);
    fabric.serve(fabric.client, 'client', 9000);
    sh(host.namespace, 'ip address add fd77::1/64 dev eth0 nodad');
    sh(fabric.client, 'ip address add fd77::250/64 dev eth0 nodad');
  });
  afterAll(() => fabric.destroy());

  it("reaches the host's processes and published ports at its gateway", async () => {
    fabric.serve(host.namespace, 'host', 7000);
    fabric.serve6(host.namespace, 'host', 7006);
    expect(await call(container, '198.19.0.1', 7000)).toMatch(/^host /);
    expect(await callUdp(container, '198.19.0.1', 7000)).toMatch(/^host /);
    expect(await call(container, 'fd73:6b65:696e:1::1', 7006)).toMatch(/^host /);
    expect(await call(container, '198.19.0.1', 8080)).toMatch(/^container /);
  });

  it.each([
    [CLIENT, 'ipv4/ip_default_ttl'],
    ['fd77::250', 'ipv6/conf/eth0/hop_limit'],
  ])('is one hop behind its host, seen from %s', async (address, key) => {
    const ping = async (there: number, back: number) => {
      sh(fabric.client, `echo ${back} > /proc/sys/net/${key}`);
      const { output } = await ask(container, `ping -c 1 -W 1 -t ${there} ${address}`);
      return /ttl=\d+/.exec(output)?.[0];
    };
    await expect.poll(() => ping(2, 2), SOON).toBe('ttl=1');
    expect(await ping(2, 1)).toBeUndefined();
    expect(await ping(1, 2)).toBeUndefined();
    await expect.poll(() => ping(64, 9), SOON).toBe('ttl=8');
  });

  it('has its port and its way out again after each reload of the firewall, and obeys DOCKER-USER', async () => {
    const published = () => call(fabric.client, host.address, 8080, 500);
    const rules = 'table ip filter { chain FORWARD { type filter hook forward priority 0; reject; }; }';
    for (let round = 0; round < 3; round += 1) {
      sh(host.namespace, `nft 'flush ruleset; ${rules}'`);
      await expect.poll(published, SOON).toBe(`container ${CLIENT}`);
      expect(await call(container, CLIENT, 9000)).toBe(`client ${host.address}`);
    }
    sh(
      host.namespace,
      `nft 'table ip filter { chain DOCKER-USER { ip saddr ${CLIENT} reject with tcp reset; }; }'`,
    );
    await expect.poll(published, SOON).toBe('ECONNREFUSED');
  });

  it("finds the host's listeners, except a name server on loopback", async () => {
    const sockets = [
      openSocket(host.namespace, 'tcp', '::', 22),
      openSocket(host.namespace, 'tcp', '127.0.0.1', 25),
      openSocket(host.namespace, 'tcp', '127.0.0.53', 53),
      openSocket(host.namespace, 'udp', host.address, 53),
    ];
    const found = await readListeners(host.namespace).finally(() => sockets.map((fd) => closeSync(fd)));
    expect([...found].filter((name) => /^\d\d\//.test(name)).sort()).toEqual(['22/tcp', '25/tcp', '53/udp']);
  });
});
