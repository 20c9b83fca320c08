// Connects to the host of a URL: directly or through a proxy, with or without TLS. Knows nothing about HTTP requests.
import { request } from 'node:http';
import type { Socket } from 'node:net';
import { connect as connectTls, type SecureContext } from 'node:tls';
import { behindStream } from '../../../shared/async/behind_stream.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { Address, Network } from './network.ts';
import { hostnameOf, portOf, type ProxyRules } from './proxy.ts';

/** Settings for connections to a registry, and to the hosts that it refers to. */
export interface ConnectionSettings {
  readonly context: SecureContext;
  /** False for registries that the operator calls insecure. */
  readonly isVerified: boolean;
  /** Time limit for the TCP connection. */
  readonly connectMs: number;
}

export interface Connection {
  readonly socket: Socket;
  /** Set if a proxy forwards the requests. */
  readonly proxy: URL | undefined;
}

export interface ConnectorDependencies {
  readonly network: Network;
  readonly proxies: ProxyRules;
}

/** A host answers a handshake without waiting for other hosts. */
const HANDSHAKE_MS = 10_000;

export class Connector {
  private readonly dependencies: ConnectorDependencies;

  constructor(dependencies: ConnectorDependencies) {
    this.dependencies = dependencies;
  }

  async connect(url: URL, settings: ConnectionSettings, signal: AbortSignal): Promise<Connection> {
    const { network, proxies } = this.dependencies;
    const proxy = proxies.proxyFor(url);
    if (proxy === undefined) {
      const socket = await network.dial(addressOf(url), settings.connectMs, signal);
      return {
        socket: url.protocol === 'https:' ? await secure(socket, url, settings, signal) : socket,
        proxy,
      };
    }
    const socket = await this.toProxy(proxy, settings, signal);
    if (url.protocol === 'http:') {
      return { socket, proxy };
    }
    const tunnel = await openTunnel(socket, proxy, url, signal);
    return { socket: await secure(tunnel, url, settings, signal), proxy: undefined };
  }

  private async toProxy(proxy: URL, settings: ConnectionSettings, signal: AbortSignal): Promise<Socket> {
    try {
      const socket = await this.dependencies.network.dial(addressOf(proxy), settings.connectMs, signal);
      // The proxy needs a valid certificate, even if the registry is insecure.
      const verified = { ...settings, isVerified: true };
      return proxy.protocol === 'https:' ? await secure(socket, proxy, verified, signal) : socket;
    } catch (error) {
      throw signal.aborted ? signal.reason : proxyFailed(proxy, 'cannot be reached', error);
    }
  }
}

/** The header with the credentials from the proxy's URL. None if the URL has no credentials. */
export function proxyCredentials(proxy: URL): Readonly<Record<string, string>> {
  if (proxy.username === '' && proxy.password === '') {
    return {};
  }
  const pair = `${decoded(proxy.username)}:${decoded(proxy.password)}`;
  return { 'proxy-authorization': `Basic ${Buffer.from(pair).toString('base64')}` };
}

/** Accepts a `%` in a password that was not escaped. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

function addressOf(url: URL): Address {
  return { host: hostnameOf(url), port: portOf(url) };
}

function secure(
  socket: Socket,
  url: URL,
  settings: ConnectionSettings,
  signal: AbortSignal,
): Promise<Socket> {
  const host = hostnameOf(url);
  const secured = connectTls({
    socket,
    host,
    secureContext: settings.context,
    rejectUnauthorized: settings.isVerified,
    ALPNProtocols: ['http/1.1'],
    // TLS only allows names here, no addresses (RFC 6066).
    ...(/^[\d.]+$|:/.test(host) ? {} : { servername: host }),
  });
  return inTime(secured, signal, 'the TLS handshake', (done) =>
    secured.once('secureConnect', () => done(secured)),
  );
}

function openTunnel(socket: Socket, proxy: URL, url: URL, signal: AbortSignal): Promise<Socket> {
  const target = `${url.hostname}:${portOf(url)}`;
  const asked = request({
    method: 'CONNECT',
    path: target,
    headers: { host: target, ...proxyCredentials(proxy) },
    createConnection: () => (proxy.protocol === 'https:' ? behindStream(socket) : socket),
  });
  return inTime(asked, signal, `an answer of the proxy ${proxy.host}`, (done, fail) => {
    asked.once('connect', ({ statusCode }, tunnel) => {
      if (statusCode === 200) {
        // TLS goes on over the socket itself. Over a stream, it would drop unread bytes when the stream closes.
        tunnel.on('error', () => undefined);
        done(socket);
        return;
      }
      tunnel.destroy();
      const why =
        statusCode === 407 ? ' (it wants a user name and password: http://USER:PASSWORD@HOST:PORT)' : '';
      fail(proxyFailed(proxy, `refuses a connection to ${target} with status ${statusCode}${why}`));
    });
    asked.end();
  });
}

interface Breakable {
  destroy(): unknown;
  on(event: 'error', listener: (error: Error) => void): unknown;
}

/** Runs one step of a handshake. Destroys `source` if the step fails, is too slow, or is aborted. */
function inTime<T>(
  source: Breakable,
  signal: AbortSignal,
  what: string,
  begin: (done: (value: T) => void, fail: (reason: unknown) => void) => void,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const finish = () => {
      clearTimeout(timer);
      signal.removeEventListener('abort', onAbort);
    };
    const fail = (reason: unknown) => {
      finish();
      source.destroy();
      reject(reason);
    };
    const onAbort = () => fail(signal.reason);
    const timer = setTimeout(
      () => fail(new Error(`${what} did not come within ${HANDSHAKE_MS / 1000} s`)),
      HANDSHAKE_MS,
    );
    // This listener stays, because a later error without a listener would end skeind.
    source.on('error', fail);
    signal.addEventListener('abort', onAbort, { once: true });
    if (signal.aborted) {
      onAbort();
      return;
    }
    begin((value) => {
      finish();
      resolve(value);
    }, fail);
  });
}

/** The message has no user name and password. */
function proxyFailed(proxy: URL, what: string, cause?: unknown): SkeinError {
  const reason = cause instanceof Error ? `: ${cause.message}` : '';
  return new SkeinError('unavailable', 'proxy-failed', `the proxy ${proxy.host} ${what}${reason}`, { cause });
}
