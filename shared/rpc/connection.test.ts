// The time limits of an attempt to connect. The kernel retransmits the first packet ever more slowly. So after a long cut, an
// attempt that is never restarted connects late. But a busy server keeps a place for an attempt that stays.
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { Worker } from 'node:worker_threads';
import { afterEach, assert, expect, it, onTestFinished } from 'vitest';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { CurrentIdentity } from '../identity/identity.ts';
import { testCluster } from '../identity/test/test_cluster.ts';
import { client } from './client.ts';
import type { LinkDependencies } from './client_link.ts';
import { RpcConnection } from './connection.ts';
import { CONNECT_TIMEOUT_MS, PATIENT_CONNECT_MS } from './limits.ts';
import { callContext, echoMethods } from './test/echo.ts';
import { Harness } from './test/harness.ts';

/** Leads to another port, but sleeps at first: nothing is accepted meanwhile. */
const DOOR = `
const { connect, createServer } = require('node:net');
const { parentPort, workerData } = require('node:worker_threads');
const server = createServer((near) => {
  const far = connect(workerData.port, workerData.host);
  for (const socket of [near, far]) socket.on('error', () => undefined);
  near.pipe(far).pipe(near);
});
server.listen({ port: 0, host: '127.0.0.1', backlog: 1 }, () => {
  parentPort.postMessage(server.address().port);
  Atomics.wait(new Int32Array(workerData.wake), 0, 0);
});
`;
/** More than the backlog: then the kernel drops the packets of who else wants to connect. */
const WAITING = 3;

const harness = new Harness();
const waiting: Socket[] = [];
let door: Worker | undefined;

afterEach(async () => {
  await harness.close();
  for (const socket of waiting.splice(0)) {
    socket.destroy();
  }
  await door?.terminate();
});

it('an attempt to connect has a time limit, even if every caller gave up before', async () => {
  const identity = await (await testCluster()).identity('manager');
  const [host, port] = (await harness.server(identity)).address.split(':');
  const wake = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const thread = new Worker(DOOR, {
    eval: true,
    workerData: { host, port: Number(port), wake: wake.buffer },
  });
  door = thread;
  const address = `127.0.0.1:${await new Promise((resolve) => thread.once('message', resolve))}`;
  for (let at = 0; at < WAITING; at += 1) {
    waiting.push(connect(Number(address.split(':')[1]), host).on('error', () => undefined));
  }
  let attempts = 0;
  const count = () => {
    attempts += 1;
  };
  subscribe('net.client.socket', count);
  const clock = new VirtualClock(Date.now());
  const trust = { kind: 'member', identity: new CurrentIdentity(identity) } as const;
  const connection = new RpcConnection({ clock }, { target: { kind: 'tcp', address, trust } });
  const echo = client(echoMethods, connection);
  try {
    for (let waited = 0; waited <= CONNECT_TIMEOUT_MS; waited += echoMethods.whoAmI.timeoutMs) {
      const refused = expect(echo.whoAmI(callContext())).rejects.toThrow(address);
      await clock.advance(echoMethods.whoAmI.timeoutMs);
      await refused;
    }
    const answer = echo.whoAmI(callContext());
    Atomics.store(wake, 0, 1);
    Atomics.notify(wake, 0);
    expect(await answer).toMatchObject({ forwarded: false });
    expect(attempts).toBe(2);
  } finally {
    unsubscribe('net.client.socket', count);
    connection.close();
  }
});

/** An attempt whose first TLS message has arrived at a server that does not answer before `serve`. */
async function waitingAttempt(watch: Pick<LinkDependencies, 'watchPeerHost'>) {
  const identity = await (await testCluster()).identity('manager');
  const [host, port] = (await harness.server(identity)).address.split(':');
  const busy = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void busy.close());
  await once(busy, 'listening');
  const address = `127.0.0.1:${(busy.address() as AddressInfo).port}`;
  const clock = new VirtualClock(Date.now());
  const trust = { kind: 'member', identity: new CurrentIdentity(identity) } as const;
  const link = new RpcConnection({ clock, ...watch }, { target: { kind: 'tcp', address, trust } }).enter();
  onTestFinished(() => link.cut());
  const [near]: Socket[] = await once(busy, 'connection');
  assert(near !== undefined);
  waiting.push(near.on('error', () => undefined));
  await once(near, 'readable');
  const serve = () => {
    const far = connect(Number(port), host).on('error', () => undefined);
    waiting.push(near.pipe(far));
    far.pipe(near);
  };
  return { clock, link, serve };
}

const WATCHING = { watchPeerHost: () => undefined };

it('an attempt waits for a busy server while the kernel watches its host', async () => {
  const { clock, link, serve } = await waitingAttempt(WATCHING);
  await clock.advance(PATIENT_CONNECT_MS - 1);
  serve();
  await link.connected;
  expect(link.isConnected).toBe(true);
});

it.each([
  ['with', WATCHING, PATIENT_CONNECT_MS],
  ['without', {}, CONNECT_TIMEOUT_MS],
])('the wait for a handshake ends %s a watch of the host', async (_with, watch, limitMs) => {
  const { clock, link } = await waitingAttempt(watch);
  await clock.advance(limitMs);
  await expect(link.connected).rejects.toThrow(`no answer within ${limitMs / 1000} s`);
});
