// Dead peers, floods and changes under load: what keeps one bad connection from hurting the rest.
import { type Server, type Socket, connect, createServer } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { CurrentIdentity, type Identity } from '../identity/identity.ts';
import { type TestCluster, testCluster } from '../identity/test/test_cluster.ts';
import { AsyncQueue } from '../async/queue.ts';
import { systemClock } from '../clock.ts';
import { client } from './client.ts';
import { RpcConnection } from './connection.ts';
import {
  KEEPALIVE_PERIOD_MS,
  KEEPALIVE_TIMEOUT_MS,
  MAX_CALLS_PER_STRANGER,
  MAX_FORMER_CLIENTS,
  MAX_STRANGER_CONNECTIONS,
  PATIENT_KEEPALIVE_MS,
} from './limits.ts';
import { callContext, echoMethods, echoService } from './test/echo.ts';
import { Harness } from './test/harness.ts';

const harness = new Harness();
let cluster: TestCluster;
let manager: Identity;
let worker: Identity;

beforeAll(async () => {
  cluster = await testCluster();
  manager = await cluster.identity('manager');
  worker = await cluster.identity('worker');
});
afterEach(() => harness.close());

/** A wire between client and server that can be cut without either end being told. */
class Wire {
  private readonly sockets: Socket[] = [];
  private readonly server: Server;

  constructor(target: string) {
    const [host, port] = target.split(':');
    this.server = createServer((near) => {
      const far = connect(Number(port), host ?? '');
      this.sockets.push(near, far);
      for (const socket of [near, far]) {
        socket.on('error', () => undefined);
      }
      near.pipe(far);
      far.pipe(near);
    });
  }

  async listen(): Promise<string> {
    await new Promise<void>((resolve) => this.server.listen(0, '127.0.0.1', resolve));
    const address = this.server.address();
    return typeof address === 'object' ? `127.0.0.1:${address?.port}` : '';
  }

  cut(): void {
    for (const socket of this.sockets) {
      socket.unpipe();
      socket.pause();
    }
  }

  close(): void {
    this.server.close();
    for (const socket of this.sockets) {
      socket.destroy();
    }
  }
}

describe('pings', () => {
  // grpc-js uses the timers of the process.
  beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }));
  afterEach(() => vi.useRealTimers());

  it('find a silent peer, first at the client and then at the server', async () => {
    let serverNoticed = false;
    const service = echoService({
      async *chat(_messages, { signal }) {
        yield 'hello';
        await new Promise((resolve) => signal.addEventListener('abort', resolve));
        serverNoticed = true;
      },
    });
    const wire = new Wire((await harness.server(manager, service)).address);
    onTestFinished(() => wire.close());
    const echo = harness.member(await wire.listen(), worker);
    const answers = echo.chat(silence(), callContext())[Symbol.asyncIterator]();
    await answers.next();
    wire.cut();
    vi.advanceTimersByTime(KEEPALIVE_PERIOD_MS + KEEPALIVE_TIMEOUT_MS);
    await expect(answers.next()).rejects.toMatchObject({ kind: 'unavailable', code: 'connection-lost' });
    vi.advanceTimersByTime(2 * PATIENT_KEEPALIVE_MS);
    await expect.poll(() => serverNoticed).toBe(true);
  });

  it('cut no agent when the server stands still for 25 s with a ping under way', async () => {
    const { address } = await harness.server(manager);
    const trust = { kind: 'member', identity: new CurrentIdentity(worker) } as const;
    const connection = new RpcConnection(
      { clock: systemClock, watchPeerHost: () => undefined },
      { target: { kind: 'tcp', address, trust } },
    );
    onTestFinished(() => connection.close());
    const words = new AsyncQueue<string>(1);
    const answers = client(echoMethods, connection).chat(words, callContext())[Symbol.asyncIterator]();
    words.push('before');
    await answers.next();
    // Timers fire, and no socket is read.
    vi.advanceTimersByTime(PATIENT_KEEPALIVE_MS + 25_000);
    words.push('after');
    expect((await answers.next()).value).toBe('you said after');
  });
});

it('a client finds a server by its name, and ignores the proxy of the environment', async () => {
  const { address } = await harness.server(manager);
  // This server is no proxy, so a client that asked it would fail.
  vi.stubEnv('grpc_proxy', `http://${address}`).stubEnv('no_grpc_proxy', 'other.invalid');
  onTestFinished(() => void vi.unstubAllEnvs());
  const echo = harness.member(address.replace('127.0.0.1', 'localhost'), worker);
  expect(await echo.whoAmI(callContext())).toMatchObject({ peer: `worker ${worker.nodeId}` });
});

describe('a renewed identity', () => {
  afterEach(() => vi.useRealTimers());

  it('does not disturb a running stream or its keepalive', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    const { address } = await harness.server(manager);
    const identity = new CurrentIdentity(worker);
    const echo = harness.echo(address, { kind: 'member', identity });
    const words = new AsyncQueue<string>(10);
    const answers = echo.chat(words, callContext())[Symbol.asyncIterator]();
    words.push('before');
    expect((await answers.next()).value).toBe('you said before');
    identity.set(manager);
    expect((await echo.whoAmI(callContext())).peer).toBe(`manager ${manager.nodeId}`);
    for (const word of ['after', 'and later']) {
      words.push(word);
      expect((await answers.next()).value).toBe(`you said ${word}`);
      await vi.advanceTimersByTimeAsync(KEEPALIVE_PERIOD_MS);
    }
    await answers.return?.(undefined);
  });

  it('ends the oldest streams when too many old connections are open', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    const { address } = await harness.server(manager);
    const identity = new CurrentIdentity(worker);
    const echo = harness.echo(address, { kind: 'member', identity });
    const chats = Array.from({ length: MAX_FORMER_CLIENTS + 1 }, () => new AsyncQueue<string>(1));
    const answers = chats.map((words) => echo.chat(words, callContext())[Symbol.asyncIterator]());
    for (const [index, words] of chats.entries()) {
      words.push('hello');
      await answers[index]?.next();
      identity.set(worker);
    }
    const cut = expect(answers[0]?.next()).rejects.toMatchObject({ code: 'connection-lost' });
    await vi.advanceTimersByTimeAsync(KEEPALIVE_PERIOD_MS);
    await cut;
    chats[1]?.push('still here');
    expect((await answers[1]?.next())?.value).toBe('you said still here');
  });
});

describe('strangers', () => {
  it('are limited in number; members still get in', async () => {
    // While the clock stands, none of them is old enough to give way.
    const clock = new VirtualClock(Date.now());
    const { address } = await harness.server(manager, undefined, { clock });
    const [host, port] = address.split(':');
    const sockets = await Promise.all(
      Array.from({ length: MAX_STRANGER_CONNECTIONS }, () => strangerSocket(host ?? '', Number(port))),
    );
    try {
      const joining = harness.echo(address, { kind: 'pinned-root', rootPem: manager.rootPem });
      const refused = joining.forStrangers({ text: '' }, callContext());
      await expect(refused).rejects.toMatchObject({ kind: 'unavailable' });
      // One place that takes all places keeps no other out.
      sockets.push(await strangerSocket(host ?? '', Number(port), '127.0.0.2'));
      const member = harness.member(address, worker);
      await expect(member.forWorkers({ text: 'in' }, callContext())).resolves.toEqual({ text: 'in' });
    } finally {
      for (const socket of sockets) {
        socket.destroy();
      }
    }
    const later = harness.echo(address, { kind: 'pinned-root', rootPem: manager.rootPem });
    await expect
      .poll(() => later.forStrangers({ text: 'now' }, callContext()).catch(() => undefined))
      .toEqual({ text: 'now' });
  });

  it('may have a few open calls, which keep nobody out', async () => {
    let waiting = 0;
    const service = echoService({
      async *chat(_messages, { signal }) {
        waiting += 1;
        await new Promise((resolve) => signal.addEventListener('abort', resolve));
        waiting -= 1;
      },
    });
    const { address } = await harness.server(manager, service);
    const echo = harness.echo(address, { kind: 'pinned-root', rootPem: manager.rootPem });
    const stop = new AbortController();
    const open = Array.from({ length: 100 }, () =>
      echo
        .chat(silence(), callContext(stop.signal))
        [Symbol.asyncIterator]()
        .next()
        .catch(() => undefined),
    );
    await expect.poll(() => waiting).toBeGreaterThan(0);
    const joining = harness.echo(address, { kind: 'pinned-root', rootPem: manager.rootPem });
    await expect(joining.forStrangers({ text: 'in' }, callContext())).resolves.toEqual({ text: 'in' });
    expect(waiting).toBe(MAX_CALLS_PER_STRANGER);
    stop.abort();
    await Promise.all(open);
    await expect.poll(() => waiting).toBe(0);
    await expect
      .poll(() => echo.forStrangers({ text: 'again' }, callContext()).catch(() => undefined))
      .toEqual({ text: 'again' });
  });

  it('that speak no HTTP/2 are cut', async () => {
    const { address } = await harness.server(manager);
    const [host, port] = address.split(':');
    const socket = connectTls({ host: host ?? '', port: Number(port), rejectUnauthorized: false });
    socket.on('error', () => undefined);
    await new Promise((resolve) => socket.once('close', resolve));
  });
});

it('a server refuses a second service at the same path', async () => {
  const { server } = await harness.server(manager);
  expect(() => server.serve({ again: methodAt('/test.Echo/Say') }, { again: async () => '' })).toThrow(
    'invariant broken: /test.Echo/Say is served once',
  );
});

function methodAt(path: string) {
  const text = (value: unknown) => Buffer.from(String(value));
  return {
    kind: 'unary',
    path,
    allow: [],
    timeoutMs: 1,
    encodeRequest: text,
    decodeRequest: () => ({}),
    encodeResponse: text,
    decodeResponse: () => '',
    noRequest: true,
  } as const;
}

async function* silence(): AsyncGenerator<string> {
  await new Promise(() => undefined);
}

function strangerSocket(host: string, port: number, localAddress = '127.0.0.1'): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const from = connect({ host, port, localAddress });
    const socket = connectTls({ socket: from, rejectUnauthorized: false, ALPNProtocols: ['h2'] });
    socket.once('error', reject);
    socket.once('close', () => reject(new Error('the connection was refused')));
    // The server's settings frame: the connection was accepted.
    socket.once('data', () => resolve(socket));
  });
}
