// The driver `syslog`: RFC 3164 and RFC 5424 messages, framed as Docker frames them.
import { readFile, stat } from 'node:fs/promises';
import type { ConnectionOptions } from 'node:tls';
import { parseLogFlag } from '../../../../shared/logging/log_driver.ts';
import { syslogAddress, syslogFacility } from '../../../../shared/logging/log_server.ts';
import { readUnixText } from '../../../../shared/formats/typed_text.ts';
import { formatTime } from '../cri_log.ts';
import type { LogOrigin } from '../log_origin.ts';
import type { LogSink, SinkDependencies } from './api.ts';
import { LogConnection } from './connection.ts';
import { type LogMessage, severityOf } from './message.ts';

/** A bundle of all public authorities takes a quarter of this. */
const MAX_PEM_BYTES = 1024 * 1024;
const SEVERITIES_PER_FACILITY = 8;
const LINE_FEED = Buffer.from('\n');

export function openSink(dependencies: SinkDependencies, origin: LogOrigin): LogSink {
  const { options } = origin.driver;
  const connection = new LogConnection(dependencies, {
    address: syslogAddress(options['syslog-address']),
    tls: () => readTls(options),
  });
  const headOf = syslogHead(origin, process.pid);
  // RFC 5425 puts the length before each message.
  const isCounted = connection.address.transport === 'tls' && options['syslog-format']?.startsWith('rfc5424');
  const frame = (message: LogMessage): Buffer => {
    const head = headOf(message);
    const count = isCounted ? `${Buffer.byteLength(head) + message.data.length + LINE_FEED.length} ` : '';
    return Buffer.concat([Buffer.from(count + head), message.data, LINE_FEED]);
  };
  return {
    target: connection.target,
    send: (messages, signal) =>
      connection.send(messages.filter(({ data }) => data.length > 0).map(frame), signal),
    close: () => connection.close(),
  };
}

/** Makes what stands before the text of a message. */
export function syslogHead(origin: LogOrigin, pid: number): (message: LogMessage) => string {
  const { 'syslog-format': format = '', 'syslog-facility': facility } = origin.driver.options;
  const base = (syslogFacility(facility) ?? 0) * SEVERITIES_PER_FACILITY;
  // A line feed would begin another message. In RFC 5424, a blank would begin another field.
  const tag = origin.tag.replace(/\p{Cc}/gu, '_');
  if (format.startsWith('rfc5424')) {
    const name = tag.replaceAll(' ', '_') || '-';
    const { length } = format === 'rfc5424' ? 'YYYY-MM-DDThh:mm:ss' : 'YYYY-MM-DDThh:mm:ss.uuuuuu';
    return (message) =>
      `<${base + severityOf(message)}>1 ${formatTime(message).slice(0, length)}Z ${origin.hostname} ${name} ${pid} ${name} - `;
  }
  const host = format === 'rfc3164' ? `${origin.hostname} ` : '';
  return (message) =>
    `<${base + severityOf(message)}>${localStamp(message.timestamp)} ${host}${tag}[${pid}]: `;
}

/** `Jan  2 15:04:05`, in the host's time zone. */
function localStamp(epochMs: number): string {
  const [, month, day = '', , time] = new Date(epochMs).toString().split(' ');
  return `${month} ${day.replace(/^0/, ' ')} ${time}`;
}

async function readTls(options: Readonly<Record<string, string>>): Promise<ConnectionOptions> {
  return {
    ca: await readPem(options['syslog-tls-ca-cert']),
    cert: await readPem(options['syslog-tls-cert']),
    key: await readPem(options['syslog-tls-key']),
    rejectUnauthorized: parseLogFlag(options['syslog-tls-skip-verify'] ?? '') !== true,
  };
}

async function readPem(path = ''): Promise<string | undefined> {
  if (path === '') {
    return undefined;
  }
  const found = await stat(path);
  if (!found.isFile() || found.size === 0 || found.size > MAX_PEM_BYTES) {
    throw new Error(`${path} is not a PEM file`);
  }
  return readUnixText(await readFile(path));
}
