// A replica stops before every host knows of it. Late callers are not refused: they wait until their host leads them
// elsewhere. Open connections go on. Root only.
import { type Server, Socket, createServer } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { connectSocket, openSocket } from '../../kernel/sockets/socket.ts';
import { Fabric } from './fabric.ts';
import { requestOf, serviceOf, viewOf } from './views.ts';

const INGRESS = 'ingress00001';
const never = new AbortController().signal;
const staying = { id: 'taska0000001', host: 1, address: '10.4.0.11' };
const stopping = { id: 'taskb0000001', host: 2, address: '10.4.0.12' };
const ports = [{ name: '', protocol: 'tcp' as const, target: 80, published: 8080, mode: 'ingress' as const }];
/** Clients ask again after 1, 3 and 7 s. The host's balancer needs two of these attempts. */
const PATIENCE_MS = 12_000;

describe.runIf(process.getuid?.() === 0)('a replica that is shut', () => {
  let fabric: Fabric;
  const servers: Server[] = [];
  const sockets: Socket[] = [];

  /** Connects through a host. The replica sends its name first, and then repeats what it gets. */
  function connect(number: number): { readonly socket: Socket; readonly name: Promise<string> } {
    const socket = new Socket({ fd: connectSocket(fabric.client, fabric.host(number).address, 8080) });
    socket.setEncoding('utf8').setTimeout(PATIENCE_MS, () => socket.destroy(new Error('silence')));
    sockets.push(socket);
    return { socket, name: next(socket) };
  }

  function next(socket: Socket): Promise<string> {
    return new Promise((resolve) => {
      socket.once('data', (data) => resolve(data.toString()));
      socket.once('error', (error) => resolve(error.message));
    });
  }

  function show(hosts: readonly number[], endpoints: Parameters<typeof serviceOf>[2]): void {
    for (const number of hosts) {
      const service = serviceOf('web', '10.4.0.2', endpoints, { ports });
      const view = viewOf(fabric.hosts, INGRESS, '10.4.0.0/24', [service], { vni: 4096, ingress: true });
      fabric.host(number).plane.setView(view);
    }
  }

  beforeAll(async () => {
    fabric = new Fabric(2);
    await fabric.start();
    show([1, 2], [staying, stopping]);
    for (const { id, host, address } of [staying, stopping]) {
      const { netnsPath } = await fabric.host(host).plane.attach(requestOf(id, [[INGRESS, address]]), never);
      const server = createServer((socket) => {
        socket.on('error', () => socket.destroy());
        socket.write(id);
        socket.on('data', (data) => socket.write(data));
      });
      server.listen({ fd: openSocket(netnsPath, 'tcp', '0.0.0.0', 80) });
      servers.push(server);
    }
  });

  afterAll(async () => {
    for (const each of [...sockets, ...servers]) {
      'destroy' in each ? each.destroy() : each.close();
    }
    await fabric.destroy();
  });

  it('keeps open connections, and lets late callers wait until they are led elsewhere', async () => {
    const before = [connect(1), connect(1), connect(2), connect(2)];
    const names = await Promise.all(before.map(({ name }) => name));
    expect(names.filter((name) => name === stopping.id)).toHaveLength(2);
    await fabric.host(2).plane.shut(stopping.id);
    // Its server accepts no more connections, as after SIGTERM. Host 1 has not heard of it yet.
    servers[1]?.close();
    const late = [connect(1), connect(1), connect(1), connect(1)];
    await expect(Promise.race(late.map(({ name }) => name))).resolves.toBe(staying.id);
    show([1, 2], [staying, { ...stopping, state: 'draining' }]);
    expect(await Promise.all(late.map(({ name }) => name))).toEqual(late.map(() => staying.id));
    for (const { socket } of before) {
      socket.write('still there?');
      expect(await next(socket)).toBe('still there?');
    }
  });
});
