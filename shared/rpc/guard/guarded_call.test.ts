// Callers that speak HTTP/2 well and gRPC badly: what a call may hold, and that nothing of it stays when it is over.
import { gzipSync } from 'node:zlib';
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import {
  answerOf,
  framed,
  GRPC_OK,
  GRPC_UNIMPLEMENTED,
  RawClient,
  written,
} from '../../../test/hostile/support/raw_client.ts';
import type { Identity } from '../../identity/identity.ts';
import { testCluster } from '../../identity/test/test_cluster.ts';
import {
  MAX_CALLS_PER_WORKER,
  MAX_HEADER_BYTES,
  MAX_MESSAGE_BYTES,
  MAX_STRANGER_MESSAGE_BYTES,
  MAX_UNREAD_BYTES_PER_WORKER,
} from '../limits.ts';
import { callContext, echoService } from '../test/echo.ts';
import { Harness } from '../test/harness.ts';

const SAY = '/test.Echo/Say';
const harness = new Harness();
const clients: RawClient[] = [];
let manager: Identity;
let worker: Identity;

beforeAll(async () => {
  const cluster = await testCluster();
  manager = await cluster.identity('manager');
  worker = await cluster.identity('worker');
});
afterEach(async () => {
  for (const client of clients.splice(0)) {
    client.close();
  }
  await harness.close();
});

/** Without an identity, it is a stranger. */
function connectAs(address: string, identity?: Identity): RawClient {
  const presented = identity && { cert: identity.certificateChainPem, key: identity.keyPem };
  const client = new RawClient(Number(address.split(':')[1]), presented);
  clients.push(client);
  return client;
}

/** JSON of so many bytes. */
const textOf = (bytes: number) => Buffer.from(JSON.stringify('x'.repeat(bytes - 2)));

it.each([
  ['unanswered requests', SAY, undefined],
  ['unfinished messages of streams', '/test.Echo/Chat', -1],
])('%s count against a worker on all its connections, until their calls end', async (_what, path, end) => {
  const { address } = await harness.server(manager);
  const largest = textOf(MAX_MESSAGE_BYTES);
  const holder = connectAs(address, worker);
  for (let held = MAX_MESSAGE_BYTES; held < MAX_UNREAD_BYTES_PER_WORKER; held += MAX_MESSAGE_BYTES) {
    await written(holder.open(path), framed(largest).subarray(0, end));
  }
  const oneMore = async () => (await connectAs(address, worker).call(SAY, largest)).code;
  expect(await oneMore()).toBe('reading-too-much');
  holder.close();
  await expect.poll(oneMore, { timeout: 10_000 }).toBe('');
});

it('messages that the service has taken no longer count', async () => {
  const { address } = await harness.server(manager);
  const text = 'x'.repeat(2 ** 20);
  async function* texts() {
    for (let sent = 0; sent <= MAX_UNREAD_BYTES_PER_WORKER; sent += text.length) {
      yield text;
    }
  }
  let bytes = 0;
  for await (const answer of harness.member(address, worker).chat(texts(), callContext())) {
    bytes += answer.length;
  }
  expect(bytes).toBeGreaterThan(MAX_UNREAD_BYTES_PER_WORKER);
});

describe('a stranger', () => {
  const stranger = async () => connectAs((await harness.server(manager)).address);

  it('may send only a small message', async () => {
    const client = await stranger();
    expect(await client.call(SAY, textOf(MAX_STRANGER_MESSAGE_BYTES))).toMatchObject({ status: GRPC_OK });
    expect((await client.call(SAY, textOf(MAX_STRANGER_MESSAGE_BYTES + 1))).message).toMatch(
      'larger than max',
    );
  });

  it('may not send it in thousands of pieces', async () => {
    const stream = (await stranger()).open(SAY);
    const answer = answerOf(stream);
    for (const byte of framed(textOf(2_000))) {
      await written(stream, Buffer.of(byte));
    }
    expect(await answer).toMatchObject({ code: 'reading-too-much' });
  });

  it('may not send thousands of empty messages', async () => {
    const stream = (await stranger()).open(SAY).end(Buffer.alloc(15_000));
    expect(await answerOf(stream)).toMatchObject({ code: 'too-many-messages' });
  });

  it('may not compress', async () => {
    const stream = (await stranger()).open(SAY, { 'grpc-encoding': 'gzip' });
    stream.end(framed(gzipSync('{}'), { flag: 1 }));
    expect(await answerOf(stream)).toMatchObject({ code: 'compression-refused' });
  });
});

it('headers that are too long end only their own call', async () => {
  const { address } = await harness.server(manager);
  const client = connectAs(address, worker);
  const message = Buffer.from('{}');
  expect(await client.call(SAY, message)).toMatchObject({ status: GRPC_OK });
  const headers = { 'x-long': 'x'.repeat(MAX_HEADER_BYTES) };
  expect(await client.call(SAY, message, { headers })).toMatchObject({ code: 'message-too-large' });
  expect(await client.call(SAY, message)).toMatchObject({ status: GRPC_OK });
});

describe('a call whose caller never ends it', () => {
  const finished = { status: GRPC_OK, code: '' };
  const calls: Readonly<Record<string, [path: string, answer: object]>> = {
    'to a method that is not served': ['/test.Echo/None', { status: GRPC_UNIMPLEMENTED }],
    'to a method that is not for it': ['/test.Echo/ForManagers', { code: 'caller-not-allowed' }],
    'that needs no more of its messages': ['/test.Echo/Sum', finished],
    'that needs no more, and streams': ['/test.Echo/Chat', finished],
  };

  it.each(Object.entries(calls))(
    '%s is closed with its answer, and holds no place',
    async (_what, [path, answer]) => {
      const service = echoService({ sum: async () => 0, async *chat() {} });
      const { address } = await harness.server(manager, service);
      const client = connectAs(address, worker);
      // What one stream may send before it is read.
      const unread = Buffer.alloc(60_000);
      for (let count = 0; count <= MAX_CALLS_PER_WORKER; count += 1) {
        expect(await client.call(path, unread, { isOpen: true })).toMatchObject(answer);
      }
    },
  );
});
