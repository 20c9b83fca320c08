// Where the daemon is, and how to reach it: a flag, a variable, the current context, or the socket of this machine.
// TLS material for tcp:// comes from flags, or from DOCKER_TLS_VERIFY and DOCKER_CERT_PATH.
import { homedir } from 'node:os';
import { join } from 'node:path';
import { ContextStore, DEFAULT_CONTEXT } from '../contexts/store.ts';
import { CliError, EXIT_USAGE } from '../errors.ts';
import type { Dial, SshTarget } from './ssh.ts';

export const DEFAULT_HOST = 'unix:///run/skein/skein.sock';
/** Docker's port for TLS, and the one for plain tcp. */
const TLS_PORT = 2376;
const PLAIN_PORT = 2375;

export interface HostOptions {
  readonly as?: string | undefined;
  readonly host: string | undefined;
  readonly tls: boolean;
  readonly tlsVerify: boolean;
  readonly tlsCaCert: string | undefined;
  readonly tlsCert: string | undefined;
  readonly tlsKey: string | undefined;
  readonly context?: string | undefined;
  /** Hears of managers that a context has passed over. */
  readonly warn?: (line: string) => void;
  /** Nobody would see a question of ssh. */
  readonly isUnattended?: boolean;
}

export const PLAIN_OPTIONS: HostOptions = {
  host: undefined,
  tls: false,
  tlsVerify: false,
  tlsCaCert: undefined,
  tlsCert: undefined,
  tlsKey: undefined,
};

export type Environment = Readonly<Record<string, string | undefined>>;

/** In the order in which they count. */
const VARIABLES = ['SKEIN_CONTEXT', 'SKEIN_HOST', 'DOCKER_HOST'] as const;

/** What has chosen the cluster. */
type Source = '-H' | '--context' | (typeof VARIABLES)[number] | 'project' | 'current' | 'default';

export type Endpoint = (Address | ContextEndpoint) & {
  /** The grant whose rights the client takes in place of its own. */
  readonly as?: string | undefined;
  readonly source?: Source;
  readonly options?: HostOptions;
};

/** Its file is read at the first call, so that `skein context` can mend a missing one. */
export interface ContextEndpoint {
  readonly kind: 'context';
  /** For messages: `context prod`. */
  readonly address: string;
  readonly name: string;
  readonly options: HostOptions;
  readonly env: Environment;
}

export type Address =
  | {
      readonly kind: 'ssh';
      readonly address: string;
      readonly target: SshTarget;
      readonly dial?: Dial;
      /** Ends a login that the connections share. */
      readonly hangUp?: () => void;
    }
  | { readonly kind: 'unix'; readonly address: string; readonly path: string }
  | {
      readonly kind: 'tcp';
      readonly address: string;
      readonly host: string;
      readonly port: number;
      readonly tls: TlsFiles | undefined;
    };

/** Paths; undefined where the file is optional and was not named. */
export interface TlsFiles {
  readonly verify: boolean;
  readonly ca: string | undefined;
  readonly cert: string | undefined;
  readonly key: string | undefined;
}

/** A project may still choose in place of the current context. @throws CliError (125) for a bad or ambiguous choice */
export function findEndpoint(options: HostOptions, env: Environment): Endpoint {
  if (options.host !== undefined && options.context !== undefined) {
    throw new CliError('specify either -H or --context', { exitCode: EXIT_USAGE });
  }
  if (options.host !== undefined) {
    return hostEndpoint(options.host, '-H', options, env);
  }
  if (options.context !== undefined) {
    return contextEndpoint(options.context, '--context', options, env);
  }
  if (env['SKEIN_CONTEXT'] && env['SKEIN_HOST']) {
    throw new CliError('both SKEIN_CONTEXT and SKEIN_HOST are set: unset one', { exitCode: EXIT_USAGE });
  }
  const variable = hostVariable(env);
  if (variable !== undefined) {
    const choose = variable === 'SKEIN_CONTEXT' ? contextEndpoint : hostEndpoint;
    return choose(env[variable] ?? '', variable, options, env);
  }
  const current = new ContextStore(env).current();
  return contextEndpoint(current, current === DEFAULT_CONTEXT ? 'default' : 'current', options, env);
}

/** The variable that chooses the cluster, if one is set. */
export function hostVariable(env: Environment): (typeof VARIABLES)[number] | undefined {
  return VARIABLES.find((name) => nonEmpty(env[name]) !== undefined);
}

export function contextEndpoint(
  name: string,
  source: Source,
  options: HostOptions,
  env: Environment,
): Endpoint {
  return name === DEFAULT_CONTEXT
    ? hostEndpoint(DEFAULT_HOST, source, options, env)
    : { kind: 'context', address: `context ${name}`, name, env, source, options, as: options.as };
}

function hostEndpoint(address: string, source: Source, options: HostOptions, env: Environment): Endpoint {
  return { ...parseAddress(address, options, env), source, options, as: options.as };
}

export function contextName(endpoint: Endpoint): string {
  return endpoint.kind === 'context' ? endpoint.name : DEFAULT_CONTEXT;
}

/** @throws CliError (125) when the address cannot be understood */
export function parseAddress(address: string, options: HostOptions, env: Environment): Address {
  if (address.startsWith('unix://')) {
    return { kind: 'unix', address, path: address.slice('unix://'.length) };
  }
  if (address.startsWith('ssh://')) {
    const target = parseSshTarget(address);
    if (target === undefined) {
      throw new CliError(
        `cannot use ${address} as a daemon's address: write ssh://user@host or ssh://user@host:port`,
        {
          exitCode: EXIT_USAGE,
        },
      );
    }
    return { kind: 'ssh', address, target };
  }
  const match = /^(tcp|http|https):\/\/(\[[0-9a-fA-F:.%]+\]|[^:/[\]]+)(?::(\d{1,5}))?\/?$/.exec(address);
  if (match === null) {
    throw new CliError(
      `cannot use ${address} as a daemon's address: write unix:///path/to/socket, ssh://user@host or tcp://host:port`,
      { exitCode: EXIT_USAGE },
    );
  }
  const [, scheme, host = '', port] = match;
  const tls = findTls(options, env, scheme === 'https');
  return {
    kind: 'tcp',
    address,
    host: host.replace(/^\[|\]$/g, ''),
    port: port === undefined ? (tls === undefined ? PLAIN_PORT : TLS_PORT) : Number(port),
    tls,
  };
}

/** `ssh://[user@]host[:port][/path/to/socket]` */
export function parseSshTarget(address: string): SshTarget | undefined {
  const match =
    /^ssh:\/\/(?:([^@/\s:-][^@/\s:]*)@)?(\[[0-9a-fA-F:.%]+\]|[^-:/@\s[\]][^:/@\s[\]]*)(?::(\d{1,5}))?(\/[^\s]*)?$/.exec(
      address,
    );
  if (match === null) {
    return undefined;
  }
  const [, user, host = '', port, path = '/'] = match;
  return {
    user,
    host: host.replace(/^\[|\]$/g, ''),
    port: port === undefined ? undefined : Number(port),
    socket: path === '/' ? undefined : path,
  };
}

function findTls(options: HostOptions, env: Environment, https: boolean): TlsFiles | undefined {
  const verify = options.tlsVerify || nonEmpty(env['DOCKER_TLS_VERIFY']) !== undefined;
  const named = options.tlsCaCert ?? options.tlsCert ?? options.tlsKey;
  if (!verify && !options.tls && !https && named === undefined) {
    return undefined;
  }
  const directory = nonEmpty(env['DOCKER_CERT_PATH']) ?? (verify ? join(homedir(), '.docker') : undefined);
  const inDirectory = (name: string) => (directory === undefined ? undefined : join(directory, name));
  return {
    verify: verify || (https && !options.tls),
    ca: options.tlsCaCert ?? inDirectory('ca.pem'),
    cert: options.tlsCert ?? inDirectory('cert.pem'),
    key: options.tlsKey ?? inDirectory('key.pem'),
  };
}

function nonEmpty(value: string | undefined): string | undefined {
  return value === '' ? undefined : value;
}

export interface TlsMaterial {
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly rejectUnauthorized: boolean;
}

/** @throws CliError naming the file that cannot be read */
export async function readTls(files: TlsFiles): Promise<TlsMaterial> {
  const [ca, cert, key] = await Promise.all([readPem(files.ca), readPem(files.cert), readPem(files.key)]);
  return {
    rejectUnauthorized: files.verify,
    ...(ca !== undefined && { ca }),
    ...(cert !== undefined && { cert }),
    ...(key !== undefined && { key }),
  };
}

async function readPem(path: string | undefined): Promise<string | undefined> {
  if (path === undefined) {
    return undefined;
  }
  const { readTextFile } = await import('../opts/text_file.ts');
  return await readTextFile(path, 'TLS file', ' (see --tlscacert, --tlscert, --tlskey, DOCKER_CERT_PATH)');
}
