import { once } from 'node:events';
import { get } from 'node:http';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { buffer, text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { behindStream } from './behind_stream.ts';

async function connected(): Promise<{ near: Socket; far: Socket }> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const near = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [[far]] = await Promise.all([once(server, 'connection'), once(near, 'connect')]);
  server.close();
  onTestFinished(() => {
    near.destroy();
    far.destroy();
  });
  return { near, far };
}

it('carries a request although the kernel holds unread bytes', async () => {
  const { near, far } = await connected();
  far.write('HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\nok');
  const [answer] = await once(get({ createConnection: () => behindStream(near) }), 'response');
  expect(await text(answer)).toBe('ok');
});

it('gives a late reader all bytes of a socket that has closed', async () => {
  const { near, far } = await connected();
  const stream = behindStream(near);
  far.end('the last');
  await once(near, 'close');
  expect(await text(stream)).toBe('the last');
});

it('stops the socket while nobody reads', async () => {
  const { near, far } = await connected();
  const stream = behindStream(near);
  const bytes = Buffer.alloc(4_000_000, 1);
  far.end(bytes);
  await once(near, 'pause');
  expect(stream.readableLength).toBeLessThan(bytes.length / 10);
  expect((await buffer(stream)).equals(bytes)).toBe(true);
});

it("passes the socket's error on, and destroys the socket with the stream", async () => {
  const [broken, left] = [await connected(), await connected()];
  const read = text(behindStream(broken.near));
  broken.near.destroy(new Error('nothing came'));
  await expect(read).rejects.toThrow('nothing came');
  behindStream(left.near).destroy();
  expect(left.near.destroyed).toBe(true);
});
