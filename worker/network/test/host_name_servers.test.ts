// The host gets other name servers while containers run: by a new DHCP lease, another network, or an edit. Root only.
import { createSocket, type Socket } from 'node:dgram';
import { closeSync, openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { decode, encode } from 'dns-packet';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openSocket } from '../../kernel/sockets/socket.ts';
import { Fabric, ask, sh } from './fabric.ts';
import { requestOf } from './views.ts';

const never = new AbortController().signal;
const OLD = '10.77.0.250';
const NEW = '10.77.0.251';

describe.runIf(process.getuid?.() === 0)('a host whose name servers change', () => {
  const servers: Socket[] = [];
  let fabric: Fabric;
  let resolvConf = '';

  /** Starts a name server outside all hosts that resolves every name to its own address. */
  function serveNames(address: string): void {
    const server = createSocket('udp4');
    server.on('message', (data, from) => {
      const { id = 0, questions = [] } = decode(data);
      const answers = questions.map(({ name }) => ({ type: 'A' as const, name, ttl: 5, data: address }));
      server.send(encode({ type: 'response', id, questions, answers }), from.port, from.address);
    });
    server.bind({ fd: openSocket(fabric.client, 'udp', address, 53) });
    servers.push(server);
  }

  beforeAll(async () => {
    fabric = new Fabric(1);
    resolvConf = join(fabric.directory, 'resolv.conf');
    const host = fabric.host(1);
    await host.plane.stop();
    host.plane = fabric.makePlane(host.namespace, host.execRoot, { resolvConfPath: resolvConf });
    await fabric.start();
    sh(fabric.client, `ip address add ${NEW}/24 dev eth0`);
    serveNames(OLD);
    serveNames(NEW);
  });

  afterAll(async () => {
    for (const server of servers) {
      server.close();
    }
    await fabric.destroy();
  });

  it('running containers ask the new ones, except those with servers of their own', async () => {
    const { plane } = fabric.host(1);
    writeFileSync(resolvConf, `nameserver ${OLD}\n`);
    const dns = { nameservers: [OLD], search: [], options: [] };
    const sandboxes = [
      await plane.attach(requestOf('dnsh00000001', []), never),
      await plane.attach(requestOf('dnsh00000002', [], { dns }), never),
    ];
    const answers = (): Promise<(string | undefined)[]> =>
      Promise.all(
        sandboxes.map(async ({ netnsPath }) => {
          const { output } = await ask(netnsPath, 'busybox nslookup -type=a example.com 127.0.0.11');
          return [OLD, NEW].find((address) => output.includes(address));
        }),
      );
    expect(await answers()).toEqual([OLD, OLD]);
    writeFileSync(resolvConf, `nameserver ${NEW}\n`);
    await expect.poll(answers).toEqual([NEW, OLD]);
  });

  it('a shared sandbox asks by its own routes, and loses its interface although others hold it', async () => {
    const { plane } = fabric.host(1);
    const id = 'dnsh00000003';
    const dns = { nameservers: [OLD], search: [], options: [] };
    const { netnsPath } = await plane.attach(requestOf(id, [], { dns }), never);
    const isAnswered = async () =>
      (await ask(netnsPath, 'busybox nslookup -type=a example.com 127.0.0.11')).output.includes(OLD);
    plane.share(id);
    expect(await isAnswered()).toBe(true);
    sh(netnsPath, `ip route add unreachable ${OLD}`);
    expect(await isAnswered()).toBe(false);
    const guest = openSync(netnsPath, 'r');
    try {
      await plane.detach(id);
      expect((await ask(`/proc/${process.pid}/fd/${guest}`, 'ip -o link')).output).toMatch(
        /^1: lo(?!.*eth0)/s,
      );
    } finally {
      closeSync(guest);
    }
  });
});
