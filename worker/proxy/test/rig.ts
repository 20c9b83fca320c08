// For tests: the real HAProxy between two namespaces. Clients are on the loopback of one, replicas on that of the other.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { Agent, createServer, type IncomingHttpHeaders, request, type ServerResponse } from 'node:http';
import { type ClientHttp2Session, connect as connectHttp2 } from 'node:http2';
import { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { connect, type TLSSocket } from 'node:tls';
import { expect, onTestFinished } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { behindStream } from '../../../shared/async/behind_stream.ts';
import { systemClock } from '../../../shared/clock.ts';
import { silentLogger } from '../../../shared/log.ts';
import { type DomainRules, NO_RULES } from '../../../shared/model/networks/domain_rules.ts';
import { selfSigned } from '../../../test/support/self_signed.ts';
import { createNamespace, inNamespace, removeNamespace } from '../../kernel/namespace.ts';
import { connectSocket, openSocket } from '../../kernel/sockets/socket.ts';
import { identifyProcess } from '../../runtime/host/process_identity.ts';
import type { ProxyCertificate, ProxyPlan, ProxyRedirect, ProxyReplica, ProxyRoute } from '../api.ts';
import { CommandSocket } from '../command_socket.ts';
import { type DriverOptions, HaproxyDriver } from '../driver.ts';

export const PORT = 8080;
const HEADERS_BYTES = 65_536;

/** The machine's own HAProxy, and Debian 13's. */
export const ALL_PROGRAMS = ['/usr/sbin/haproxy', '/var/cache/skein-test/haproxy-3/haproxy'];
/** For slow tests, which try the second version only in the long run. */
export const PROGRAMS = process.env['SKEIN_LONG_TESTS'] ? ALL_PROGRAMS : ALL_PROGRAMS.slice(0, 1);

export function canRun(program: string): boolean {
  return process.getuid?.() === 0 && existsSync(program);
}

/** skein offers HTTP/2 from HAProxy 3.0 on. */
export function hasHttp2(program: string): boolean {
  return canRun(program) && !execFileSync(program, ['-v'], { encoding: 'utf8' }).includes('version 2.');
}

/** @param address `host` or `host/path` */
export function route(address: string, service: string, ...replicas: readonly ProxyReplica[]): ProxyRoute {
  const [host = ''] = address.split('/');
  return {
    host,
    path: address.slice(host.length),
    serviceId: service,
    serviceName: service,
    port: PORT,
    replicas,
  };
}

export function ruled(plain: ProxyRoute, rules: Partial<DomainRules>): ProxyRoute {
  return { ...plain, rules: { ...NO_RULES, ...rules } };
}

export function redirect(host: string, to: ProxyRoute): ProxyRedirect {
  const { serviceId, serviceName, rules = NO_RULES } = to;
  return { host, to: to.host, serviceId, serviceName, rules };
}

/** @param login `USER:PASSWORD` */
export function loginDigest(service: string, login: string): string {
  return createHash('sha256').update(`${service}:${login}`).digest('hex').toUpperCase();
}

export function basic(login: string): { readonly authorization: string } {
  return { authorization: `Basic ${Buffer.from(login).toString('base64')}` };
}

/** More services than there are spare backends. */
export function manyRoutes(name: string, count = 70): readonly ProxyRoute[] {
  return Array.from({ length: count }, (_, index) => route(`${name}${index}.test`, `${name}${index}`));
}

export async function certificate(subject: string, ...names: readonly string[]): Promise<ProxyCertificate> {
  const { cert, key } = await selfSigned(subject);
  return { names, pem: `${cert}\n\n${key}` };
}

export async function echo(socket: WebSocket): Promise<string> {
  socket.send('?');
  return String((await once(socket, 'message'))[0]);
}

/**
 * Answers with its task's id. It holds `/hold` after one event. It gives no answer to `/close` and `/reset` once it has
 * read the request, and to `/cut` before it reads the body. It refuses the body of `/refuse`, and lacks `…/missing`.
 */
class Replica implements ProxyReplica {
  readonly taskId: string;
  readonly address: string;
  readonly port = PORT;
  readonly held: ServerResponse[] = [];
  readonly seen: { readonly url: string; readonly headers: IncomingHttpHeaders; bytes: number }[] = [];
  readonly server = createServer(
    { keepAliveTimeout: 0, maxHeaderSize: HEADERS_BYTES },
    (incoming, response) => {
      const seen = { url: incoming.url ?? '', headers: incoming.headers, bytes: 0 };
      this.seen.push(seen);
      if (seen.url === '/cut') {
        incoming.socket.destroy();
        return;
      }
      if (seen.url === '/refuse') {
        response.writeHead(413).end();
        return;
      }
      incoming.on('data', (chunk: Buffer) => {
        seen.bytes += chunk.length;
      });
      incoming.on('end', () => {
        if (seen.url === '/hold') {
          response.writeHead(200, { 'content-type': 'text/event-stream' }).write('data: 1\n\n');
          this.held.push(response);
        } else if (seen.url.endsWith('/missing')) {
          response.writeHead(404).end();
        } else if (seen.url === '/close') {
          incoming.socket.destroy();
        } else if (seen.url === '/reset') {
          incoming.socket.resetAndDestroy();
        } else {
          response.end(this.taskId);
        }
      });
    },
  );

  constructor(taskId: string, address: string) {
    this.taskId = taskId;
    this.address = address;
    new WebSocketServer({ server: this.server }).on('connection', (socket) => {
      socket.on('message', () => socket.send(taskId)).on('error', () => undefined);
    });
  }

  close(): void {
    this.server.close().closeAllConnections();
  }
}

export interface Question {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Buffer | string;
  readonly agent?: Agent;
}

interface Answer {
  readonly status: number | undefined;
  readonly body: string;
  readonly location: string | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly reused: boolean;
}

/** Removes itself when the test ends. */
export class Rig {
  readonly root = mkdtempSync(join(tmpdir(), 'skt proxy-'));
  readonly directory = join(this.root, 'proxy');
  readonly socket = new CommandSocket(systemClock, join(this.directory, 'worker.sock'), 30_000);
  readonly host: string;
  readonly sandbox: string;
  driver: HaproxyDriver;
  private readonly options: DriverOptions;
  /** Clients ask for this name in the handshake, whatever their Host header says. */
  private readonly usual = certificate('usual', 'a.test');
  private readonly namespaces: string[] = [];
  private readonly clients: Socket[] = [];
  private readonly replicas: Replica[] = [];

  constructor(program: string, options: Partial<DriverOptions> = {}) {
    onTestFinished(() => this.remove());
    this.host = this.namespace('host');
    this.sandbox = this.namespace('sandbox');
    this.options = { directory: this.directory, program, hostNamespace: this.host, watchMs: 20, ...options };
    this.driver = new HaproxyDriver({ clock: systemClock, log: silentLogger }, this.options);
  }

  namespace(name: string): string {
    const path = join(this.root, name);
    createNamespace(path);
    this.namespaces.push(path);
    inNamespace(path, () => execFileSync('ip', ['link', 'set', 'lo', 'up']));
    return path;
  }

  /** As a restart of skeind does. */
  async replaceDriver(meanwhile?: () => Promise<unknown>): Promise<void> {
    await this.driver.stop();
    await meanwhile?.();
    this.driver = new HaproxyDriver({ clock: systemClock, log: silentLogger }, this.options);
    await this.driver.start();
  }

  /** As if skeind and HAProxy were killed together. The old driver must have no look due, because it stops only later. */
  async crash(): Promise<void> {
    const { driver } = this;
    onTestFinished(() => driver.stop());
    const pids = [this.masterPid(), await this.workerPid()];
    process.kill(-this.masterPid(), 'SIGKILL');
    await expect
      .poll(() => Promise.all(pids.map((pid) => identifyProcess(pid))))
      .toEqual([undefined, undefined]);
    this.driver = new HaproxyDriver({ clock: systemClock, log: silentLogger }, this.options);
    await this.driver.start();
  }

  async apply(routes: readonly ProxyRoute[], rest: Partial<ProxyPlan> = {}): Promise<void> {
    const certificates = [await this.usual];
    await this.driver.apply({ namespacePath: this.sandbox, routes, certificates, thumbprint: '', ...rest });
  }

  replica(taskId: string, address = `127.0.1.${this.replicas.length + 1}`, sandbox = this.sandbox): Replica {
    const replica = new Replica(taskId, address);
    replica.server.listen({ fd: openSocket(sandbox, 'tcp', address, PORT) });
    this.replicas.push(replica);
    return replica;
  }

  masterPid(): number {
    return Number(readFileSync(join(this.directory, 'haproxy.pid'), 'utf8'));
  }

  async workerPid(): Promise<number> {
    return Number(/^Pid: (\d+)/m.exec(await this.socket.ask('show info'))?.[1]);
  }

  tcp(port: number, address = '127.0.0.1'): Socket {
    const socket = new Socket({ fd: connectSocket(this.host, address, port) }).setNoDelay();
    this.clients.push(socket.on('error', () => undefined));
    return socket;
  }

  tls({
    servername = 'a.test',
    protocols = ['http/1.1'],
    address = '127.0.0.1',
    port = 443,
  } = {}): TLSSocket {
    const socket = behindStream(this.tcp(port, address));
    const secure = connect({ socket, servername, ALPNProtocols: protocols, rejectUnauthorized: false });
    // The rest of an upload may fail after its request has got an answer, and has stopped listening.
    return secure.on('error', () => undefined);
  }

  http2(): ClientHttp2Session {
    const session = connectHttp2('https://a.test', {
      createConnection: () => this.tls({ protocols: ['h2'] }),
      // In MB. The rest of a refused upload stays queued.
      maxSessionMemory: 1_000,
    });
    onTestFinished(() => session.destroy());
    return session.on('error', () => undefined);
  }

  /** Keeps its connection. */
  agent(createConnection: () => Socket = () => this.tls()): Agent {
    return Object.assign(new Agent({ keepAlive: true }), { createConnection });
  }

  /** @param address `host` or `host/path`, sent as it is */
  async ask(address: string, { method, headers, body, agent }: Question = {}): Promise<Answer> {
    const { host, path } = route(address, '');
    const way = agent === undefined ? { createConnection: () => this.tls() } : { agent };
    const sent = request({
      ...way,
      method,
      path,
      maxHeaderSize: HEADERS_BYTES,
      headers: { host, ...headers },
    }).end(body);
    const [response] = await once(
      sent.on('error', () => undefined),
      'response',
    );
    const answer = {
      status: response.statusCode,
      body: await text(response),
      location: response.headers.location,
      headers: response.headers,
      reused: sent.reusedSocket,
    };
    if (agent === undefined) {
      sent.socket?.destroy();
    }
    return answer;
  }

  /** Gives the clients' namespace this address. A connection to it also comes from it. */
  own(address: string): string {
    const flags = address.includes(':') ? ['nodad'] : [];
    // The kernel adds the route of an IPv6 address later, in a work queue.
    const awaitRoute = 'until ip route get "$0" 2>/dev/null | grep -q ^local; do sleep 0.01; done';
    inNamespace(this.host, () => {
      execFileSync('ip', ['address', 'replace', address, 'dev', 'lo', ...flags]);
      execFileSync('sh', ['-c', awaitRoute, address], { timeout: 30_000 });
    });
    return address;
  }

  /** Sends each character as one byte. @returns all that comes until the proxy closes */
  async raw(message: string, socket: Socket = this.tls()): Promise<string> {
    let answer = '';
    socket.on('data', (chunk: Buffer) => {
      answer += chunk.toString('latin1');
    });
    socket.write(message, 'latin1');
    await new Promise((resolve) => socket.once('close', resolve));
    return answer;
  }

  /** @param head the request's line and headers, without the last line break */
  async status(head: string, socket?: Socket): Promise<number> {
    return Number((await this.raw(`${head}\r\nConnection: close\r\n\r\n`, socket)).split(' ')[1]);
  }

  /** The task that answers, or the status. */
  async who(address: string, question?: Question): Promise<string | number | undefined> {
    const { status, body } = await this.ask(address, question);
    return status === 200 ? body : status;
  }

  async subject(servername: string): Promise<unknown> {
    const socket = this.tls({ servername });
    await once(socket, 'secureConnect');
    const subject = socket.getPeerCertificate().subject.CN;
    socket.destroy();
    return subject;
  }

  async websocket(host: string): Promise<WebSocket> {
    const socket = new WebSocket(`ws://${host}`, { agent: this.agent() });
    await once(socket, 'open');
    return socket.on('error', () => undefined);
  }

  private async remove(): Promise<void> {
    for (const client of this.clients) {
      client.destroy();
    }
    for (const replica of this.replicas) {
      replica.close();
    }
    try {
      await this.apply([]);
      await this.driver.stop();
    } finally {
      this.namespaces.forEach(removeNamespace);
      rmSync(this.root, { recursive: true, force: true });
    }
  }
}
