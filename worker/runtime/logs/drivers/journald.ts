// The driver `journald`: one datagram in the journal's native protocol for each message, with Docker's fields.
import { formatTime } from '../cri_log.ts';
import { shortId } from '../../desired_container.ts';
import type { LogOrigin } from '../log_origin.ts';
import type { LogSink, SinkDependencies } from './api.ts';
import { LogConnection } from './connection.ts';
import { type LogMessage, severityOf } from './message.ts';

const JOURNAL_SOCKET = '/run/systemd/journal/socket';
const LENGTH_BYTES = 8;
/** journald ignores a field with a longer name. */
const MAX_NAME_LENGTH = 64;
const LINE_FEED = Buffer.from('\n');

export function openSink(dependencies: SinkDependencies, origin: LogOrigin, path = JOURNAL_SOCKET): LogSink {
  const connection = new LogConnection(dependencies, { address: { transport: 'unixgram', path } });
  const common = commonFields(origin);
  return {
    target: connection.target,
    send: (messages, signal) =>
      connection.send(
        messages.map((message) => entry(message, common)),
        signal,
      ),
    close: () => connection.close(),
  };
}

function commonFields({ id, name, tag, imageName, attributes }: LogOrigin): Buffer {
  const fields = {
    CONTAINER_ID: shortId(id),
    CONTAINER_ID_FULL: id,
    CONTAINER_NAME: name,
    CONTAINER_TAG: tag,
    IMAGE_NAME: imageName,
    SYSLOG_IDENTIFIER: tag,
    ...Object.fromEntries(Object.entries(attributes).map(([key, value]) => [fieldName(key), value])),
  };
  return Buffer.concat(
    Object.entries(fields).flatMap(([key, value]) => (key === '' ? [] : [field(key, value)])),
  );
}

/** Names that begin with an underscore belong to journald. */
function fieldName(key: string): string {
  return key.replace(/\W/g, '_').replace(/^_+/, '').toUpperCase().slice(0, MAX_NAME_LENGTH);
}

/** A value with a line feed is sent with its length, so that it cannot begin another field. */
function field(name: string, value: string): Buffer {
  if (!value.includes('\n')) {
    return Buffer.from(`${name}=${value}\n`);
  }
  const length = Buffer.alloc(LENGTH_BYTES);
  length.writeUInt32LE(Buffer.byteLength(value));
  return Buffer.concat([Buffer.from(`${name}\n`), length, Buffer.from(`${value}\n`)]);
}

function entry(message: LogMessage, common: Buffer): Buffer {
  const { part, data } = message;
  const fields = [`PRIORITY=${severityOf(message)}`, `SYSLOG_TIMESTAMP=${formatTime(message)}`];
  if (part !== undefined) {
    fields.push(
      `CONTAINER_PARTIAL_ID=${part.id}`,
      `CONTAINER_PARTIAL_ORDINAL=${part.ordinal}`,
      `CONTAINER_PARTIAL_LAST=${part.isLast}`,
      ...(part.isLast ? [] : ['CONTAINER_PARTIAL_MESSAGE=true']),
    );
  }
  return Buffer.concat([Buffer.from(`${fields.join('\n')}\nMESSAGE=`), data, LINE_FEED, common]);
}
