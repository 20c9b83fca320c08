// With real TLS and HTTP/2, because the pace relies on a handle that Node.js does not document.
import { once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { connect, createServer, type TLSSocket } from 'node:tls';
import { assert, expect, it, onTestFinished, vi } from 'vitest';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { type Clock, systemClock } from '../clock.ts';
import { testCluster } from '../identity/test/test_cluster.ts';
import { silentLogger } from '../log.ts';
import { openArrivals } from './arrivals.ts';
import { ReadPace, type ReadPaceDependencies } from './read_pace.ts';
import { ServerConnection } from './server_connection.ts';
import { handleOf } from './socket_handle.ts';

const PEERS = 12;
const LIMITS = {
  fewConnections: 0,
  turnMs: 0,
  leastInTurn: 2,
  group: 5,
  longestWaitMs: Number.POSITIVE_INFINITY,
};
/** More than the kernel's buffers take. */
const FLOOD_BYTES = 32 * 1024 * 1024;

async function socketPairs(count: number) {
  const { certificateChainPem: cert, keyPem: key } = await (await testCluster()).identity('manager');
  const server = createServer({ cert, key }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const pairs: { near: TLSSocket; far: TLSSocket }[] = [];
  while (pairs.length < count) {
    const far = connect((server.address() as AddressInfo).port, '127.0.0.1', { rejectUnauthorized: false });
    const [near] = await once(server, 'secureConnection');
    for (const socket of [near, far]) {
      socket.setNoDelay().on('error', () => undefined);
      onTestFinished(() => void socket.destroy());
    }
    pairs.push({ near, far });
  }
  return pairs;
}

async function newPace(
  dependencies: Pick<ReadPaceDependencies, 'clock' | 'patienceMs'>,
  limits: typeof LIMITS,
) {
  const arrivals = await openArrivals();
  const pace = new ReadPace(
    { ...dependencies, log: silentLogger, openArrivals: async () => arrivals },
    limits,
  );
  onTestFinished(() => pace.stop());
  return pace;
}

/** Peers with one open call each. `seen` has those whose message or cancellation has arrived. */
async function callingPeers(patienceMs = Number.POSITIVE_INFINITY, limits = LIMITS, workers = PEERS) {
  const seen = { calls: 0, all: new Set<number>(), inTurn: new Set<number>(), most: 0 };
  // Reading a peer takes a millisecond, and nothing else takes time.
  const clock: Clock = Object.assign(Object.create(systemClock), { monotonic: () => seen.all.size });
  // The pace begins when all calls are open.
  const inForce = { ...limits, turnMs: Number.POSITIVE_INFINITY };
  const pace = await newPace({ clock, patienceMs: () => patienceMs }, inForce);
  const peers = (await socketPairs(PEERS)).map(({ near, far }, index) => {
    const note = (): void => {
      seen.all.add(index);
      seen.most = Math.max(seen.most, seen.inTurn.add(index).size);
      setImmediate(() => seen.inTurn.clear());
    };
    const onHeard = pace.add(near, `worker${index % workers}`);
    const connection = new ServerConnection(
      // No ping is sent while this clock stands.
      { clock: new VirtualClock(0), connectionCount: () => PEERS },
      { socket: near, maxCalls: 1 },
      {
        onHeard,
        onClosed: () => undefined,
        onCall: (stream) => {
          seen.calls += 1;
          stream.on('data', note);
          stream.on('aborted', note);
        },
      },
    );
    onTestFinished(() => connection.destroy());
    const session = connectHttp2('https://manager', { createConnection: () => far });
    session.on('error', () => undefined);
    return {
      near,
      far,
      onHeard,
      session,
      call: session.request({ ':method': 'POST' }).on('error', () => undefined),
    };
  });
  await expect.poll(() => seen.calls).toBe(PEERS);
  await Promise.all(peers.map(({ session }) => new Promise((resolve) => session.ping(resolve))));
  await new Promise(setImmediate);
  inForce.turnMs = limits.turnMs;
  return { peers, seen };
}

type Peer = Awaited<ReturnType<typeof callingPeers>>['peers'][number];

const send = ({ call }: Peer) => call.write('beat');
const flood = (peer: Peer): unknown => peer.call.write('x', (error) => error ?? setImmediate(flood, peer));

async function mostInOneTurn(act: (peer: Peer) => unknown, ...settings: Parameters<typeof callingPeers>) {
  const { peers, seen } = await callingPeers(...settings);
  for (const peer of peers) {
    act(peer);
  }
  await expect.poll(() => seen.all.size).toBe(PEERS);
  return seen.most;
}

it.each([
  ['send a message', send],
  ['send without end', flood],
  ['cancel their calls', ({ call }: Peer) => call.destroy()],
  ['close their sockets', ({ far }: Peer) => far.destroy()],
])('peers that %s together are all heard, a few in each turn', async (_what, act) => {
  // The end of a socket may reach its calls a turn later.
  expect(await mostInOneTurn(act)).toBeLessThanOrEqual(2 * LIMITS.leastInTurn);
});

it('a turn that has time reads all peers', async () => {
  expect(await mostInOneTurn(send, undefined, { ...LIMITS, turnMs: 60_000 })).toBe(PEERS);
});

it('the connections of one worker do not fill a turn', async () => {
  expect(await mostInOneTurn(send, undefined, LIMITS, 1)).toBe(PEERS);
});

it('a full turn stops no silent peer', async () => {
  const { peers, seen } = await callingPeers();
  const stops = peers.map(({ near }) => vi.spyOn(handleOf(near) as { readStop(): void }, 'readStop'));
  const speakers = peers.slice(0, PEERS / 2);
  speakers.forEach(send);
  await expect.poll(() => seen.all.size).toBe(speakers.length);
  const wereStopped = stops.map(({ mock }) => mock.calls.length > 0);
  expect(wereStopped.slice(0, speakers.length)).toContain(true);
  expect(wereStopped.slice(speakers.length)).not.toContain(true);
});

it('peers that become ready after the time of a turn is over are paced too', async () => {
  const { peers, seen } = await callingPeers();
  // Timers run before the turn asks the kernel for ready sockets.
  systemClock.after(1, () => {
    for (const { onHeard } of peers) {
      onHeard();
    }
    for (const { far } of peers) {
      far.destroy();
    }
  });
  await expect.poll(() => seen.all.size).toBe(PEERS);
  expect(seen.most).toBeLessThanOrEqual(2 * LIMITS.leastInTurn);
});

it('a turn reads more while the wait grows', async () => {
  const limits = { ...LIMITS, turnMs: 2 };
  expect(await mostInOneTurn(send, undefined, limits)).toBe(3);
  expect(await mostInOneTurn(send, undefined, { ...limits, longestWaitMs: PEERS })).toBe(5);
});

it('peers that have waited too long are read in one turn', async () => {
  expect(await mostInOneTurn(send, 0)).toBe(PEERS - LIMITS.leastInTurn);
});

it('a stopped peer is read again only when it takes its answers', async () => {
  const seen = { retries: 0, text: '' };
  const clock: Clock = Object.create(systemClock);
  clock.after = (_delayMs, retry) => {
    seen.retries += 1;
    return systemClock.after(0, retry);
  };
  const pace = await newPace({ clock }, { ...LIMITS, leastInTurn: 1 });
  const [pair] = await socketPairs(1);
  assert(pair !== undefined);
  pair.near.on('data', (chunk) => Object.assign(seen, { text: String(chunk) }));
  const onHeard = pace.add(pair.near, 'worker');
  pair.near.write(Buffer.alloc(FLOOD_BYTES));
  await new Promise(setImmediate);
  pair.far.write('more');
  onHeard();
  await expect.poll(() => seen.retries).toBeGreaterThan(3);
  expect(seen.text).toBe('');
  pair.far.resume();
  await expect.poll(() => seen.text, { timeout: 10_000 }).toBe('more');
});

it('a manager that cannot ask the kernel for ready sockets warns once, and reads on', async () => {
  const warn = vi.fn();
  const openArrivals = () => Promise.reject(new Error('no koffi'));
  const limits = { ...LIMITS, leastInTurn: 1 };
  const pace = new ReadPace({ clock: systemClock, log: { ...silentLogger, warn }, openArrivals }, limits);
  onTestFinished(() => pace.stop());
  let heard = 0;
  for (const { near, far } of await socketPairs(PEERS)) {
    near.on('data', pace.add(near, `worker${far.localPort}`)).on('data', () => (heard += 1));
    far.write('beat');
  }
  await expect.poll(() => heard).toBe(PEERS);
  expect(warn.mock.calls).toEqual([[{ error: 'no koffi' }, 'reads from workers are not paced']]);
});
