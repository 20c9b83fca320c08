// A container that ends in order has its last bytes delivered: real processes, real packets. Root only.
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { Socket } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { connectSocket } from '../../kernel/sockets/socket.ts';
import { Fabric, type Host, sh, checkNetworks } from '../test/fabric.ts';
import { requestOf, serviceOf, viewOf } from '../test/views.ts';
import { undelivered } from './undelivered.ts';

const NET = 'neta00000001';
const never = new AbortController().signal;
const server = { id: 'taska0000001', host: 1, address: '10.5.0.11' };
const client = { id: 'taskb0000002', host: 2, address: '10.5.0.12' };
/** More than a client accepts without reading, so the kernel holds the rest back. */
const BYTES = 200_000;
const LIMIT_MS = 10_000;
/** Answers the first call, and ends as soon as the kernel has taken the answer. */
const SPEAKER = `
require('node:net').createServer((socket) => {
  socket.resume().end(Buffer.alloc(${BYTES}, 'x'), () => { process.stdout.write('ended', () => process.exit(0)); });
}).listen({ port: 80, backlog: 1 }, () => process.stdout.write('ready'));
`;

describe.runIf(process.getuid?.() === 0)('data that a task wrote before it ended', () => {
  let fabric: Fabric;
  let host: Host;
  let paths: readonly string[] = [];
  let speaker: ChildProcess | undefined;

  /** Connects a client that does not read yet. The server answers and exits. */
  async function callAndHearNothing(): Promise<number> {
    speaker = spawn('nsenter', [`--net=${paths[0]}`, process.execPath, '-e', SPEAKER]);
    await said(speaker);
    const fd = connectSocket(paths[1] ?? '', '10.5.0.2', 80);
    await new Promise((resolve) => speaker?.once('exit', resolve));
    return fd;
  }

  /** Number of bytes until the end, or the error's code if that comes first. */
  function hear(fd: number): Promise<number | string> {
    return new Promise((resolve) => {
      const socket = new Socket({ fd });
      let bytes = 0;
      socket.on('data', (data: Buffer) => {
        bytes += data.length;
      });
      socket.on('end', () => resolve(bytes));
      socket.on('error', (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message));
    });
  }

  beforeAll(async () => {
    fabric = new Fabric(2);
    await fabric.start();
    host = fabric.host(1);
    const services = [serviceOf('web', '10.5.0.2', [server]), serviceOf('client', '10.5.0.3', [client])];
    for (const { plane } of fabric.hosts) {
      plane.setView(viewOf(fabric.hosts, NET, '10.5.0.0/24', services));
    }
    paths = await Promise.all(
      [server, client].map(async (task) => {
        const request = requestOf(task.id, [[NET, task.address]]);
        return (await fabric.host(task.host).plane.attach(request, never)).netnsPath;
      }),
    );
  });

  afterAll(async () => {
    speaker?.kill('SIGKILL');
    await fabric.destroy();
  });

  it('reaches a client that reads late, though no process is left', async () => {
    const fd = await callAndHearNothing();
    // The socket of the name server, and the one with the answer.
    expect(undelivered(paths[0] ?? '')).toBe(2);
    const heard = hear(fd);
    await host.plane.farewell(server.id, LIMIT_MS);
    expect(undelivered(paths[0] ?? '')).toBe(0);
    await host.plane.detach(server.id);
    expect(await heard).toBe(BYTES);
  });

  it('is not waited for longer than the limit', async () => {
    // Another task: the kernel may still be taking the first one's link away.
    const id = 'taskc0000003';
    const request = requestOf(id, [[NET, server.address]]);
    paths = [(await host.plane.attach(request, never)).netnsPath, paths[1] ?? ''];
    const fd = await callAndHearNothing();
    const begin = performance.now();
    await host.plane.farewell(id, 100);
    expect(performance.now() - begin).toBeGreaterThanOrEqual(100);
    expect(undelivered(paths[0] ?? '')).toBe(1);
    const inside = join(host.execRoot, 'netns', `net-${NET}`);
    expect(sh(inside, 'ip link')).toContain(`t-${id}`);
    await host.plane.detach(id);
    // The namespace lives as long as the socket; the task's link does not.
    expect(sh(inside, 'ip link')).not.toContain(`t-${id}`);
    expect(await checkNetworks(host.plane)).toEqual({});
    await host.plane.farewell(id, LIMIT_MS);
    new Socket({ fd }).destroy();
  });

  it('leaves no link if something else keeps the namespace, and a restarted task keeps its new link', async () => {
    const restarted = requestOf('taskd0000004', [[NET, '10.5.0.14']]);
    const ended = requestOf('taske0000005', [[NET, '10.5.0.15']]);
    for (const request of [restarted, ended]) {
      const fd = openSync((await host.plane.attach(request, never)).netnsPath, 'r');
      onTestFinished(() => closeSync(fd));
    }
    await host.plane.detach(restarted.taskId);
    await host.plane.attach(restarted, never);
    await host.plane.detach(ended.taskId);
    const links = () => sh(join(host.execRoot, 'netns', `net-${NET}`), 'ip link');
    await expect.poll(links, { interval: 500 }).not.toContain(`t-${ended.taskId}`);
    expect(links()).toContain(`t-${restarted.taskId}`);
    expect(await checkNetworks(host.plane)).toEqual({});
  });
});

function said(child: ChildProcess): Promise<unknown> {
  return new Promise((resolve) => child.stdout?.once('data', resolve));
}
