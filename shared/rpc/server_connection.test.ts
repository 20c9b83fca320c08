// How a server takes a peer for dead, and when it does not.
import { type ClientHttp2Session, connect } from 'node:http2';
import { type AddressInfo, connect as connectTcp, createServer, type Server } from 'node:net';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { type Clock, systemClock, type Timer } from '../clock.ts';
import { KEEPALIVE_PERIOD_MS, KEEPALIVE_TIMEOUT_MS } from './limits.ts';
import { ServerConnection } from './server_connection.ts';

/** Its timers fire when the test says so. */
class HandClock implements Clock {
  private readonly waiting = new Map<() => void, number>();

  stalledMs = 0;
  now = () => systemClock.now();
  monotonic = () => this.stalledMs;
  sleep = (delayMs: number, signal?: AbortSignal) => systemClock.sleep(delayMs, signal);

  get delays(): readonly number[] {
    return [...this.waiting.values()];
  }

  after(delayMs: number, callback: () => void): Timer {
    this.waiting.set(callback, delayMs);
    return { cancel: () => void this.waiting.delete(callback) };
  }

  fire(): void {
    for (const callback of [...this.waiting.keys()]) {
      this.waiting.delete(callback);
      callback();
    }
  }
}

let clock: HandClock;
let connections: number;
let patienceMs: number;
let onHeard: () => void;
let server: Server;
let client: ClientHttp2Session;

beforeEach(async () => {
  clock = new HandClock();
  connections = 1;
  patienceMs = 0;
  onHeard = vi.fn();
  const accepted = new Promise<void>((resolve) => {
    server = createServer((socket) => {
      const hooks = { onCall: () => undefined, onClosed: () => undefined, onHeard };
      new ServerConnection(
        { clock, connectionCount: () => connections, patienceMs: () => patienceMs },
        { socket, maxCalls: 1 },
        hooks,
      );
      resolve();
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  client = connect('http://server', { createConnection: () => connectTcp(port, '127.0.0.1') });
  client.on('error', () => undefined);
  await accepted;
  await new Promise((resolve) => client.once('remoteSettings', resolve));
});
afterEach(() => {
  client.destroy();
  server.close();
});

/** The server looks twice, finds that nothing came in between, and pings. */
function passSilentPeriod(): void {
  clock.fire();
  clock.fire();
}

it('a peer that sends is not pinged', async () => {
  clock.fire();
  await new Promise((resolve) => client.ping(resolve));
  clock.fire();
  expect(clock.delays).toEqual([KEEPALIVE_PERIOD_MS / 2]);
  clock.fire();
  expect(clock.delays).toEqual([KEEPALIVE_TIMEOUT_MS]);
});

it('an answer that arrived while the process was blocked counts', async () => {
  expect(clock.delays).toEqual([KEEPALIVE_PERIOD_MS / 2]);
  passSilentPeriod();
  expect(clock.delays).toEqual([KEEPALIVE_TIMEOUT_MS]);
  // Its time is over in the same turn of the loop: nothing was read since it was sent.
  clock.fire();
  await expect.poll(() => clock.delays).toEqual([KEEPALIVE_PERIOD_MS / 2]);
  expect(client.closed).toBe(false);
});

it('a peer gets its time again after this process stood still', () => {
  passSilentPeriod();
  clock.stalledMs = 10_000;
  clock.fire();
  expect(clock.delays).toEqual([KEEPALIVE_TIMEOUT_MS]);
});

it('a stall of this process puts a ping off once, and keeps its rhythm', () => {
  clock.fire();
  clock.stalledMs = 10_400;
  clock.fire();
  expect(clock.delays).toEqual([600]);
  clock.stalledMs = 20_000;
  clock.fire();
  expect(clock.delays).toEqual([KEEPALIVE_TIMEOUT_MS]);
});

it('pings and their answers count as reads', async () => {
  await new Promise((resolve) => client.ping(resolve));
  expect(onHeard).toHaveBeenCalledTimes(1);
  passSilentPeriod();
  await expect.poll(() => onHeard).toHaveBeenCalledTimes(2);
});

it('a server with many connections is more patient', () => {
  connections = 5_000;
  passSilentPeriod();
  expect(clock.delays).toEqual([25_000]);
});

it('a silent peer is cut', async () => {
  passSilentPeriod();
  clock.fire();
  clock.fire();
  await expect.poll(() => client.closed).toBe(true);
});

it('waits longer for the answer to a ping where the cluster is patient', () => {
  patienceMs = 12_000;
  passSilentPeriod();
  expect(clock.delays).toEqual([12_000]);
});
