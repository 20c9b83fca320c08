// Reads skeind's flags into one options object. The flags have dockerd's names.
import { parseArgs } from 'node:util';
import { SkeinError } from '../../shared/errors.ts';
import { LOG_LEVELS, type LogLevel } from '../../shared/log.ts';
import { DEFAULT_LOG_DRIVER, logDriverMistake } from '../../shared/logging/log_driver.ts';
import type { LogDriver } from '../../shared/model/cluster.ts';
import type { GenericResource } from '../../shared/model/placement/resources.ts';
import type { HostPort } from '../host/addresses.ts';
import { DEFAULT_FLAGS, DEFAULT_USAGE, type DefaultFlags, readDefaultFlags } from './default_flags.ts';
import { type RegistryFlags, readRegistryFlags } from './registry_flags.ts';
import { IMAGE_FLAGS, IMAGE_USAGE, type ImageFlags, readImageFlags } from './image_flags.ts';

export interface DaemonOptions extends DefaultFlags, ImageFlags, RegistryFlags {
  /** Names of the flags that the command line or the settings file gave. */
  readonly given: readonly string[];
  readonly root: string;
  readonly execRoot: string;
  /** `unix:///path` and `tcp://host:port`. */
  readonly hosts: readonly string[];
  /**
   * Empty for the default: the group `docker` if it exists and this daemon serves Docker's paths, otherwise only
   * root.
   */
  readonly group: string;
  /** Whether this daemon takes /var/run/docker.sock and /var/lib/docker, and what containers see there. */
  readonly dockerPaths: DockerPaths;
  readonly logLevel: LogLevel;
  /** For containers that name none. */
  readonly logDriver: LogDriver;
  readonly pidfile: string;
  readonly cgroupParent: string;
  readonly labels: Readonly<Record<string, string>>;
  /** What this node has besides processors and memory. */
  readonly genericResources: readonly GenericResource[];
  readonly runtime: 'auto' | 'runc' | 'crun';
  /** Whose subordinate ids containers run as. Empty: as the host's own users. */
  readonly usernsRemap: string;
  readonly balancer: 'auto' | 'nft' | 'ipvs';
  /** Default of `swarm init --data-path-port`. */
  readonly dataPathPort: number;
  /** Where Prometheus reads `/metrics`. An empty host means all addresses. */
  readonly metricsAddress: HostPort | undefined;
  readonly tls: { readonly caCert: string; readonly cert: string; readonly key: string } | undefined;
}

/**
 * `machine`: this daemon takes Docker's paths if no other daemon has them, and containers that mount them get this
 * daemon's. `containers`: only the latter, for one of several daemons on a machine. `none`: neither.
 */
export type DockerPaths = 'machine' | 'containers' | 'none';

const DEFAULT_ROOT = '/var/lib/skein';
const DEFAULT_EXEC_ROOT = '/run/skein';
const DEFAULT_DATA_PATH_PORT = 4789;

export const USAGE = `Usage: skeind [OPTIONS]

The daemon of skein: a worker and the API on every node, and a manager where the node is one.

Options:
      --config-file FILE       Settings with dockerd's keys; flags win (default /etc/skein/daemon.json)
      --add-ssh-account        Make the account skein, to which the keys of grants log in, and end
      --validate               Check the settings and the flags, print them, and end
      --root DIR               State (default ${DEFAULT_ROOT})
      --data-root DIR          The same as --root
      --exec-root DIR          Run-time files (default ${DEFAULT_EXEC_ROOT})
  -H, --host ADDR              Listen on unix:///PATH or, with TLS, tcp://HOST:PORT; may be repeated
                               (default unix://<exec-root>/skein.sock)
  -G, --group NAME             Group that may use the socket (default docker, where there is such a group)
      --docker-paths MODE      Whether skeind listens on /var/run/docker.sock too and makes /var/lib/docker, so that
                               tools for Docker find it: on, off, or auto (default: on, unless --exec-root is given)
      --pidfile FILE           Where to write the process id (default <exec-root>/skeind.pid)
  -l, --log-level LEVEL        ${LOG_LEVELS.join(', ')} (default info)
      --log-driver NAME        Log driver of containers that name none (default json-file)
      --log-opt KEY=VALUE      Option of that log driver; may be repeated
      --label KEY=VALUE        Label of this engine, for constraints; may be repeated
      --node-generic-resource KIND=VALUE
                               A number or a name of what this node has, for services with --generic-resource; may be repeated
      --cgroup-parent NAME     Parent cgroup of all containers (default skein)
      --runtime NAME           auto, crun or runc (default auto)
      --userns-remap USER      Run containers as the ids that /etc/subuid and /etc/subgid give to USER[:GROUP], to
                               dockremap (say default), or as the ids FIRST+COUNT
      --balancer NAME          auto, ipvs or nft (default auto)
      --data-path-port PORT    VXLAN port of a swarm made here (default ${DEFAULT_DATA_PATH_PORT})
      --metrics-addr HOST:PORT Serve /metrics for Prometheus there, without TLS or login (default: only on the socket)
      --registry-mirror URL    Ask this host for Docker Hub's images first; may be repeated
      --default-registry HOST  Registry that takes the place of Docker Hub
      --insecure-registry ADDR HOST[:PORT] or a range such as 10.0.0.0/8: any certificate will do there, or
                               none; may be repeated
      --http-proxy URL         Takes the place of HTTP_PROXY
      --https-proxy URL        Takes the place of HTTPS_PROXY
      --no-proxy HOSTS         Takes the place of NO_PROXY
${DEFAULT_USAGE}
${IMAGE_USAGE}
      --tlscacert, --tlscert, --tlskey FILE
                               Certificates of tcp:// hosts; clients must present one of this CA
      --tlsverify              Accepted as by dockerd: skeind always verifies clients
  -v, --version                Print the version
      --help                   Print this

Environment:
  HTTP_PROXY, HTTPS_PROXY, NO_PROXY
                               How registries are reached, as for dockerd
  SKEIN_ETC                    Folder with skein/daemon.json, docker/daemon.json and passwd (default /etc).
                               If it is set, volume plugins are found only in its docker/plugins

Examples:
  skeind
  skeind --root /data/skein --label zone=east --log-level debug
`;

export type FlagValues = ReturnType<typeof parse>;

function invalid(message: string): SkeinError {
  return new SkeinError('invalid', 'bad-flag', `${message} (see skeind --help)`);
}

/** @throws SkeinError `bad-flag` naming the flag and what it takes */
export function readOptions(values: FlagValues): DaemonOptions {
  const execRoot = absolute('--exec-root', values['exec-root'] ?? DEFAULT_EXEC_ROOT);
  return {
    given: Object.keys(values),
    root: absolute('--root', values.root ?? DEFAULT_ROOT),
    execRoot,
    hosts: (values.host ?? [`unix://${execRoot}/skein.sock`]).map(checkHost),
    group: values.group ?? '',
    dockerPaths: dockerPaths(values['docker-paths'] ?? 'auto', execRoot),
    logLevel: oneOf('--log-level', values['log-level'] ?? 'info', LOG_LEVELS),
    logDriver: readLogDriver(values['log-driver'] || DEFAULT_LOG_DRIVER, values['log-opt'] ?? []),
    pidfile: absolute('--pidfile', values.pidfile ?? `${execRoot}/skeind.pid`),
    cgroupParent: checkCgroup(values['cgroup-parent'] ?? 'skein'),
    labels: Object.fromEntries((values.label ?? []).map(splitLabel)),
    genericResources: readResources(values['node-generic-resource'] ?? []),
    runtime: oneOf('--runtime', values.runtime ?? 'auto', ['auto', 'crun', 'runc']),
    usernsRemap: values['userns-remap'] ?? '',
    balancer: oneOf('--balancer', values.balancer ?? 'auto', ['auto', 'ipvs', 'nft']),
    dataPathPort: checkPort(values['data-path-port'] ?? String(DEFAULT_DATA_PATH_PORT)),
    ...readDefaultFlags(values, invalid),
    ...readImageFlags(values, invalid),
    ...readRegistryFlags(values, invalid),
    metricsAddress: metricsAddress(values['metrics-addr'] ?? ''),
    tls: tlsFiles(values),
  };
}

/** Every flag. A test holds the text of --help to this table. */
export const FLAGS = {
  'config-file': { type: 'string' },
  validate: { type: 'boolean' },
  'add-ssh-account': { type: 'boolean' },
  root: { type: 'string' },
  'data-root': { type: 'string' },
  'exec-root': { type: 'string' },
  host: { type: 'string', short: 'H', multiple: true },
  group: { type: 'string', short: 'G' },
  'docker-paths': { type: 'string' },
  'log-level': { type: 'string', short: 'l' },
  'log-driver': { type: 'string' },
  'log-opt': { type: 'string', multiple: true },
  pidfile: { type: 'string' },
  'cgroup-parent': { type: 'string' },
  label: { type: 'string', multiple: true },
  'node-generic-resource': { type: 'string', multiple: true },
  runtime: { type: 'string' },
  'userns-remap': { type: 'string' },
  balancer: { type: 'string' },
  'data-path-port': { type: 'string' },
  'metrics-addr': { type: 'string' },
  'insecure-registry': { type: 'string', multiple: true },
  'default-registry': { type: 'string' },
  'registry-mirror': { type: 'string', multiple: true },
  'http-proxy': { type: 'string' },
  'https-proxy': { type: 'string' },
  'no-proxy': { type: 'string' },
  ...DEFAULT_FLAGS,
  ...IMAGE_FLAGS,
  tlsverify: { type: 'boolean' },
  tlscacert: { type: 'string' },
  tlscert: { type: 'string' },
  tlskey: { type: 'string' },
  version: { type: 'boolean', short: 'v' },
  help: { type: 'boolean' },
} as const;

/** @throws SkeinError `bad-flag` */
export function parseFlags(argv: readonly string[]): FlagValues {
  const { 'data-root': root, ...values } = parse(argv);
  if (root !== undefined && values.root !== undefined) {
    throw invalid('--data-root is the same as --root: give one of them');
  }
  return root === undefined ? values : { ...values, root };
}

function parse(argv: readonly string[]) {
  try {
    return parseArgs({
      args: [...argv],
      allowPositionals: false,
      options: FLAGS,
    }).values;
  } catch (error) {
    throw invalid(error instanceof Error ? error.message : String(error));
  }
}

function absolute(flag: string, path: string): string {
  if (!path.startsWith('/')) {
    throw invalid(`${flag} takes an absolute path, not '${path}'`);
  }
  return path.length > 1 ? path.replace(/\/+$/, '') : path;
}

function oneOf<T extends string>(flag: string, value: string, allowed: readonly T[]): T {
  const found = allowed.find((candidate) => candidate === value);
  if (found === undefined) {
    throw invalid(`${flag} takes ${allowed.join(', ')}, not '${value}'`);
  }
  return found;
}

function checkHost(host: string): string {
  if (!/^(unix:\/\/\/.+|tcp:\/\/[^/]+:\d+)$/.test(host)) {
    throw invalid(`-H takes unix:///PATH or tcp://HOST:PORT, not '${host}'`);
  }
  return host;
}

function dockerPaths(mode: string, execRoot: string): DockerPaths {
  switch (oneOf('--docker-paths', mode, ['auto', 'on', 'off'])) {
    case 'on':
      return 'machine';
    case 'off':
      return 'none';
    case 'auto':
      // A daemon with another exec-root is one of several here. They must not compete for the machine's paths.
      return execRoot === DEFAULT_EXEC_ROOT ? 'machine' : 'containers';
  }
}

function checkCgroup(name: string): string {
  const trimmed = name.replace(/^\/+|\/+$/g, '');
  if (
    !/^[\w.-]+(\/[\w.-]+)*$/.test(trimmed) ||
    trimmed.split('/').some((part) => part === '.' || part === '..')
  ) {
    throw invalid(`--cgroup-parent takes a relative cgroup path, not '${name}'`);
  }
  return trimmed;
}

/** Swarm's limits for a VXLAN port. */
function checkPort(text: string): number {
  const port = Number(text);
  if (!Number.isInteger(port) || port < 1024 || port > 49151) {
    throw invalid(`--data-path-port takes a port from 1024 to 49151, not '${text}'`);
  }
  return port;
}

function readLogDriver(name: string, pairs: readonly string[]): LogDriver {
  const wrong = pairs.find((pair) => pair.indexOf('=') < 1);
  if (wrong !== undefined) {
    throw invalid(`--log-opt takes KEY=VALUE, not '${wrong}'`);
  }
  const driver = { name, options: Object.fromEntries(pairs.map(splitLabel)) };
  const mistake = logDriverMistake(driver);
  if (mistake !== undefined) {
    throw invalid(mistake);
  }
  return driver;
}

function metricsAddress(text: string): HostPort | undefined {
  if (text === '') {
    return undefined;
  }
  const [, inBrackets, plain = '', digits = '0'] = /^(?:\[([\da-f:.]+)\]|([\w.-]*)):(\d+)$/i.exec(text) ?? [];
  const port = Number(digits);
  if (port < 1 || port > 65_535) {
    throw invalid(`--metrics-addr takes HOST:PORT, for example 127.0.0.1:9323, not '${text}'`);
  }
  return { host: inBrackets ?? plain, port };
}

function splitLabel(label: string): [string, string] {
  const [key, ...value] = label.split('=');
  if (key === undefined || key === '') {
    throw invalid(`--label takes KEY=VALUE, not '${label}'`);
  }
  return [key, value.join('=')];
}

function readResources(texts: readonly string[]): readonly GenericResource[] {
  const resources = texts.map(readResource);
  for (const one of resources.filter(({ value }) => typeof value === 'string')) {
    const others = resources.filter((other) => other !== one && other.kind === one.kind);
    if (others.some(({ value }) => typeof value === 'number' || value === one.value)) {
      throw invalid(`--node-generic-resource ${one.kind}: give either a number, or names that all differ`);
    }
  }
  return resources;
}

/** A name has no comma, because a task gets its names as one list. */
function readResource(text: string): GenericResource {
  const [, kind, count, name = ''] =
    /^([^=\s]+)=(?:(\d{1,15})|(?!-?[\d.]+$)([^,\s]{1,255}))$/.exec(text) ?? [];
  if (kind === undefined) {
    throw invalid(`--node-generic-resource takes KIND=NAME or KIND=NUMBER, not '${text}'`);
  }
  return { kind, value: count === undefined ? name : Number(count) };
}

function tlsFiles(values: FlagValues): DaemonOptions['tls'] {
  const { tlscacert: caCert, tlscert: cert, tlskey: key } = values;
  const needed = (values.host ?? []).some((host) => host.startsWith('tcp://'));
  if (caCert !== undefined && cert !== undefined && key !== undefined) {
    return { caCert, cert, key };
  }
  if (needed || caCert !== undefined || cert !== undefined || key !== undefined) {
    throw invalid(
      'tcp:// hosts need --tlscacert, --tlscert and --tlskey: without client certificates anyone could be root here',
    );
  }
  return undefined;
}
