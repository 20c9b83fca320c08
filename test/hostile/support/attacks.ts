// For tests: malformed HTTP/2 and gRPC, sent to a server that the test started. Each function resolves when the server has
// answered, closed the connection, or let the time pass. The caller checks the result.
import type { Socket } from 'node:net';
import { gzipSync } from 'node:zlib';
import { type Answer, answerOf, framed, RawClient, written } from './raw_client.ts';
import {
  type Attacker,
  AUTHORITY,
  CONTENT_TYPE,
  END_HEADERS,
  field,
  FRAME,
  frame,
  HEADER_BLOCK,
  headers,
  PATH,
  POST,
  rawSocket,
  START,
} from './raw_frames.ts';

/** What came of a connection: `open` where the server still listens. */
export type Outcome = 'cut' | 'open';

const FRAME_HEAD_BYTES = 9;
const GOAWAY = 7;

/** After some errors, Node.js sends GOAWAY and reads no more, but leaves the socket to the server's pings. */
function endOf(socket: Socket): Promise<Outcome> {
  return new Promise((resolve) => {
    let rest = Buffer.alloc(0);
    socket.once('close', () => resolve('cut'));
    socket.on('data', (bytes: Buffer) => {
      rest = Buffer.concat([rest, bytes]);
      while (rest.length >= FRAME_HEAD_BYTES && rest.length >= FRAME_HEAD_BYTES + rest.readUIntBE(0, 3)) {
        if (rest[3] === GOAWAY) {
          resolve('cut');
        }
        rest = rest.subarray(FRAME_HEAD_BYTES + rest.readUIntBE(0, 3));
      }
    });
  });
}

/** Writes the bytes and waits for the cut; `open` when the server bears them. */
async function sendBytes(attacker: Attacker, bytes: Iterable<Buffer>, patienceMs: number): Promise<Outcome> {
  const socket = await rawSocket(attacker);
  const cut = endOf(socket);
  const patience = new AbortController();
  try {
    for (const chunk of bytes) {
      if (socket.destroyed || !socket.writable) {
        break;
      }
      if (!socket.write(chunk)) {
        const drained = new Promise((resolve) => socket.once('drain', resolve));
        if ((await Promise.race([drained, cut])) === 'cut') {
          break;
        }
      }
    }
    return await Promise.race([cut, timeout(patienceMs, patience.signal)]);
  } finally {
    patience.abort();
    socket.destroy();
  }
}

function timeout(ms: number, signal: AbortSignal): Promise<Outcome> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve('open'), ms);
    signal.addEventListener('abort', () => clearTimeout(timer), { once: true });
  });
}

/** The cut comes at once. */
const CUT_MS = 10_000;
/** A flood's connection stays open this long after its last frame. */
const FLOOD_MS = 1_000;
/** A refusal comes at once. */
const ANSWER_MS = 5_000;

function* repeated(bytes: Buffer, times: number): Generator<Buffer> {
  for (let count = 0; count < times; count += 1) {
    yield bytes;
  }
}

function* started(...parts: readonly (Buffer | Iterable<Buffer>)[]): Generator<Buffer> {
  yield START;
  for (const part of parts) {
    if (Buffer.isBuffer(part)) {
      yield part;
    } else {
      yield* part;
    }
  }
}

function noise(length: number): Buffer {
  const bytes = Buffer.alloc(length);
  let state = 0x2545f491;
  for (let at = 0; at < length; at += 1) {
    state = Math.imul(state, 1664525) + 1013904223;
    bytes[at] = state >>> 24;
  }
  return bytes;
}

function* rapidResets(): Generator<Buffer> {
  for (let stream = 1; stream < 20_000; stream += 2) {
    yield frame(FRAME.headers, END_HEADERS, stream, HEADER_BLOCK);
    yield frame(FRAME.rstStream, 0, stream, Buffer.from([0, 0, 0, 8]));
  }
}

function fields(count: number, length: number): readonly Buffer[] {
  return Array.from({ length: count }, (_, at) => field(`x-${at}`, 'x'.repeat(length)));
}

function* openStreams(count: number): Generator<Buffer> {
  for (let index = 0; index < count; index += 1) {
    yield frame(FRAME.headers, END_HEADERS, 2 * index + 1, HEADER_BLOCK);
  }
}

/** Bytes below gRPC that HTTP/2 cannot go on after: their connection is cut, nothing else notices. */
export const CONNECTION_ATTACKS: Readonly<Record<string, (attacker: Attacker) => Promise<Outcome>>> = {
  'noise instead of the preface': (attacker) => sendBytes(attacker, [noise(64 * 1024)], CUT_MS),
  'HTTP/1 instead of HTTP/2': (attacker) =>
    sendBytes(attacker, [Buffer.from('GET / HTTP/1.1\r\nHost: x\r\n\r\n')], CUT_MS),
  'noise after the preface': (attacker) => sendBytes(attacker, started(noise(64 * 1024)), CUT_MS),
  'a frame of 16 MiB': (attacker) =>
    sendBytes(attacker, started(frame(FRAME.data, 0, 1, Buffer.alloc(1024), 2 ** 24 - 1)), CUT_MS),
  'headers on stream 0': (attacker) =>
    sendBytes(attacker, started(frame(FRAME.headers, END_HEADERS, 0, HEADER_BLOCK)), CUT_MS),
  'data on a stream that is not open': (attacker) =>
    sendBytes(attacker, started(frame(FRAME.data, 0, 77, Buffer.alloc(100))), CUT_MS),
  'a header block that is no HPACK': (attacker) =>
    sendBytes(attacker, started(frame(FRAME.headers, END_HEADERS, 1, Buffer.alloc(100, 0xff))), CUT_MS),
  'a window grown beyond its end': (attacker) =>
    sendBytes(
      attacker,
      started(repeated(frame(FRAME.windowUpdate, 0, 0, Buffer.from([0x7f, 0xff, 0xff, 0xff])), 3)),
      CUT_MS,
    ),
  'headers continued without end': (attacker) =>
    sendBytes(
      attacker,
      started(
        frame(FRAME.headers, 0, 1, HEADER_BLOCK),
        repeated(frame(FRAME.continuation, 0, 1, field(16, 'x'.repeat(100))), 20_000),
      ),
      CUT_MS,
    ),
  'headers of a megabyte': (attacker) =>
    sendBytes(attacker, started(headers(1, Buffer.concat([HEADER_BLOCK, ...fields(250, 4_000)]))), CUT_MS),
};

/** Frames that HTTP/2 allows, in great numbers. The server may bear them or cut the connection. */
export function flood(attacker: Attacker): Promise<unknown> {
  const floods = [
    repeated(frame(FRAME.settings, 0, 0, Buffer.alloc(0)), 20_000),
    repeated(frame(FRAME.ping, 0, 0, Buffer.alloc(8)), 50_000),
    openStreams(5_000),
    rapidResets(),
  ];
  return Promise.all(floods.map((frames) => sendBytes(attacker, started(frames), FLOOD_MS)));
}

/**
 * A call for each stream, each a message that claims to be large and grows by frames of one byte. `onSent` looks at
 * the server while it holds all of them.
 */
export async function trickle(
  attacker: Attacker,
  options: { streams: number; frames: number; onSent: () => void },
): Promise<void> {
  const client = new RawClient(attacker.port, attacker.presented);
  try {
    const streams = Array.from({ length: options.streams }, () => client.open(JOIN));
    for (const stream of streams) {
      stream.write(framed(Buffer.alloc(0), { length: 4_000_000 }));
    }
    for (let sent = 0; sent < options.frames; sent += streams.length) {
      await Promise.all(
        streams.filter(({ closed }) => !closed).map((stream) => written(stream, Buffer.alloc(1))),
      );
    }
    options.onSent();
  } finally {
    client.close();
  }
}

const JOIN = '/skein.v1.Ca/IssueCertificate';

async function oneCall(
  client: RawClient,
  bytes: Buffer,
  sent: Readonly<Record<string, string>> = {},
  path = JOIN,
): Promise<Answer['status']> {
  const stream = client.open(path, sent);
  stream.end(bytes);
  return (await answerOf(stream, ANSWER_MS)).status;
}

const LARGEST_UINT32 = 0xffff_ffff;
const FIVE_MIB = 5 * 1024 * 1024;
/** Made beforehand: it takes as long as some calls may, in the process of the server. */
const BOMB = gzipSync(Buffer.alloc(64 * 1024 * 1024));

/** Header blocks that HTTP/2 does not allow, or that are too much: they end their stream, their connection lives. */
export const MALFORMED_REQUESTS: Readonly<Record<string, Buffer>> = {
  'no path': Buffer.concat([POST, AUTHORITY, CONTENT_TYPE]),
  'a second path': Buffer.concat([HEADER_BLOCK, PATH]),
  'a name in capitals': Buffer.concat([HEADER_BLOCK, field('Upper', 'x')]),
  'a field that speaks of the connection': Buffer.concat([HEADER_BLOCK, field('connection', 'close')]),
  'a length that is not that of the content': Buffer.concat([HEADER_BLOCK, field('content-length', '3')]),
  'two hundred fields': Buffer.concat([HEADER_BLOCK, ...fields(200, 10)]),
};

/** Calls that a well-made HTTP/2 carries: the call is refused with a status, its connection lives. */
export const CALL_ATTACKS: Readonly<Record<string, (client: RawClient) => Promise<Answer['status']>>> = {
  'a message that says it has 4 GiB': (client) =>
    oneCall(client, framed(Buffer.alloc(10), { length: LARGEST_UINT32 })),
  'a message of 5 MiB': (client) => oneCall(client, framed(Buffer.alloc(FIVE_MIB))),
  'a message cut off': (client) => oneCall(client, framed(Buffer.alloc(10), { length: 100 })),
  'three bytes of a prefix': (client) => oneCall(client, Buffer.alloc(3)),
  'no message at all': (client) => oneCall(client, Buffer.alloc(0)),
  'two messages where one belongs': (client) =>
    oneCall(client, Buffer.concat([framed(Buffer.alloc(0)), framed(Buffer.alloc(0))])),
  'no protobuf': (client) => oneCall(client, framed(noise(1000))),
  'protobuf cut off': (client) => oneCall(client, framed(Buffer.from([0x0a, 0x7f, 0x41]))),
  'a million groups in each other': (client) =>
    oneCall(
      client,
      framed(Buffer.from(Uint8Array.from({ length: 30_000 }, (_, at) => (at % 2 === 0 ? 0xa3 : 0x06)))),
    ),
  'compressed without an encoding': (client) => oneCall(client, framed(Buffer.alloc(10), { flag: 1 })),
  'an unknown compression flag': (client) => oneCall(client, framed(Buffer.from([1, 2, 3]), { flag: 0x7e })),
  'gzip that is none': (client) =>
    oneCall(client, framed(noise(1000), { flag: 1 }), { 'grpc-encoding': 'gzip' }),
  'a bomb of gzip': (client) =>
    oneCall(client, framed(BOMB, { flag: 1 }), {
      'grpc-encoding': 'gzip',
    }),
  'an encoding nobody knows': (client) =>
    oneCall(client, framed(Buffer.alloc(10), { flag: 1 }), { 'grpc-encoding': 'lzma' }),
  'a time-out that is none': (client) =>
    oneCall(client, framed(Buffer.alloc(0)), { 'grpc-timeout': '-99999999999999999999H' }),
  'a binary header that is no base64': (client) =>
    oneCall(client, framed(Buffer.alloc(0)), { 'skein-forwarded-peer-bin': '***{"kind":' }),
  'a method that does not exist': (client) =>
    oneCall(client, framed(Buffer.alloc(0)), {}, '/skein.v1.Ca/__proto__'),
  'a stream whose first message is none, with megabytes behind it': (client) =>
    oneCall(
      client,
      Buffer.concat([framed(noise(1000)), Buffer.alloc(FIVE_MIB)]),
      {},
      '/skein.v1.Dispatcher/Session',
    ),
};
