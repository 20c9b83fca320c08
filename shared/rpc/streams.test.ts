// Streams over real TLS and over a unix socket: both directions, the pace of the slower side, and every way in which one ends.
import { once } from 'node:events';
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import { SkeinError } from '../errors.ts';
import type { Identity } from '../identity/identity.ts';
import { testCluster } from '../identity/test/test_cluster.ts';
import { callContext, type Echo, echoService } from './test/echo.ts';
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

async function overTls(service?: Echo) {
  const { address, server } = await harness.server(manager, service);
  return { server, echo: harness.member(address, worker) };
}

describe.each([
  ['TLS', overTls],
  ['a unix socket', (service?: Echo) => harness.local(service)],
])('streams over %s', (_way, serve) => {
  it('count, sum and chat over one connection', async () => {
    const { echo } = await serve();
    const counted: number[] = [];
    for await (const number of echo.count({ to: 1000 }, callContext())) {
      counted.push(number);
    }
    expect(counted.length).toBe(1000);
    expect(await echo.sum(from([1, 2, 3]), callContext())).toBe(6);
    const said: string[] = [];
    for await (const answer of echo.chat(from(['a', 'b']), callContext())) {
      said.push(answer);
    }
    expect(said).toEqual(['you said a', 'you said b']);
  });

  it('a slow reader holds back the server', async () => {
    let produced = 0;
    const block = 'x'.repeat(64 * 1024);
    const service = echoService({
      async *chat() {
        for (produced = 0; produced < 2000; produced += 1) {
          yield block;
        }
      },
    });
    const { echo } = await serve(service);
    const answers = echo.chat(from([]), callContext())[Symbol.asyncIterator]();
    await answers.next();
    const settled = await settledValue(() => produced);
    expect(settled).toBeLessThan(100);
    await answers.return?.(undefined);
  });

  it('a slow server holds back the client', async () => {
    let produced = 0;
    const block = 'x'.repeat(64 * 1024);
    async function* flood() {
      for (produced = 0; produced < 2000; produced += 1) {
        yield block;
      }
    }
    const service = echoService({
      async *chat(_messages, { signal }) {
        yield 'ready';
        await new Promise((resolve) => signal.addEventListener('abort', resolve));
      },
    });
    const { echo } = await serve(service);
    const answers = echo.chat(flood(), callContext())[Symbol.asyncIterator]();
    await answers.next();
    expect(await settledValue(() => produced)).toBeLessThan(100);
    await answers.return?.(undefined);
  });

  it('reading an aborted stream fails on the server', async () => {
    let outcome = '';
    const service = echoService({
      async *chat(messages) {
        try {
          yield* messages;
          outcome = 'complete';
        } finally {
          outcome ||= 'cut';
        }
      },
    });
    const { echo } = await serve(service);
    const controller = new AbortController();
    const onePing = async function* () {
      yield 'ping';
      await once(controller.signal, 'abort');
    };
    const answers = echo.chat(onePing(), callContext(controller.signal));
    await answers[Symbol.asyncIterator]().next();
    controller.abort(new Error('the agent stops'));
    await expect.poll(() => outcome).toBe('cut');
  });

  it('an aborted stream gives the caller its own reason, and ends on the server', async () => {
    let finished = false;
    let aborted = false;
    const service = echoService({
      async *chat(messages, { signal }) {
        signal.addEventListener('abort', () => {
          aborted = true;
        });
        try {
          for await (const message of messages) {
            yield message;
          }
        } finally {
          finished = true;
        }
      },
    });
    const { echo } = await serve(service);
    const controller = new AbortController();
    const chat = echo.chat(forever('ping'), callContext(controller.signal));
    const answers = chat[Symbol.asyncIterator]();
    await answers.next();
    controller.abort(new Error('the agent stops'));
    await expect(drain(answers)).rejects.toThrow('the agent stops');
    await expect.poll(() => finished && aborted).toBe(true);
  });

  it('a caller that leaves the loop ends the call on the server', async () => {
    let aborted = false;
    const service = echoService({
      async *chat(_messages, { signal }) {
        signal.addEventListener('abort', () => {
          aborted = true;
        });
        yield 'one';
        await new Promise((resolve) => signal.addEventListener('abort', resolve));
      },
    });
    const { echo } = await serve(service);
    for await (const _answer of echo.chat(forever('x'), callContext())) {
      break;
    }
    await expect.poll(() => aborted).toBe(true);
  });

  it('an error in the source of the messages ends the call', async () => {
    async function* broken() {
      yield 1;
      throw new SkeinError('internal', 'disk', 'the disk is gone');
    }
    const { echo } = await serve();
    const answer = echo.sum(broken(), callContext());
    await expect(answer).rejects.toMatchObject({ code: 'disk' });
  });

  it('a stopping server ends open streams with a retryable error', async () => {
    const { echo, server } = await serve();
    const chat = echo.chat(forever('ping'), callContext());
    const answers = chat[Symbol.asyncIterator]();
    await answers.next();
    const ended = expect(drain(answers)).rejects.toMatchObject({ kind: 'unavailable', retryable: true });
    await server.stop();
    await ended;
  });

  it.each([
    ['gives the answers of calls that end in time', true],
    ['cuts calls that do not end', false],
  ])('a stopping server %s', async (_what, ends) => {
    let begin: () => void = () => undefined;
    const begun = new Promise<void>((resolve) => {
      begin = resolve;
    });
    const service = echoService({
      forWorkers: async (request, { signal }) => {
        begin();
        await new Promise((resolve) => ends && signal.addEventListener('abort', resolve));
        return request;
      },
    });
    const { echo, server } = await serve(service);
    const answer = echo
      .forWorkers({ text: 'written' }, callContext())
      .catch((error: SkeinError) => error.code);
    await begun;
    await server.stop();
    expect(await answer).toEqual(ends ? { text: 'written' } : 'connection-lost');
  });
});

it('a client connects again when the server is back', async () => {
  const first = await harness.server(manager);
  const echo = harness.member(first.address, worker);
  await echo.say({ text: '' }, callContext());
  await first.server.stop();
  await expect(echo.say({ text: '' }, callContext())).rejects.toMatchObject({ kind: 'unavailable' });
  await harness.server(manager, echoService(), { port: Number(first.address.split(':')[1]) });
  await expect
    .poll(() => echo.say({ text: 'back' }, callContext()).catch(() => undefined))
    .toEqual({ text: 'back' });
});

async function* from<T>(items: readonly T[]): AsyncGenerator<T> {
  yield* items;
}

/** The word, for ever. */
async function* forever(word: string): AsyncGenerator<string> {
  while (true) {
    yield word;
  }
}

async function drain(iterator: AsyncIterator<unknown>): Promise<void> {
  while ((await iterator.next()).done !== true) {
    // Only the end is of interest.
  }
}

/** The value once it has stopped changing. */
async function settledValue(read: () => number): Promise<number> {
  let last = -1;
  await expect
    .poll(
      () => {
        const settled = read() === last;
        last = read();
        return settled;
      },
      { interval: 100 },
    )
    .toBe(true);
  return last;
}
