// The web server of `skein ui`. It is no proxy for the whole API: a browser gets the calls that are named here and no others.
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { type WebSocket, WebSocketServer } from 'ws';
import { ApiError, type Client, readBytes } from '../client/client.ts';
import { FindingsReader } from '../client/findings_reader.ts';
import { readHistory } from '../stack/releases.ts';
import { perform, readAction } from './actions.ts';
import type { Asset } from './assets.ts';
import { type Feed, linesFeed, sendTrouble } from './feed.ts';
import { logFeed } from './log_feed.ts';
import { type SessionState, SOCKET_PROTOCOL } from '../../shared/api/ui_messages.ts';
import { checkedId, jsonFields, Refusal, refusalOf } from './refusal.ts';
import type { Sessions } from './sessions.ts';
import { shellFeed } from './shell_feed.ts';
import { readStackRollback, rollBackStack, showRollback } from './stack_rollback.ts';
import { isOwnHost, isOwnOrigin, localPath, type Site } from './site.ts';
import type { Users } from './users.ts';

/** A tab takes up to ten. */
const MAX_CONNECTIONS = 1_000;
const MAX_BODY_BYTES = 4_096;
/** Text that is pasted into a shell. */
const MAX_MESSAGE_BYTES = 1024 * 1024;
const REQUEST_LIMIT_MS = 20_000;
/** Proxies close a websocket that is silent for a minute. */
const PING_MS = 25_000;

const HEADERS = new Map([
  // The terminal writes style elements. Scripts come only from files.
  [
    'content-security-policy',
    "default-src 'self'; style-src 'self' 'unsafe-inline'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  ],
  ['x-content-type-options', 'nosniff'],
  ['referrer-policy', 'same-origin'],
  ['cache-control', 'no-store'],
]);

const FEEDS: ReadonlyMap<string, Feed> = new Map([
  ['api/overview', linesFeed('/skein/overview')],
  ['api/figures', linesFeed('/skein/figures?stream=1')],
  ['api/logs', logFeed],
  ['api/shell', shellFeed],
]);

export interface PageServerDependencies {
  readonly users: Users;
  readonly sessions: Sessions;
  /** Hears of each change and shell. The daemon does not learn the browser's address. */
  readonly onAction: (browser: string, action: string) => void;
  readonly assets: ReadonlyMap<string, Asset>;
}

export interface PageServerOptions {
  readonly site: Site;
  readonly tls: { readonly cert: string; readonly key: string } | undefined;
  readonly isReadOnly: boolean;
  /** How the page's command lines begin. */
  readonly command: string;
}

interface Asked {
  readonly path: string;
  readonly query: URLSearchParams;
}

export class PageServer {
  private readonly dependencies: PageServerDependencies;
  private readonly options: PageServerOptions;
  private readonly http: Server;
  private readonly upgrader = new WebSocketServer({
    noServer: true,
    maxPayload: MAX_MESSAGE_BYTES,
    handleProtocols: () => SOCKET_PROTOCOL,
  });
  /** Each open websocket with the key of its session. */
  private readonly sockets = new Map<WebSocket, string>();
  /** The tabs of one user share a reader, so that more tabs do not ask the doctor more often. */
  private readonly readers = new WeakMap<Client, FindingsReader>();
  private pings: NodeJS.Timeout | undefined;

  constructor(dependencies: PageServerDependencies, options: PageServerOptions) {
    this.dependencies = dependencies;
    this.options = options;
    const limits = { requestTimeout: REQUEST_LIMIT_MS, handshakeTimeout: REQUEST_LIMIT_MS };
    this.http =
      options.tls === undefined ? createServer(limits) : createTlsServer({ ...limits, ...options.tls });
    this.http.maxConnections = MAX_CONNECTIONS;
    this.http.on('upgrade', (request, connection, head) => this.upgrade(request, connection, head));
    this.http.on('request', (request, response) => {
      this.answer(request, response.setHeaders(HEADERS)).catch((error: unknown) => {
        const { status, message } = refusalOf(error);
        sendJson(response, status, { message });
      });
    });
  }

  /** @returns the port on which it listens */
  async start(): Promise<number> {
    const { host, port } = this.options.site;
    await once(this.http.listen(port, host.replace(/^\[|\]$/g, '')), 'listening');
    this.pings = setInterval(() => this.tendSockets(), PING_MS);
    return (this.http.address() as AddressInfo).port;
  }

  stop(): void {
    clearInterval(this.pings);
    this.http.close();
    this.http.closeAllConnections();
    for (const socket of this.sockets.keys()) {
      socket.terminate();
    }
  }

  private tendSockets(): void {
    for (const [socket, key] of this.sockets) {
      if (this.dependencies.sessions.has(key)) {
        socket.ping();
      } else {
        socket.terminate();
      }
    }
  }

  /** Browsers send no origin with a plain GET. */
  private admit({ headers, method, url = '' }: IncomingMessage): Asked {
    const { site } = this.options;
    const { host = '', origin, upgrade } = headers;
    if (!isOwnHost(site, host)) {
      throw new Refusal(403, 'skein ui does not know this host name: name it with --url');
    }
    const needsOrigin =
      origin !== undefined || upgrade !== undefined || (method !== 'GET' && method !== 'HEAD');
    if (needsOrigin && !isOwnOrigin(site, host, origin)) {
      throw new Refusal(
        403,
        "the request comes from another page: behind a proxy, name the page's address with --url",
      );
    }
    const [path = '', query] = url.split('?');
    return { path: localPath(site, path), query: new URLSearchParams(query) };
  }

  private async answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const asked = this.admit(request);
    const { url } = this.options.site;
    const asset = this.dependencies.assets.get(asked.path || 'index.html');
    if (`${request.url}/` === url?.pathname) {
      response.writeHead(302, { location: url.pathname }).end();
    } else if (asset !== undefined) {
      const takesGzip = /\bgzip\b/.test(String(request.headers['accept-encoding']));
      response.writeHead(200, {
        'content-type': asset.type,
        ...(takesGzip && { 'content-encoding': 'gzip' }),
      });
      response.end(takesGzip ? asset.gzipped : asset.plain);
    } else {
      sendJson(response, 200, await this.call(request, asked));
    }
  }

  private async call(request: IncomingMessage, { path, query }: Asked): Promise<unknown> {
    const { users, sessions } = this.dependencies;
    const key = request.headers['x-skein-session']?.toString() ?? '';
    const line = `${request.method} ${path}`;
    if (line === 'GET api/session') {
      return this.sessionState(key);
    }
    if (line === 'POST api/session') {
      return { key: await this.signIn(request) };
    }
    const api = users.clientOf(this.requireSession(key));
    switch (line) {
      case 'DELETE api/session':
        sessions.signOut(key);
        this.tendSockets();
        return {};
      case 'GET api/findings':
        return this.readerOf(api).read();
      case 'GET api/explain':
        return api.get(`/skein/tasks/${checkedId(query.get('task'))}/explain`);
      case 'GET api/history':
        return api.get('/skein/figures/history', { query: { node: checkedId(query.get('node')) } });
      case 'GET api/range':
        return api.get('/skein/history', {
          query: {
            service: query.has('service') && checkedId(query.get('service')),
            node: query.has('node') && checkedId(query.get('node')),
            since: query.get('since') ?? '',
          },
        });
      case 'GET api/releases':
        return readHistory(api, query.get('stack') ?? '');
      case 'GET api/rollback': {
        this.requireWritable();
        const asked = {
          stack: query.get('stack'),
          to: Number(query.get('to')),
          after: Number(query.get('after')),
        };
        return showRollback(api, readStackRollback(asked));
      }
      case 'GET api/operation':
        return api.get(`/skein/operations/${checkedId(query.get('id'))}`);
      case 'POST api/action': {
        this.requireWritable();
        const body = await readBody(request);
        const action = body['kind'] === 'rollback-stack' ? readStackRollback(body) : readAction(body);
        this.dependencies.onAction(request.socket.remoteAddress ?? '', Object.values(action).join(' '));
        return action.kind === 'rollback-stack'
          ? { warnings: [], operationId: await rollBackStack(api, action) }
          : { warnings: await perform(api, action) };
      }
      default:
        throw new Refusal(404, 'page not found');
    }
  }

  private readerOf(api: Client): FindingsReader {
    const reader = this.readers.get(api) ?? new FindingsReader({ api, now: () => Date.now() });
    this.readers.set(api, reader);
    return reader;
  }

  /** @returns the key of the session */
  private async signIn(request: IncomingMessage): Promise<string> {
    const { users, sessions } = this.dependencies;
    const { secret, name } = await readBody(request);
    const textOf = (value: unknown) => (typeof value === 'string' ? value : '');
    const key = sessions.signIn(textOf(secret), request.socket.remoteAddress ?? '', textOf(name));
    if (sessions.needs === 'user') {
      await users.accessOf(textOf(name)).catch((error: unknown) => {
        sessions.signOut(key);
        throw error;
      });
    }
    return key;
  }

  private async sessionState(key: string): Promise<SessionState> {
    const { users, sessions } = this.dependencies;
    const { isReadOnly, command } = this.options;
    const user = sessions.userOf(key);
    try {
      if (user !== undefined) {
        return { kind: 'signed-in', isReadOnly, command, access: await users.accessOf(user) };
      }
    } catch (error) {
      if (!(error instanceof ApiError && error.status === 403)) {
        throw error;
      }
      sessions.signOut(key);
    }
    return { kind: 'signed-out', needs: sessions.needs };
  }

  private upgrade(request: IncomingMessage, connection: Duplex, head: Buffer): void {
    connection.on('error', () => connection.destroy());
    try {
      const { path, query } = this.admit(request);
      const key = request.headers['sec-websocket-protocol']?.split(',')[1]?.trim() ?? '';
      const api = this.dependencies.users.clientOf(this.requireSession(key));
      const feed = FEEDS.get(path);
      if (feed === undefined) {
        throw new Refusal(404, 'page not found');
      }
      if (feed === shellFeed) {
        this.requireWritable();
        this.dependencies.onAction(request.socket.remoteAddress ?? '', `shell ${query.get('task')}`);
      }
      this.upgrader.handleUpgrade(request, connection, head, (socket) => {
        this.sockets.set(socket, key);
        void this.serve(socket, feed, { api, query });
      });
    } catch (error) {
      connection.end(`HTTP/1.1 ${refusalOf(error).status} Refused\r\nConnection: close\r\n\r\n`, () =>
        connection.destroy(),
      );
    }
  }

  private async serve(
    socket: WebSocket,
    feed: Feed,
    asked: { readonly api: Client; readonly query: URLSearchParams },
  ): Promise<void> {
    const closing = new AbortController();
    socket.on('error', () => socket.terminate());
    socket.once('close', () => {
      this.sockets.delete(socket);
      closing.abort();
    });
    const call = { ...asked, socket, openedAt: Date.now(), signal: closing.signal };
    await feed(call).catch((error: unknown) => sendTrouble(socket, error));
    socket.close();
  }

  /** @returns its user */
  private requireSession(key: string): string {
    const user = this.dependencies.sessions.userOf(key);
    if (user === undefined) {
      throw new Refusal(401, 'sign in first');
    }
    return user;
  }

  private requireWritable(): void {
    if (this.options.isReadOnly) {
      throw new Refusal(403, 'this page is read-only');
    }
  }
}

async function readBody(request: IncomingMessage): Promise<Readonly<Record<string, unknown>>> {
  if (Number(request.headers['content-length']) > MAX_BODY_BYTES) {
    throw new Refusal(413, `a request has at most ${MAX_BODY_BYTES} bytes`);
  }
  return jsonFields((await readBytes(request, MAX_BODY_BYTES)).toString('utf8'));
}

function sendJson(response: ServerResponse, status: number, body: unknown): void {
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
}
