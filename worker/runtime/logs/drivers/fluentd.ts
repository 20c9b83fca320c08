// The driver `fluentd`: the Forward mode of Fluentd's protocol, with Docker's fields. One MessagePack array carries many messages.
import { ExtData, encode } from '@msgpack/msgpack';
import { withTimeLimit } from '../../../../shared/async/time_limit.ts';
import { durationMs } from '../../../../shared/formats/duration.ts';
import { parseLogFlag } from '../../../../shared/logging/log_driver.ts';
import { fluentdAddress, parseLogCount } from '../../../../shared/logging/log_server.ts';
import type { LogOrigin } from '../log_origin.ts';
import type { LogSink, SinkDependencies } from './api.ts';
import { LogConnection } from './connection.ts';
import type { LogMessage } from './message.ts';

const CHUNK_ID_BYTES = 16;
/** The extension type of a time with nanoseconds. */
const EVENT_TIME = 0;
/** Without an acknowledgement in this time, the messages are sent again. */
const DEFAULT_ACK_LIMIT_MS = 60_000;

export function openSink({ clock, random }: SinkDependencies, origin: LogOrigin): LogSink {
  const { options } = origin.driver;
  const connection = new LogConnection(
    { clock },
    {
      address: fluentdAddress(options['fluentd-address']),
      maxAgeMs: durationMs(options['fluentd-async-reconnect-interval']),
    },
  );
  const timeOf = parseLogFlag(options['fluentd-sub-second-precision'] ?? '') ? exactTime : seconds;
  const wantsAck = parseLogFlag(options['fluentd-request-ack'] ?? '') === true;
  const writeMs = durationMs(options['fluentd-write-timeout']) || Number.POSITIVE_INFINITY;
  const ackMs = durationMs(options['fluentd-read-timeout']) || DEFAULT_ACK_LIMIT_MS;
  return {
    target: connection.target,
    retryWaitMs: durationMs(options['fluentd-retry-wait']),
    maxRetries: parseLogCount(options['fluentd-max-retries']),
    async send(messages, signal) {
      const chunk = wantsAck ? Buffer.from(random.bytes(CHUNK_ID_BYTES)).toString('base64') : undefined;
      const entries = messages.map((message) => [timeOf(message), record(message, origin)]);
      const frame = encode([origin.tag, entries, { size: entries.length, chunk }], { ignoreUndefined: true });
      await withTimeLimit({ clock, limitMs: writeMs, signal }, (within) => connection.send([frame], within));
      if (chunk !== undefined) {
        // The answer is `{ ack: chunk }`. Finding the random text in it spares decoding what a server sends.
        await withTimeLimit({ clock, limitMs: ackMs, signal }, (within) => connection.hear(chunk, within));
      }
    },
    close: () => connection.close(),
  };
}

function record({ stream, data, part }: LogMessage, origin: LogOrigin): Readonly<Record<string, string>> {
  return {
    container_id: origin.id,
    container_name: `/${origin.name}`,
    source: stream,
    log: data.toString(),
    ...origin.attributes,
    ...(part !== undefined && {
      partial_message: 'true',
      partial_id: part.id,
      partial_ordinal: String(part.ordinal),
      partial_last: String(part.isLast),
    }),
  };
}

function seconds({ timestamp }: LogMessage): number {
  return Math.floor(timestamp / 1000);
}

function exactTime(message: LogMessage): ExtData {
  const bytes = Buffer.alloc(8);
  bytes.writeUInt32BE(seconds(message), 0);
  bytes.writeUInt32BE((message.timestamp % 1000) * 1e6 + message.nanos, 4);
  return new ExtData(EVENT_TIME, bytes);
}
