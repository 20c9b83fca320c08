// Programs that send datagrams from one port without end, as exporters of logs and flows do. The kernel treats all of
// them as one connection, and consults its tables only for the first. Root only.
import { type Socket, createSocket } from 'node:dgram';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openSocket } from '../../kernel/sockets/socket.ts';
import { Fabric, sh, checkNetworks } from './fabric.ts';
import { type TestTask, requestOf, serviceOf, viewOf } from './views.ts';

const root = process.getuid?.() === 0;
const never = new AbortController().signal;
const NET = 'netk00000001';
const VIP = '10.9.1.2';
const server: TestTask = { id: 'cons00000001', host: 1, address: '10.9.1.10' };
const caller: TestTask = { id: 'cons00000002', host: 1, address: '10.9.1.11' };
const port = (published: number, mode: 'host' | 'ingress') => ({
  name: '',
  protocol: 'udp' as const,
  target: 80,
  published,
  mode,
});

describe.runIf(root)('a program that sends datagrams from one port all the time', () => {
  let fabric: Fabric;
  let version = 0;
  const senders: Socket[] = [];

  /** Sends every few milliseconds from now on. Returns a function for the last answer. */
  function send(namespace: string, address: string, to: number): () => string {
    const socket = createSocket('udp4');
    let last = '';
    // Like a connected socket, it ignores answers from other addresses.
    socket.on('message', (data, from) => {
      if (from.address === address && from.port === to) {
        last = data.toString();
      }
    });
    socket.bind({ fd: openSocket(namespace, 'udp', '0.0.0.0', 0) }, () => {
      const timer = setInterval(() => socket.send('x', to, address), 5);
      socket.once('close', () => clearInterval(timer));
    });
    senders.push(socket);
    return () => last;
  }

  /** Waits until the kernel tracks the sender. */
  async function remembered(namespace: string, to: number): Promise<void> {
    const count = () => sh(namespace, `grep -c 'dport=${to} ' /proc/net/nf_conntrack || true`).trim();
    await expect.poll(count).not.toBe('0');
  }

  async function show(state: TestTask['state']): Promise<void> {
    const { plane } = fabric.host(1);
    version += 1;
    const ports = [port(8514, 'ingress')];
    const services = [serviceOf('log', VIP, [{ ...server, state: state ?? 'serving' }], { ports })];
    await new Promise<void>((resolve) => {
      const off = plane.onApplied((_, seen) => {
        if (seen >= version) {
          off();
          resolve();
        }
      });
      plane.setView(viewOf(fabric.hosts, NET, '10.9.1.0/24', services, { version, ingress: true }));
    });
  }

  beforeAll(async () => {
    fabric = new Fabric(1);
    await fabric.start();
  });

  afterAll(async () => {
    for (const socket of senders) {
      socket.close();
    }
    await fabric.destroy();
  });

  it('reaches a port that is published later, and again after others flushed the tables', async () => {
    const { plane, namespace, address } = fabric.host(1);
    const early = send(fabric.client, address, 8081);
    await remembered(namespace, 8081);
    const request = requestOf('cons00000003', [], { hostPorts: [port(8081, 'host')] });
    const { netnsPath } = await plane.attach(request, never);
    fabric.serve(netnsPath, 'port', 80);
    await expect.poll(early).toBe('port 10.77.0.250');

    sh(namespace, 'nft flush ruleset');
    const late = send(fabric.client, address, 8081);
    await remembered(namespace, 8081);
    await checkNetworks(plane);
    await expect.poll(late).toBe('port 10.77.0.250');

    await plane.detach('cons00000003');
    fabric.serve(namespace, 'host', 8081);
    await expect.poll(late).toBe('host 10.77.0.250');
  });

  it('reaches a service whose first endpoint comes later, by its address and by its port', async () => {
    const { plane, address } = fabric.host(1);
    await show('starting');
    const { netnsPath } = await plane.attach(requestOf(server.id, [[NET, server.address]]), never);
    const from = await plane.attach(requestOf(caller.id, [[NET, caller.address]]), never);
    fabric.serve(netnsPath, 'log', 80);
    const inside = send(from.netnsPath, VIP, 80);
    const outside = send(fabric.client, address, 8514);
    const network = `${fabric.host(1).execRoot}/netns/net-${NET}`;
    await remembered(network, 80);
    await remembered(network, 8514);
    await show('serving');
    await expect.poll(inside).toBe(`log ${caller.address}`);
    await expect.poll(outside).toBe('log 10.77.0.250');
  });
});
