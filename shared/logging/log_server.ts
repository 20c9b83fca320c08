// Reads the log options that say where a log server is and how to speak to it. They have Docker's forms and defaults. Pure.

export interface HostAddress {
  readonly transport: 'udp' | 'tcp' | 'tls';
  readonly host: string;
  readonly port: number;
}

export interface PathAddress {
  readonly transport: 'unix' | 'unixgram';
  readonly path: string;
}

export type LogAddress = HostAddress | PathAddress;

const SYSLOG_SOCKET = 'unixgram:///dev/log';
const SYSLOG_PORT = 514;
const FLUENTD_PORT = 24_224;
const MAX_PORT = 65_535;
/** The kernel's limit for the path of a socket. */
const MAX_PATH_BYTES = 107;
const HOST_AND_PORT = /^(?:\[([\da-f:.]{2,45})\]|([\w.-]{0,253}))(?::(\d{1,5}))?\/?$/i;
/** By their numbers. 12 to 15 have no names. */
const FACILITIES: readonly (string | undefined)[] = [
  ...'kern user mail daemon auth syslog lpr news uucp cron authpriv ftp'.split(' '),
  undefined,
  undefined,
  undefined,
  undefined,
  ...Array.from({ length: 8 }, (_, at) => `local${at}`),
];

export function syslogAddress(text = ''): LogAddress | undefined {
  return parseAddress(text || SYSLOG_SOCKET, ['udp', 'tcp', 'tcp+tls', 'unix', 'unixgram'], SYSLOG_PORT);
}

/** GELF has no default port. */
export function gelfAddress(text = ''): LogAddress | undefined {
  return parseAddress(text, ['udp', 'tcp'], 0);
}

export function fluentdAddress(text = ''): LogAddress | undefined {
  return parseAddress(text.includes('://') ? text : `tcp://${text}`, ['tcp', 'tls', 'unix'], FLUENTD_PORT);
}

function parseAddress(text: string, schemes: readonly string[], defaultPort: number): LogAddress | undefined {
  const [, scheme = '', rest = ''] = /^([a-z+]+):\/\/(\P{Cc}*)$/u.exec(text) ?? [];
  if (!schemes.includes(scheme)) {
    return undefined;
  }
  if (scheme === 'unix' || scheme === 'unixgram') {
    return /^\/./.test(rest) && Buffer.byteLength(rest) <= MAX_PATH_BYTES
      ? { transport: scheme, path: rest }
      : undefined;
  }
  const [whole, ipv6, name, digits] = HOST_AND_PORT.exec(rest) ?? [];
  const port = Number(digits ?? defaultPort);
  const transport = scheme === 'udp' || scheme === 'tcp' ? scheme : 'tls';
  return whole === undefined || port < 1 || port > MAX_PORT
    ? undefined
    : { transport, host: ipv6 || name || '127.0.0.1', port };
}

/** For messages. */
export function showLogAddress(address: LogAddress): string {
  if ('path' in address) {
    return address.path;
  }
  const { transport, host, port } = address;
  return `${transport}://${host.includes(':') ? `[${host}]` : host}:${port}`;
}

/** Takes a name or a number. */
export function syslogFacility(text = ''): number | undefined {
  const number = parseLogCount(text) ?? FACILITIES.indexOf(text || 'daemon');
  return number >= 0 && number < FACILITIES.length ? number : undefined;
}

export function parseLogCount(text = ''): number | undefined {
  return /^\d{1,10}$/.test(text) ? Number(text) : undefined;
}
