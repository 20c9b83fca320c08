// Downloads over real TLS: their bytes, their pace, who gets them, and every way in which one ends.
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:tls';
import fc from 'fast-check';
import { afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { systemClock as clock } from '../clock.ts';
import { SkeinError } from '../errors.ts';
import { CurrentIdentity, type Identity } from '../identity/identity.ts';
import { testCluster } from '../identity/test/test_cluster.ts';
import type { Trust } from './credentials.ts';
import { download } from './download.ts';
import { FRAME, FrameReader, framePrefix } from './bare_frames.ts';
import { BARE_IDLE_MS, MAX_DOWNLOADS_PER_WORKER } from './limits.ts';
import { callContext, type Echo, echoMethods, echoService, PAGE_BYTES } from './test/echo.ts';
import { Harness } from './test/harness.ts';

const harness = new Harness();
let manager: Identity;
let worker: Identity;

beforeAll(async () => {
  const cluster = await testCluster();
  manager = await cluster.identity('manager');
  worker = await cluster.identity('worker');
});
afterEach(() => harness.close());

function pages(
  address: string,
  to: number,
  more: { trust?: Trust; signal?: AbortSignal; path?: string } = {},
) {
  const { trust = { kind: 'member', identity: new CurrentIdentity(worker) }, signal = callContext().signal } =
    more;
  const method = { ...echoMethods.count, path: more.path ?? echoMethods.count.path };
  return download({ clock }, method, { to }, { address, trust, signal });
}

async function digest(chunks: AsyncIterable<Buffer> | Iterable<Buffer>): Promise<string> {
  const hash = createHash('sha256');
  for await (const chunk of chunks) {
    hash.update(chunk);
  }
  return hash.digest('hex');
}

/** Pages without end. */
function endless() {
  const seen = { produced: 0, open: 0 };
  const count: Echo['count'] = async function* () {
    seen.open += 1;
    try {
      for (;;) {
        seen.produced += 1;
        yield 0;
      }
    } finally {
      seen.open -= 1;
    }
  };
  return { seen, service: echoService({ count }) };
}

/** Until the server has stopped producing. */
async function stalled(seen: { readonly produced: number }): Promise<void> {
  let last = -1;
  const isSame = () => {
    const before = last;
    last = seen.produced;
    return before === last;
  };
  await expect.poll(isSame, { interval: 100 }).toBe(true);
}

describe('a download', () => {
  it.each([0, 1, 200])('brings %i pages whole and in order', async (to) => {
    const { address } = await harness.server(manager);
    const wanted = Array.from({ length: to }, (_, at) => Buffer.alloc(PAGE_BYTES, at + 1));
    expect(await digest(pages(address, to))).toBe(await digest(wanted));
  });

  it("ends with the server's own error", async () => {
    const count: Echo['count'] = async function* () {
      yield 1;
      throw new SkeinError('exhausted', 'busy', 'come later');
    };
    const { address } = await harness.server(manager, echoService({ count }));
    await expect(digest(pages(address, 1))).rejects.toMatchObject({ code: 'busy', message: 'come later' });
  });

  it('holds back the server for a slow reader, and is cut when the reader takes nothing', async () => {
    const { seen, service } = endless();
    const virtual = new VirtualClock(Date.now());
    const { address } = await harness.server(manager, service, { clock: virtual });
    const chunks = pages(address, 0);
    await chunks.next();
    await stalled(seen);
    expect(seen.produced * PAGE_BYTES).toBeLessThan(64 * 1024 * 1024);
    await virtual.advance(BARE_IDLE_MS);
    await expect.poll(() => seen.open).toBe(0);
    await expect(digest(chunks)).rejects.toMatchObject({ code: 'connection-lost' });
  });

  it('ends on the server when its caller aborts', async () => {
    const { seen, service } = endless();
    const { address } = await harness.server(manager, service);
    const stop = new AbortController();
    const chunks = pages(address, 0, { signal: stop.signal });
    await chunks.next();
    stop.abort(new Error('no longer needed'));
    await expect(digest(chunks)).rejects.toThrow('no longer needed');
    await expect.poll(() => seen.open).toBe(0);
  });

  it('ends when its node is removed', async () => {
    const { address, revoked, listener } = await harness.server(manager, endless().service);
    const chunks = pages(address, 0);
    await chunks.next();
    revoked.add(worker.nodeId);
    listener.recheck();
    await expect(digest(chunks)).rejects.toMatchObject({ code: 'connection-lost' });
  });
});

describe('a download is refused', () => {
  const refused = (chunks: AsyncIterable<Buffer>) =>
    expect(digest(chunks)).rejects.toMatchObject({ code: 'download-refused' });

  it('to a stranger, and for a method that is none', async () => {
    const { address } = await harness.server(manager);
    await refused(pages(address, 1, { trust: { kind: 'pinned-root', rootPem: manager.rootPem } }));
    await refused(pages(address, 1, { path: echoMethods.say.path }));
  });

  it('from a server that is no manager', async () => {
    const { seen, service } = endless();
    await refused(pages((await harness.server(worker, service)).address, 1));
    expect(seen.produced).toBe(0);
  });

  it('by a release that only knows HTTP/2', async () => {
    const server = createServer({
      cert: manager.certificateChainPem,
      key: manager.keyPem,
      ALPNProtocols: ['h2'],
    });
    onTestFinished(() => void server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    await refused(pages(`127.0.0.1:${Reflect.get(Object(server.address()), 'port')}`, 1));
  });

  it('to a worker that has too many, until one ends', async () => {
    const { address } = await harness.server(manager, endless().service);
    const running = Array.from({ length: MAX_DOWNLOADS_PER_WORKER }, () => pages(address, 0));
    await Promise.all(running.map((chunks) => chunks.next()));
    await refused(pages(address, 0));
    await Promise.all(running.map((chunks) => chunks.return(undefined)));
    await expect
      .poll(async () => {
        for await (const _ of pages(address, 0)) {
          return true;
        }
        return false;
      })
      .toBe(true);
  });
});

describe('the frames of a download', () => {
  const SEEDED = { seed: 16, numRuns: 300 };
  const read = (bytes: Buffer, step: number) => {
    const data: Buffer[] = [];
    const reader = new FrameReader((from, start, end) => data.push(from.subarray(start, end)));
    for (let at = 0; at < bytes.length; at += step) {
      reader.write(bytes.subarray(at), Math.min(step, bytes.length - at));
    }
    return { data: Buffer.concat(data), end: reader.end };
  };

  it('are read alike however they are split', () => {
    const property = fc.property(
      fc.array(fc.uint8Array()),
      fc.uint8Array(),
      fc.integer({ min: 1, max: 20 }),
      (data, end, step) => {
        const frames = data.flatMap((one) => [framePrefix(FRAME.data, one.length), one]);
        const bytes = Buffer.concat([...frames, framePrefix(FRAME.end, end.length), end]);
        expect(read(bytes, step)).toEqual({ data: Buffer.concat(data), end: Buffer.from(end) });
      },
    );
    fc.assert(property, SEEDED);
  });

  it.each([framePrefix(2, 0), framePrefix(FRAME.end, 2 ** 31)])(
    'must be of a known kind and size',
    (bytes) => {
      expect(() => read(bytes, 5)).toThrow('a frame that no download has');
    },
  );
});
