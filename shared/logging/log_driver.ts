// The log drivers, their options and the allowed values (`--log-driver`, `--log-opt`). The managers check a service's spec
// with it, and the daemon a container's. Pure.
import { durationMs } from '../formats/duration.ts';
import { patternMistake } from '../formats/user_pattern.ts';
import type { LogDriver } from '../model/cluster.ts';
import { fluentdAddress, gelfAddress, parseLogCount, syslogAddress, syslogFacility } from './log_server.ts';
import { isBasicLogTag, logTagMistake } from './log_tag.ts';

/** Unlimited. Releases before 1.0.0 wrote this value as the default. */
const DEFAULT_SIZE = '-1';
/** The driver of a spec that names none, as in Docker. */
export const DEFAULT_LOG_DRIVER = 'json-file';
const MAX_FILES = 100;
const SIZE = /^(\d{1,12}(?:\.\d{1,6})?)\s*([bkmgt]?)(?:i?b)?$/i;
const UNITS: Readonly<Record<string, number>> = {
  '': 1,
  b: 1,
  k: 1024,
  m: 1024 ** 2,
  g: 1024 ** 3,
  t: 1024 ** 4,
};
/** Go's words for yes and no. */
const BOOLEANS: Readonly<Record<string, boolean>> = {
  '1': true,
  t: true,
  T: true,
  true: true,
  TRUE: true,
  True: true,
  '0': false,
  f: false,
  F: false,
  false: false,
  FALSE: false,
  False: false,
};
/** These send the lines to a server. The node keeps them too, for `logs` and until the server has them. */
const SERVER_DRIVERS = ['fluentd', 'gelf', 'journald', 'syslog'] as const;
/** As `docker info` lists them. */
export const LOG_DRIVERS: readonly string[] = [...SERVER_DRIVERS, DEFAULT_LOG_DRIVER, 'local'].sort();

/** Says what the value must be; undefined when it is valid. */
type Check = (value: string) => string | undefined;
type Checks = Readonly<Record<string, Check>>;

function readBy(parse: (value: string) => unknown, form: string): Check {
  return (value) => (parse(value) === undefined ? `write ${form}` : undefined);
}

function oneOf(...words: readonly string[]): Check {
  return (value) => (value === '' || words.includes(value) ? undefined : `write one of ${words.join(', ')}`);
}

const size = readBy(parseLogSize, 'a size such as 10m');
const fileCount = readBy(parseLogFiles, `a number from 1 to ${MAX_FILES}`);
const flag = readBy(parseLogFlag, 'true or false');
const count = readBy(parseLogCount, 'a whole number');
const duration = readBy(durationMs, 'a duration such as 1s');
const path: Check = (value) =>
  /^(\/|$)/.test(value) ? undefined : 'write the absolute path of a file on the node';

const MODE_OPTIONS: Checks = { mode: oneOf('blocking', 'non-blocking'), 'max-buffer-size': size };
const FILE_OPTIONS: Checks = {
  'max-size': (value) => (value === DEFAULT_SIZE ? undefined : size(value)),
  'max-file': fileCount,
  compress: flag,
  ...MODE_OPTIONS,
};
const DETAIL_OPTIONS: Checks = {
  labels: () => undefined,
  env: () => undefined,
  'labels-regex': patternMistake,
  'env-regex': patternMistake,
  tag: logTagMistake,
};
const SERVER_OPTIONS: Checks = {
  ...DETAIL_OPTIONS,
  ...MODE_OPTIONS,
  'cache-max-size': size,
  'cache-max-file': fileCount,
  'cache-compress': flag,
  'cache-disabled': (value) =>
    parseLogFlag(value) === true
      ? 'lines are sent from the cache: limit it with cache-max-size instead'
      : flag(value),
};
/** As in Docker: `local` has no details, and `none` ignores what it is given. */
const DRIVERS: Readonly<Record<string, Checks | undefined>> = {
  [DEFAULT_LOG_DRIVER]: { ...FILE_OPTIONS, ...DETAIL_OPTIONS },
  'k8s-file': { ...FILE_OPTIONS, ...DETAIL_OPTIONS },
  local: FILE_OPTIONS,
  none: undefined,
  journald: SERVER_OPTIONS,
  syslog: {
    'syslog-address': readBy(
      syslogAddress,
      'udp://HOST:PORT, tcp://HOST:PORT, tcp+tls://HOST:PORT or unix:///PATH',
    ),
    'syslog-facility': readBy(
      syslogFacility,
      'a facility such as daemon or local0, or a number from 0 to 23',
    ),
    'syslog-format': oneOf('rfc3164', 'rfc5424', 'rfc5424micro'),
    'syslog-tls-ca-cert': path,
    'syslog-tls-cert': path,
    'syslog-tls-key': path,
    'syslog-tls-skip-verify': flag,
    ...SERVER_OPTIONS,
  },
  gelf: {
    'gelf-address': readBy(gelfAddress, 'udp://HOST:PORT or tcp://HOST:PORT'),
    'gelf-compression-type': oneOf('gzip', 'zlib', 'none'),
    'gelf-compression-level': (value) =>
      /^(-1|\d)$/.test(value) ? undefined : 'write a number from -1 to 9',
    'gelf-tcp-max-reconnect': count,
    'gelf-tcp-reconnect-delay': count,
    ...SERVER_OPTIONS,
  },
  fluentd: {
    'fluentd-address': readBy(fluentdAddress, 'HOST:PORT, tls://HOST:PORT or unix:///PATH'),
    'fluentd-async': flag,
    'fluentd-async-connect': flag,
    'fluentd-async-reconnect-interval': duration,
    'fluentd-buffer-limit': size,
    'fluentd-max-retries': count,
    'fluentd-retry-wait': duration,
    'fluentd-request-ack': flag,
    'fluentd-sub-second-precision': flag,
    'fluentd-read-timeout': duration,
    'fluentd-write-timeout': duration,
    ...SERVER_OPTIONS,
  },
};

export function isServerDriver(name: string): name is (typeof SERVER_DRIVERS)[number] {
  return SERVER_DRIVERS.some((driver) => driver === name);
}

/** The first mistake in a driver's name or options, in words for the user; undefined when all is well. */
export function logDriverMistake(driver: LogDriver): string | undefined {
  return logOptionMistake(driver) ?? logOptionsConflict(driver);
}

/** For a stored spec. 1.0.0 accepted patterns that only JavaScript knows, and their containers must still start and log. */
export function storedLogDriverMistake({ name, options }: LogDriver): string | undefined {
  const { 'labels-regex': _labels, 'env-regex': _env, ...others } = options;
  return logDriverMistake({ name, options: others });
}

/** Checks the name, and each option by itself. */
export function logOptionMistake(driver: LogDriver): string | undefined {
  const name = driver.name || DEFAULT_LOG_DRIVER;
  if (!Object.hasOwn(DRIVERS, name)) {
    return `log driver "${name}" is not available: use ${LOG_DRIVERS.join(', ')} or none`;
  }
  const known = DRIVERS[name];
  for (const [option, value] of known === undefined ? [] : Object.entries(driver.options)) {
    if (!Object.hasOwn(known ?? {}, option)) {
      return `unknown log opt '${option}' for ${name} log driver: known are ${Object.keys(known ?? {}).join(', ')}`;
    }
    const mistake = known?.[option]?.(value);
    if (mistake !== undefined) {
      return `invalid log opt ${option}=${value}: ${mistake}`;
    }
  }
  return undefined;
}

/** Finds an option that needs another one. */
export function logOptionsConflict({ name, options }: LogDriver): string | undefined {
  const needs = (prefix: string, other: string, begin = '', form = begin): string | undefined => {
    const option = Object.keys(options).find((key) => key.startsWith(prefix));
    return option === undefined || options[other]?.startsWith(begin)
      ? undefined
      : `log opt ${option} needs ${other}=${form}`;
  };
  if (name === 'none') {
    return undefined;
  }
  if (name === 'gelf' && options['gelf-address'] === undefined) {
    return 'gelf-address is a required parameter: add --log-opt gelf-address=udp://HOST:PORT';
  }
  return (
    needs('max-buffer-size', 'mode', 'non-blocking') ??
    needs('gelf-compression-', 'gelf-address', 'udp:', 'udp://HOST:PORT') ??
    needs('gelf-tcp-', 'gelf-address', 'tcp:', 'tcp://HOST:PORT') ??
    needs('syslog-tls-', 'syslog-address', 'tcp+tls:', 'tcp+tls://HOST:PORT') ??
    needs('syslog-tls-cert', 'syslog-tls-key', '', 'FILE') ??
    needs('syslog-tls-key', 'syslog-tls-cert', '', 'FILE')
  );
}

/** What only nodes with the feature `log-drivers` serve, in the user's words. */
export function newerLogParts(driver: LogDriver | undefined): readonly string[] {
  const { name = '', options: { mode, tag = '' } = {} } = driver ?? {};
  return name === 'none'
    ? []
    : [
        ...(isServerDriver(name) ? [`log driver ${name}`] : []),
        ...(mode === 'non-blocking' ? [`log opt mode=${mode}`] : []),
        ...(isBasicLogTag(tag) ? [] : [`log opt tag=${tag}`]),
      ];
}

/** The driver that a container gets on a node. As in Docker, the node's options apply whenever its driver is used. */
export function withNodeDefault(asked: LogDriver | undefined, ofNode: LogDriver | undefined): LogDriver {
  const name = asked?.name || ofNode?.name || DEFAULT_LOG_DRIVER;
  return { name, options: { ...(name === ofNode?.name && ofNode.options), ...asked?.options } };
}

/** Returns bytes; undefined when the text is not a size. */
export function parseLogSize(text: string): number | undefined {
  const [, digits, unit = ''] = SIZE.exec(text) ?? [];
  const bytes = Math.floor(Number(digits) * (UNITS[unit.toLowerCase()] ?? 1));
  return Number.isSafeInteger(bytes) && bytes > 0 ? bytes : undefined;
}

export function parseLogFiles(text: string): number | undefined {
  const files = /^\d{1,3}$/.test(text) ? Number(text) : 0;
  return files >= 1 && files <= MAX_FILES ? files : undefined;
}

export function parseLogFlag(text: string): boolean | undefined {
  return Object.hasOwn(BOOLEANS, text) ? BOOLEANS[text] : undefined;
}
