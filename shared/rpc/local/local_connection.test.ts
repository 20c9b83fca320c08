// The HTTP/2 of the unix socket, with Node's client and with frames made by hand. `../streams.test.ts` has the calls.
import { once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import { connect } from 'node:net';
import { Duplex } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import fc from 'fast-check';
import { afterEach, describe, expect, it, onTestFinished } from 'vitest';
import { SkeinError } from '../../errors.ts';
import type { ConnectionHooks } from '../call_stream.ts';
import { framed } from '../incoming_call.ts';
import { BULK_WINDOW_BYTES, MAX_HEADER_BYTES, MAX_STREAMS_PER_CONNECTION } from '../limits.ts';
import { callContext, echoMethods, echoService } from '../test/echo.ts';
import { Harness } from '../test/harness.ts';
import { callHeaders, frame, number, openCall, PREFACE, windowSetting } from '../test/raw_frames.ts';
import { ERROR } from './errors.ts';
import { FLAG, FRAME, type Frame, FrameSplitter, MAX_31_BITS, MAX_FRAME_BYTES } from './frames.ts';
import { LocalConnection } from './local_connection.ts';

const harness = new Harness();
afterEach(() => harness.close());

const SAY = echoMethods.say.path;
const CHAT = echoMethods.chat.path;
const message = (value: unknown) => framed(Buffer.from(JSON.stringify(value)));
/** It neither reads nor answers. */
const idle = echoService({
  async *chat(_messages, { signal }) {
    await once(signal, 'abort');
    yield* [];
  },
});

/** Node's client, joined in memory with a connection that has these hooks. */
function nodeClient(onCall: ConnectionHooks['onCall'], initialWindowSize = 65_535) {
  const towards = (other: () => Duplex) =>
    new Duplex({
      read: () => undefined,
      write: (bytes, _encoding, done) => {
        other().push(Buffer.from(bytes));
        setImmediate(done);
      },
    });
  const near: Duplex = towards(() => far);
  const far: Duplex = towards(() => near);
  const connection = new LocalConnection(far, { onCall, onClosed: () => undefined });
  const session = connectHttp2('http://skein', {
    createConnection: () => near,
    settings: { initialWindowSize },
  });
  onTestFinished(() => {
    session.destroy();
    connection.destroy();
  });
  return session;
}

async function rawClient(service = echoService()) {
  const socket = connect((await harness.local(service)).path).on('error', () => undefined);
  onTestFinished(() => void socket.destroy());
  const frames: Frame[] = [];
  const splitter = new FrameSplitter((one) => frames.push(one));
  splitter.write(PREFACE);
  socket.on('data', (bytes: Buffer) => splitter.write(bytes));
  const payloads = (type: number) => frames.filter((one) => one.type === type).map(({ payload }) => payload);
  /** Resolves when the server has handled these frames. */
  const send = async (...parts: readonly Buffer[]) => {
    for (const bytes of [Buffer.concat(parts), Buffer.alloc(0)]) {
      const pings = payloads(FRAME.ping).length;
      socket.write(Buffer.concat([bytes, frame(FRAME.ping, 0, 0, Buffer.alloc(8))]));
      await expect.poll(() => payloads(FRAME.ping).length, { interval: 1 }).toBe(pings + 1);
    }
  };
  return { socket, frames, payloads, send, data: () => Buffer.concat(payloads(FRAME.data)) };
}

describe("with Node's client", () => {
  it('any series of headers arrives unchanged', async () => {
    let seen: object = {};
    const session = nodeClient((stream, headers) => {
      seen = headers;
      stream.respond({ ':status': 200 }, { endStream: true });
      stream.resume();
    });
    const arrives = async (headers: Record<string, string>) => {
      await once(session.request(headers), 'response');
      expect(seen).toMatchObject(headers);
    };
    // The client uses Huffman's code only where that is shorter. A header cannot have control characters.
    for (const byte of Array.from({ length: 224 }, (_, at) => 32 + at).filter((one) => one !== 0x7f)) {
      await arrives({ coded: `aaaaaaaa${String.fromCharCode(byte)}aaaaaaaa` });
    }
    const name = fc.constantFrom('a', 'accept', 'cache-control', 'user-agent', 'via', 'x-long-name');
    const value = fc.oneof(
      fc.stringMatching(/^[!-~]{1,30}$/),
      fc.nat(9).map((one) => 'y'.repeat(1 + 130 * one)),
    );
    await fc.assert(fc.asyncProperty(fc.dictionary(name, value), arrives), { seed: 1, numRuns: 300 });
  });

  it.each([100, 65_535, MAX_31_BITS])(
    'streams with a window of %d bytes get their bytes back',
    async (window) => {
      const session = nodeClient((stream) => {
        stream.respond({ ':status': 200 }, { waitForTrailers: true });
        stream.on('data', (bytes) => {
          if (!stream.write(bytes)) {
            stream.pause();
            stream.once('drain', () => stream.resume());
          }
        });
        stream.on('end', () => stream.end());
        stream.on('wantTrailers', () => stream.sendTrailers({ done: 'yes' }));
        stream.resume();
      }, window);
      const echoed = async (size: number) => {
        const sent = Buffer.alloc(size, `${size} bytes`);
        expect((await buffer(session.request({ ':method': 'POST' }).end(sent))).equals(sent)).toBe(true);
      };
      const size = fc.nat(Math.min(50 * window, 2 * BULK_WINDOW_BYTES));
      await fc.assert(
        fc.asyncProperty(fc.array(size, { maxLength: 5 }), async (sizes) => {
          await Promise.all(sizes.map(echoed));
        }),
        { seed: 1, numRuns: 8 },
      );
    },
  );

  it('an error that is longer than a frame arrives whole', async () => {
    const error = new SkeinError('invalid', 'long', '"'.repeat(4_000));
    const { echo } = await harness.local(echoService({ say: () => Promise.reject(error) }));
    await expect(echo.say({ text: '' }, callContext())).rejects.toMatchObject({ message: error.message });
  });

  it('a small call gets its answer beside streams that always have more', async () => {
    const service = echoService({
      async *chat(_messages, { signal }) {
        while (!signal.aborted) {
          yield 'x'.repeat(50_000);
        }
      },
    });
    const { echo } = await harness.local(service);
    let isAnswered = false;
    const flowing = new Set<number>();
    const floods = Array.from({ length: 40 }, async (_, at) => {
      for await (const _answer of echo.chat((async function* () {})(), callContext())) {
        flowing.add(at);
        if (isAnswered) {
          break;
        }
      }
    });
    await expect.poll(() => flowing.size, { timeout: 10_000 }).toBe(floods.length);
    expect(await echo.whoAmI(callContext())).toMatchObject({ peer: 'local' });
    isAnswered = true;
    await Promise.all(floods);
  });

  it('more calls than the limit of streams wait and are all answered', async () => {
    const { echo } = await harness.local();
    const sums = Array.from({ length: MAX_STREAMS_PER_CONNECTION + 100 }, (_, at) => at);
    const sum = async function* (one: number) {
      yield one;
    };
    expect(await Promise.all(sums.map((one) => echo.sum(sum(one), callContext())))).toEqual(sums);
  });
});

describe('with frames made by hand', () => {
  const hello = message({ text: 'hello' });
  const say = [openCall(1, SAY), frame(FRAME.data, FLAG.endStream, 1, hello)];
  const block = callHeaders(SAY);
  const unusual = [
    frame(
      FRAME.headers,
      FLAG.padded | FLAG.priority,
      1,
      Buffer.of(3),
      Buffer.alloc(5),
      block.subarray(0, 9),
      Buffer.alloc(3),
    ),
    frame(FRAME.continuation, FLAG.endHeaders, 1, block.subarray(9)),
    frame(0xfa, 0, 1, Buffer.from('a frame of an extension')),
    frame(FRAME.data, FLAG.padded, 1, Buffer.of(7), hello, Buffer.alloc(7)),
    frame(FRAME.headers, FLAG.endHeaders | FLAG.endStream, 1),
  ];

  it('padding, priority, continuations, trailers and unknown frames change nothing', async () => {
    const client = await rawClient();
    await client.send(PREFACE, ...unusual);
    expect(client.data()).toEqual(hello);
  });

  it('bytes give the same frames wherever they are cut', () => {
    const bytes = Buffer.concat([PREFACE, ...unusual]);
    const framesOf = (cuts: readonly number[]) => {
      const frames: Frame[] = [];
      const splitter = new FrameSplitter((one) => frames.push(one));
      for (const [at, start] of [0, ...cuts].entries()) {
        splitter.write(bytes.subarray(start, cuts[at]));
      }
      return frames;
    };
    expect(framesOf([]).map(({ type }) => type)).toEqual([FRAME.headers, 0xfa, FRAME.data, FRAME.headers]);
    fc.assert(
      fc.property(fc.array(fc.nat(bytes.length)), (cuts) => {
        expect(framesOf(cuts.sort((one, other) => one - other))).toEqual(framesOf([]));
      }),
      { seed: 1 },
    );
  });

  it('an answer keeps to the window of its stream, also when a setting lowers that', async () => {
    const client = await rawClient();
    await client.send(PREFACE, windowSetting(4), ...say);
    expect(client.data().length).toBe(4);
    await client.send(windowSetting(1), frame(FRAME.windowUpdate, 0, 1, number(5)));
    expect(client.data().length).toBe(6);
    await client.send(windowSetting(100));
    expect(client.data()).toEqual(hello);
  });

  it('an answer keeps to the window of the connection', async () => {
    const client = await rawClient(echoService({ say: async () => ({ text: 'x'.repeat(100_000) }) }));
    await client.send(PREFACE, windowSetting(MAX_31_BITS), ...say);
    expect(client.data().length).toBe(65_535);
    await client.send(frame(FRAME.windowUpdate, 0, 0, number(10)));
    expect(client.data().length).toBe(65_545);
  });

  it('a refused call is reset if its caller does not end it', async () => {
    const client = await rawClient();
    await client.send(PREFACE, openCall(1, '/none'));
    await client.send(frame(FRAME.data, 0, 1, hello));
    expect(client.payloads(FRAME.reset)).toEqual([number(ERROR.none)]);
  });

  it('a stream beyond the limit is refused, until another one ends', async () => {
    const client = await rawClient(idle);
    const ids = Array.from({ length: MAX_STREAMS_PER_CONNECTION + 1 }, (_, at) => 2 * at + 1);
    await client.send(PREFACE, ...ids.map((id) => openCall(id, CHAT)));
    await client.send(frame(FRAME.reset, 0, 1, number(ERROR.cancel)), openCall(2 * ids.length + 1, CHAT));
    expect(client.frames.filter(({ type }) => type === FRAME.reset)).toMatchObject([
      { streamId: ids.at(-1), payload: number(ERROR.refusedStream) },
    ]);
  });

  it('the calls of a client that dies are cancelled', async () => {
    let signal: AbortSignal | undefined;
    const client = await rawClient(
      echoService({
        chat: (messages, context) => {
          signal = context.signal;
          return idle.chat(messages, context);
        },
      }),
    );
    await client.send(PREFACE, openCall(1, CHAT));
    expect(signal?.aborted).toBe(false);
    client.socket.destroy();
    await expect.poll(() => signal?.aborted).toBe(true);
  });

  const full = frame(FRAME.data, 0, 1, Buffer.alloc(MAX_FRAME_BYTES));
  const open = openCall(1, CHAT);
  const end = frame(FRAME.data, FLAG.endStream, 1);
  const unfinished = frame(FRAME.headers, 0, 1, block);
  it.each<[string, keyof typeof ERROR, Buffer[]]>([
    ['too long a frame', 'frameSize', [frame(FRAME.data, 0, 1, Buffer.alloc(MAX_FRAME_BYTES + 1))]],
    ['a short ping', 'frameSize', [frame(FRAME.ping, 0, 0, number(1))]],
    ['half a setting', 'frameSize', [frame(FRAME.settings, 0, 0, number(1))]],
    ['more padding than bytes', 'protocol', [open, frame(FRAME.data, FLAG.padded, 1, Buffer.of(1))]],
    ['data before its headers', 'protocol', [end]],
    ['a stream with an even id', 'protocol', [openCall(2, SAY)]],
    ['a continuation without headers', 'protocol', [frame(FRAME.continuation, FLAG.endHeaders, 1)]],
    ['a frame within headers', 'protocol', [unfinished, end]],
    ['a push', 'protocol', [open, frame(FRAME.pushPromise, FLAG.endHeaders, 1, number(2))]],
    [
      'endless headers',
      'calm',
      [unfinished, frame(FRAME.continuation, 0, 1, Buffer.alloc(MAX_HEADER_BYTES))],
    ],
    ['an unknown index', 'compression', [frame(FRAME.headers, FLAG.endHeaders, 1, Buffer.of(0xbe))]],
    ['data after the end', 'streamClosed', [open, end, full]],
    [
      'more data than the window',
      'flowControl',
      [open, ...Array(BULK_WINDOW_BYTES / MAX_FRAME_BYTES + 1).fill(full)],
    ],
    ['too large a window of all streams', 'flowControl', [windowSetting(MAX_31_BITS + 1)]],
    [
      'too large a window of a stream',
      'flowControl',
      [open, frame(FRAME.windowUpdate, 0, 1, number(MAX_31_BITS))],
    ],
    [
      'too large a window of the connection',
      'flowControl',
      [frame(FRAME.windowUpdate, 0, 0, number(MAX_31_BITS))],
    ],
  ])('%s ends the connection with the code "%s"', async (_what, code, frames) => {
    const client = await rawClient(idle);
    client.socket.write(Buffer.concat([PREFACE, ...frames]));
    await expect.poll(() => client.socket.closed, { interval: 1 }).toBe(true);
    expect(client.payloads(FRAME.goAway).map((payload) => payload.readUInt32BE(4))).toEqual([ERROR[code]]);
  });

  it('a client that speaks HTTP/1 is told so', async () => {
    const client = await rawClient();
    client.socket.write('GET / HTTP/1.1\r\n\r\n');
    await expect.poll(() => String(client.payloads(FRAME.goAway))).toContain('speaks only HTTP/2');
  });
});
