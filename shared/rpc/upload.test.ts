// Uploads over real TLS: their messages, their pace, who may make them, and every way in which one ends.
import { once } from 'node:events';
import { createServer } from 'node:tls';
import { afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { type Clock, systemClock } from '../clock.ts';
import { SkeinError } from '../errors.ts';
import { CurrentIdentity, type Identity } from '../identity/identity.ts';
import { testCluster } from '../identity/test/test_cluster.ts';
import type { Trust } from './credentials.ts';
import { MAX_MESSAGE_BYTES, UPLOAD_BEAT_MS, UPLOAD_MISSED_BEATS } from './limits.ts';
import { callContext, type Echo, echoMethods, echoService } from './test/echo.ts';
import { Harness } from './test/harness.ts';
import { upload } from './upload.ts';

const harness = new Harness();
let manager: Identity;
let worker: Identity;

beforeAll(async () => {
  const cluster = await testCluster();
  manager = await cluster.identity('manager');
  worker = await cluster.identity('worker');
});
afterEach(() => harness.close());

interface Changes {
  readonly clock?: Clock;
  readonly trust?: Trust;
  readonly signal?: AbortSignal;
  readonly method?: Partial<typeof echoMethods.sum>;
}

function send(address: string, numbers: AsyncIterable<number>, changes: Changes = {}) {
  const { clock = systemClock, signal = callContext().signal } = changes;
  const { trust = { kind: 'member', identity: new CurrentIdentity(worker) } } = changes;
  return upload({ clock }, { ...echoMethods.sum, ...changes.method }, numbers, { address, trust, signal });
}

async function* upTo(last: number): AsyncGenerator<number> {
  for (let number = 1; number <= last; number += 1) {
    yield number;
  }
}

/** One message, and then nothing for ever. */
async function* idle(): AsyncGenerator<number> {
  yield 1;
  await new Promise(() => undefined);
}

function recorder() {
  const seen = { numbers: [] as number[], open: 0 };
  const sum: Echo['sum'] = async (numbers) => {
    seen.open += 1;
    try {
      for await (const number of numbers) {
        seen.numbers.push(number);
      }
      return 0;
    } finally {
      seen.open -= 1;
    }
  };
  return { seen, service: echoService({ sum }) };
}

describe('an upload', () => {
  it.each([0, 1, 5_000])('has brought %i messages in order when it ends', async (count) => {
    const { seen, service } = recorder();
    const { address } = await harness.server(manager, service);
    expect(await send(address, upTo(count))).toBe('sent');
    expect(seen.numbers).toEqual(Array.from({ length: count }, (_, at) => at + 1));
  });

  it("ends with the server's own error", async () => {
    const sum: Echo['sum'] = async (numbers) => {
      await numbers[Symbol.asyncIterator]().next();
      throw new SkeinError('exhausted', 'busy', 'come later');
    };
    const { address } = await harness.server(manager, echoService({ sum }));
    await expect(send(address, idle())).rejects.toMatchObject({ code: 'busy', message: 'come later' });
  });

  it('holds back the caller for a slow service', async () => {
    const sum: Echo['sum'] = async (numbers, { signal }) => {
      await numbers[Symbol.asyncIterator]().next();
      await once(signal, 'abort');
      return 0;
    };
    const { address, server } = await harness.server(manager, echoService({ sum }));
    const large = Buffer.from('1'.padEnd(64 * 1024));
    let [sent, before] = [0, -1];
    const encodeRequest = () => {
      sent += 1;
      return large;
    };
    const stop = new AbortController();
    const sending = send(address, upTo(2_000), { signal: stop.signal, method: { encodeRequest } });
    const hasStalled = () => {
      const isSame = sent > 0 && sent === before;
      before = sent;
      return isSame;
    };
    await expect.poll(hasStalled).toBe(true);
    expect(sent).toBeLessThan(1_000);
    stop.abort(new Error('enough'));
    await expect(sending).rejects.toThrow('enough');
    await server.stop();
  });

  it('ends on the server when its caller aborts', async () => {
    const { seen, service } = recorder();
    const { address } = await harness.server(manager, service);
    const stop = new AbortController();
    const sending = send(address, idle(), { signal: stop.signal });
    await expect.poll(() => seen.numbers).toEqual([1]);
    stop.abort(new Error('no longer needed'));
    await expect(sending).rejects.toThrow('no longer needed');
    await expect.poll(() => seen.open).toBe(0);
  });

  it('ends when its node is removed', async () => {
    const { seen, service } = recorder();
    const { address, revoked, listener } = await harness.server(manager, service);
    const sending = send(address, idle());
    await expect.poll(() => seen.numbers).toEqual([1]);
    revoked.add(worker.nodeId);
    listener.recheck();
    await expect(sending).rejects.toMatchObject({ code: 'connection-lost' });
  });

  it('lasts while the server shows life, and ends when it is silent', async () => {
    const { seen, service } = recorder();
    const [ofServer, ofCaller] = [new VirtualClock(Date.now()), new VirtualClock(Date.now())];
    const { address } = await harness.server(manager, service, { clock: ofServer });
    const sending = send(address, idle(), { clock: ofCaller });
    const ended = expect(sending).rejects.toThrow('the manager is silent');
    await expect.poll(() => seen.numbers).toEqual([1]);
    for (let beat = 0; beat < 3 * UPLOAD_MISSED_BEATS; beat += 1) {
      await ofServer.advance(UPLOAD_BEAT_MS);
      // A whole call takes longer than the beat that left before it.
      await send(address, upTo(0));
      await ofCaller.advance(UPLOAD_BEAT_MS);
    }
    await send(address, upTo(0));
    expect(seen.open).toBe(1);
    await ofCaller.advance(UPLOAD_MISSED_BEATS * UPLOAD_BEAT_MS);
    await ended;
  });
});

describe('an upload is refused', () => {
  it('to a stranger', async () => {
    const { seen, service } = recorder();
    const { address } = await harness.server(manager, service);
    const trust = { kind: 'pinned-root', rootPem: manager.rootPem } as const;
    await expect(send(address, upTo(1), { trust })).rejects.toMatchObject({ kind: 'unavailable' });
    expect(seen.numbers).toEqual([]);
  });

  it('for a method that takes none', async () => {
    const { address } = await harness.server(manager);
    const method = { path: echoMethods.chat.path };
    await expect(send(address, upTo(1), { method })).rejects.toMatchObject({ kind: 'not-implemented' });
  });

  it('for a message that is too large', async () => {
    const { address } = await harness.server(manager);
    const method = { encodeRequest: () => Buffer.alloc(MAX_MESSAGE_BYTES + 1) };
    await expect(send(address, idle(), { method })).rejects.toMatchObject({ code: 'message-too-large' });
  });

  it('by its caller if the server is no manager', async () => {
    const { address } = await harness.server(worker);
    await expect(send(address, upTo(1))).rejects.toMatchObject({ code: 'certificate-unexpected' });
  });

  it('by a release that only knows HTTP/2, and leaves the messages for an ordinary call', async () => {
    const server = createServer({
      cert: manager.certificateChainPem,
      key: manager.keyPem,
      ALPNProtocols: ['h2'],
    });
    onTestFinished(() => void server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const numbers = upTo(1);
    expect(await send(`127.0.0.1:${Reflect.get(Object(server.address()), 'port')}`, numbers)).toBe('unknown');
    expect(await numbers.next()).toEqual({ done: false, value: 1 });
  });
});
