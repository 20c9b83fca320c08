// The driver `gelf`: GELF 1.1 with Docker's fields. Over UDP a message is compressed and cut into chunks. Over TCP a zero
// byte ends it.
import { constants, deflateSync, gzipSync } from 'node:zlib';
import { SkeinError } from '../../../../shared/errors.ts';
import { gelfAddress, parseLogCount } from '../../../../shared/logging/log_server.ts';
import type { Random } from '../../../../shared/random.ts';
import type { LogOrigin } from '../log_origin.ts';
import type { LogSink, SinkDependencies } from './api.ts';
import { LogConnection } from './connection.ts';
import { type LogMessage, severityOf } from './message.ts';

/** Fits into one Ethernet frame. */
const DATAGRAM_BYTES = 1420;
const CHUNK_MAGIC = [0x1e, 0x0f] as const;
const CHUNK_ID_BYTES = 8;
/** The head of a chunk: magic, id, its number, and the count of chunks. */
const CHUNK_DATA_BYTES = DATAGRAM_BYTES - CHUNK_MAGIC.length - CHUNK_ID_BYTES - 2;
/** GELF's limit. */
const MAX_CHUNKS = 128;
/** Messages are short. With zlib's defaults, each would cost 256 KiB of tables. */
const SMALL_TABLES = { windowBits: 11, memLevel: 3, chunkSize: 1024 } as const;

export function openSink(dependencies: SinkDependencies, origin: LogOrigin): LogSink {
  const { options } = origin.driver;
  const connection = new LogConnection(dependencies, { address: gelfAddress(options['gelf-address']) });
  const extra = JSON.stringify(extraFields(origin)).slice(1);
  const frames = (message: LogMessage): readonly Buffer[] => {
    const own = JSON.stringify({
      version: '1.1',
      host: origin.hostname,
      short_message: message.data.toString(),
      timestamp: message.timestamp / 1000,
      level: severityOf(message),
    });
    const json = `${own.slice(0, -1)},${extra}`;
    return connection.address.transport === 'udp'
      ? chunks(compress(json, options), dependencies.random)
      : [Buffer.from(`${json}\0`)];
  };
  const delaySeconds = parseLogCount(options['gelf-tcp-reconnect-delay']);
  return {
    target: connection.target,
    retryWaitMs: delaySeconds && delaySeconds * 1000,
    maxRetries: parseLogCount(options['gelf-tcp-max-reconnect']),
    // Servers refuse an empty message.
    send: (messages, signal) =>
      connection.send(messages.filter(({ data }) => data.length > 0).flatMap(frames), signal),
    close: () => connection.close(),
  };
}

function extraFields(origin: LogOrigin): Readonly<Record<string, string>> {
  return {
    _container_id: origin.id,
    _container_name: origin.name,
    _image_id: origin.imageId,
    _image_name: origin.imageName,
    _command: origin.command,
    _tag: origin.tag,
    _created: new Date(origin.createdAt).toISOString(),
    ...Object.fromEntries(
      Object.entries(origin.attributes).map(([key, value]) => [key.replace(/^_?/, '_'), value]),
    ),
  };
}

function compress(json: string, options: Readonly<Record<string, string>>): Buffer {
  const level = Number(options['gelf-compression-level'] || constants.Z_BEST_SPEED);
  switch (options['gelf-compression-type']) {
    case 'none':
      return Buffer.from(json);
    case 'zlib':
      // Servers know zlib by its first byte, which holds the size of the window.
      return deflateSync(json, { ...SMALL_TABLES, level, windowBits: constants.Z_DEFAULT_WINDOWBITS });
    default:
      return gzipSync(json, { ...SMALL_TABLES, level });
  }
}

function chunks(bytes: Buffer, random: Random): readonly Buffer[] {
  if (bytes.length <= DATAGRAM_BYTES) {
    return [bytes];
  }
  const count = Math.ceil(bytes.length / CHUNK_DATA_BYTES);
  if (count > MAX_CHUNKS) {
    throw new SkeinError(
      'invalid',
      'EMSGSIZE',
      'a message is too large for UDP: send fewer labels, or use TCP',
    );
  }
  const id = random.bytes(CHUNK_ID_BYTES);
  return Array.from({ length: count }, (_, at) =>
    Buffer.concat([
      Buffer.from([...CHUNK_MAGIC, ...id, at, count]),
      bytes.subarray(at * CHUNK_DATA_BYTES, (at + 1) * CHUNK_DATA_BYTES),
    ]),
  );
}
