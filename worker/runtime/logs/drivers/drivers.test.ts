// What each driver puts on the wire, read from real sockets.
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { unzipSync } from 'node:zlib';
import { decode, ExtData, encode } from '@msgpack/msgpack';
import * as fc from 'fast-check';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../../shared/clock.ts';
import { seededRandom } from '../../../../shared/random.ts';
import { authority, certificateOf } from '../../../image/registry/test/certificates.ts';
import { raw } from '../../../../shared/system_calls/libc.ts';
import { unixAddress } from '../../../kernel/sockets/unix_socket.ts';
import { originOf, receiver } from '../test/receiver.ts';
import type { LogSink } from './api.ts';
import * as fluentd from './fluentd.ts';
import * as gelf from './gelf.ts';
import * as journald from './journald.ts';
import { type LogMessage, MAX_MESSAGE_BYTES, MessageCutter } from './message.ts';
import * as syslog from './syslog.ts';

const tools = { clock: systemClock, random: seededRandom(1) };
const SOON = { interval: 5 };
const directory = mkdtempSync(join(tmpdir(), 'skt-drivers-'));
afterAll(() => rmSync(directory, { recursive: true }));

function message(text: string): LogMessage {
  return {
    timestamp: Date.UTC(2030, 0, 5, 12, 0, 0, 123),
    nanos: 456_789,
    stream: 'stderr',
    data: Buffer.from(text),
  };
}

function send(sink: LogSink, ...texts: readonly string[]): Promise<void> {
  onTestFinished(() => sink.close());
  return sink.send(texts.map(message), new AbortController().signal);
}

it('a long line becomes numbered parts of whole characters', async () => {
  const property = fc.property(fc.string({ unit: 'binary' }), fc.nat(3_000), (unit, times) => {
    const parts = new MessageCutter(tools.random).cut(message(unit.repeat(times)));
    expect(parts.map(({ data }) => data.toString()).join('')).toBe(unit.repeat(times));
    parts.forEach(({ data, part }, at) => {
      expect(data.length).toBeLessThanOrEqual(MAX_MESSAGE_BYTES);
      expect([part?.ordinal ?? 1, part?.isLast ?? true]).toEqual([at + 1, at === parts.length - 1]);
    });
  });
  await fc.assert(property, { seed: 1, numRuns: 40 });
});

it.each([
  [{}, /^<27>Jan {2}\d \d\d:\d\d:00 a b_c\[7\]: $/],
  [{ 'syslog-format': 'rfc3164', 'syslog-facility': 'local0' }, /^<131>Jan .{11} h1 a b_c\[7\]: $/],
  [{ 'syslog-format': 'rfc5424' }, /^<27>1 2030-01-05T12:00:00Z h1 a_b_c 7 a_b_c - $/],
  [{ 'syslog-format': 'rfc5424micro' }, /^<27>1 2030-01-05T12:00:00\.123456Z h1 /],
])('syslog with %j begins a message as Docker does', (options, head) => {
  expect(syslog.syslogHead({ ...originOf('syslog', options), tag: 'a b\nc' }, 7)(message(''))).toMatch(head);
});

it('syslog over TLS checks the server, shows its own certificate and counts bytes', async () => {
  const root = await authority();
  const pair = await certificateOf(root, 'localhost');
  const server = await receiver({ tls: { ...pair, ca: root.certPem, requestCert: true } });
  const file = (name: string, text: string): Record<string, string> => {
    writeFileSync(join(directory, name), text);
    return { [`syslog-tls-${name}`]: join(directory, name) };
  };
  const options = {
    'syslog-address': `tcp+tls://localhost:${server.port}`,
    'syslog-format': 'rfc5424',
    ...file('cert', pair.cert),
    ...file('key', pair.key),
    'syslog-tls-skip-verify': 'false',
  };
  await expect(send(syslog.openSink(tools, originOf('syslog', options)), 'no')).rejects.toThrow(
    'certificate',
  );
  await send(
    syslog.openSink(tools, originOf('syslog', { ...options, ...file('ca-cert', root.certPem) })),
    '',
    'é',
  );
  const text = `<27>1 2030-01-05T12:00:00Z h1 shop ${process.pid} shop - é\n`;
  await expect.poll(server.text, SOON).toBe(`${text.length + 1} ${text}`);
});

it('journald gets one datagram for each line, and a label cannot add a field', async () => {
  const [AF_UNIX, SOCK_DGRAM, MSG_DONTWAIT] = [1, 2, 0x40];
  const path = join(directory, 'journal');
  const fd = raw.socket(AF_UNIX, SOCK_DGRAM, 0);
  onTestFinished(() => void raw.close(fd));
  raw.bind(fd, unixAddress(path), unixAddress(path).length);
  await send(journald.openSink(tools, originOf('journald', {}), path), 'one', 'two');
  const buffer = Buffer.alloc(4096);
  expect(buffer.toString('utf8', 0, raw.recv(fd, buffer, buffer.length, MSG_DONTWAIT)).split('\n')).toEqual([
    'PRIORITY=3',
    'SYSLOG_TIMESTAMP=2030-01-05T12:00:00.123456789Z',
    'MESSAGE=one',
    'CONTAINER_ID=cccccccccccc',
    `CONTAINER_ID_FULL=${'c'.repeat(64)}`,
    'CONTAINER_NAME=web.1',
    'CONTAINER_TAG=shop',
    'IMAGE_NAME=web:1',
    'SYSLOG_IDENTIFIER=shop',
    'COM_TIER',
    '\x05\0\0\0\0\0\0\0a',
    'B=c',
    '',
  ]);
});

it.each(['gzip', 'zlib'])('gelf over UDP cuts a long %s message into chunks', async (type) => {
  const chunks: Buffer[] = [];
  const server = createSocket('udp4', (chunk) => chunks.push(chunk));
  onTestFinished(() => void server.close());
  await once(server.bind(0, '127.0.0.1'), 'listening');
  const options = {
    'gelf-address': `udp://127.0.0.1:${server.address().port}`,
    'gelf-compression-type': type,
  };
  const text = Buffer.from(tools.random.bytes(1_800)).toString('base64');
  await send(gelf.openSink(tools, originOf('gelf', options)), text);
  await expect
    .poll(() => chunks.map((chunk) => chunk.toString('hex', 0, 12)).join(), SOON)
    .toMatch(/^1e0f(.{16})0002,1e0f(?:\1)0102$/);
  expect(
    JSON.parse(unzipSync(Buffer.concat(chunks.map((chunk) => chunk.subarray(12)))).toString()),
  ).toMatchObject({
    version: '1.1',
    host: 'h1',
    short_message: text,
    timestamp: 1_893_844_800.123,
    level: 3,
    _container_name: 'web.1',
    _tag: 'shop',
    '_com.tier': 'a\nB=c',
  });
});

it('gelf over TCP ends each message with its only zero byte', async () => {
  const server = await receiver();
  await send(
    gelf.openSink(tools, originOf('gelf', { 'gelf-address': `tcp://127.0.0.1:${server.port}` })),
    'a\0"',
    '',
    'b',
  );
  const texts = () =>
    server
      .text()
      .split('\0')
      .map((json) => json && JSON.parse(json).short_message);
  await expect.poll(texts, SOON).toEqual(['a\0"', 'b', '']);
});

it('fluentd counts lines as sent only when the server acknowledges them', async () => {
  const server = await receiver();
  const options = {
    'fluentd-address': `127.0.0.1:${server.port}`,
    'fluentd-request-ack': 'true',
    'fluentd-sub-second-precision': 'true',
  };
  const sink = fluentd.openSink(tools, originOf('fluentd', options));
  const sent = send(sink, 'one');
  const record = { container_name: '/web.1', source: 'stderr', log: 'one', 'com.tier': 'a\nB=c' };
  const time = new ExtData(0, Buffer.from((1_893_844_800n * 2n ** 32n + 123_456_789n).toString(16), 'hex'));
  await expect
    .poll(() => decode(server.bytes()), SOON)
    .toMatchObject(['shop', [[time, record]], { size: 1 }]);
  const [, , { chunk }] = decode(server.bytes()) as [string, unknown, { chunk: string }];
  server.sockets[0]?.write(encode({ ack: chunk }));
  await sent;
  server.sockets[0]?.once('data', () => server.sockets[0]?.end());
  await expect(send(sink, 'two')).rejects.toThrow('without an acknowledgement');
});
