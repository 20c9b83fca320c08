// Forwards queries that the cluster cannot answer to outside servers, by udp or tcp as the container asked. If a server
// is late or has no answer, the next one is asked too. A server that was silent lately is asked last, and waited for
// briefly. So a lookup never takes a resolver's full five seconds. The sockets are in the host's namespace, or in a task's.
import { createSocket } from 'node:dgram';
import { isIPv4, Socket } from 'node:net';
import type { Clock, Timer } from '../../../shared/clock.ts';
import { SkeinError, errorMessage } from '../../../shared/errors.ts';
import type { NamespaceRef } from '../../kernel/namespace.ts';
import { connectSocket, openSocket } from '../../kernel/sockets/socket.ts';
import { RCODE, isAnswerTo } from './answer.ts';
import { firstAnswer } from './hedge.ts';

/** Longest wait for an answer: below the five seconds after which resolvers ask again (resolv.conf(5)). */
const ANSWER_TIMEOUT_MS = 2000;
/** Servers are near: if one is silent for so long, the next one is asked too. */
const NEXT_SERVER_MS = 700;
/** Longest wait for a server that was silent the last time. */
const BRIEF_TIMEOUT_MS = 500;
/** After it was silent, a server counts as silent for so long. */
const SILENT_MS = 30_000;
/** Servers to remember. Containers may name any number of them. */
const REMEMBERED_MAX = 64;
/** Servers asked for one query, the same as in resolvers (MAXNS). */
const SERVERS_MAX = 3;
/** Queries under way on this node, each to one server. Each holds a socket. */
const NODE_MAX = 1024;
const DNS_PORT = 53;
/** Offset in a message's header. */
const RCODE_OFFSET = 3;
/** Response codes that tell of the server, not of the name. Other servers are asked then, as resolvers do. */
const REFUSALS: ReadonlySet<number> = new Set([RCODE.SERVFAIL, RCODE.NOTIMP, RCODE.REFUSED]);
const TCP_LENGTH_BYTES = 2;
/** RFC 1035: two length bytes bound a message. */
const MESSAGE_MAX_BYTES = 65_535;

export interface UpstreamDependencies {
  readonly clock: Clock;
}

export interface UpstreamOptions {
  readonly namespace: NamespaceRef;
  /** Tests set another port. */
  readonly port?: number;
}

/** One for the whole node, and one for each task that asks from its own namespace. */
export class Upstream {
  private readonly clock: Clock;
  private readonly options: UpstreamOptions;
  private underway = 0;
  /** Until when a server counts as silent. */
  private readonly silent = new Map<string, number>();
  /** When a server answered last. */
  private readonly heard = new Map<string, number>();

  constructor({ clock }: UpstreamDependencies, options: UpstreamOptions) {
    this.clock = clock;
    this.options = options;
  }

  /** Asks from another namespace, where other servers may be silent. */
  within(namespace: NamespaceRef): Upstream {
    return new Upstream({ clock: this.clock }, { ...this.options, namespace });
  }

  /**
   * The first answer of a server, as raw bytes with the query's own id. A refusal counts only if no server has better.
   * "No such name" counts only if no server listed earlier says otherwise in time. A truncated answer is passed on
   * unchanged, because some clients (the C library of Alpine before 3.18) cannot ask again by tcp.
   * @throws SkeinError `dns-no-server` when no server answered in time
   */
  async ask(query: Buffer, servers: readonly string[], stream: boolean): Promise<Buffer> {
    const order = this.ordered(servers).slice(0, SERVERS_MAX);
    let problem = order.length === 0 ? 'none is configured' : 'all are silent';
    const answer = await firstAnswer(this.clock, {
      order,
      ask: (server) =>
        this.askInTime(query, server, stream).catch((error: unknown) => {
          problem = `${server}: ${errorMessage(error)}`;
          throw error;
        }),
      isRefusal: (bytes) => REFUSALS.has(rcodeOf(bytes)),
      // A company's own server is listed first. It knows names that do not exist for the public server after it.
      betters: (server, bytes) =>
        rcodeOf(bytes) === RCODE.NXDOMAIN ? servers.slice(0, servers.indexOf(server)) : [],
      // All were silent and any of them may be back, so ask all at once.
      nextMs: order.every((server) => this.isSilent(server)) ? 0 : NEXT_SERVER_MS,
      limitMs: ANSWER_TIMEOUT_MS,
    });
    if (answer === undefined) {
      throw new SkeinError('unavailable', 'dns-no-server', `no name server answered (${problem})`);
    }
    return answer;
  }

  /** In the given order, but servers that were silent lately come last. */
  private ordered(servers: readonly string[]): string[] {
    return [
      ...servers.filter((server) => !this.isSilent(server)),
      ...servers.filter((server) => this.isSilent(server)),
    ];
  }

  private isSilent(server: string): boolean {
    return (this.silent.get(server) ?? 0) > this.clock.monotonic();
  }

  private askInTime(query: Buffer, server: string, stream: boolean): Promise<Buffer> {
    const isLate = async (): Promise<never> => {
      await this.clock.sleep(BRIEF_TIMEOUT_MS);
      throw new Error('still no answer');
    };
    const late = this.isSilent(server) ? [isLate()] : [];
    return Promise.race([this.askServer(query, server, stream), ...late]);
  }

  /** Goes on when nobody waits any more, because a late answer still shows that the server is back. */
  private async askServer(query: Buffer, server: string, stream: boolean): Promise<Buffer> {
    if (this.underway >= NODE_MAX) {
      throw new SkeinError('exhausted', 'dns-busy', `${NODE_MAX} queries are under way on this node already`);
    }
    this.underway += 1;
    try {
      const answer = await (stream ? this.askTcp(query, server) : this.askUdp(query, server));
      this.silent.delete(server);
      remember(this.heard, server, this.clock.monotonic());
      return answer;
    } finally {
      this.underway -= 1;
    }
  }

  private waitFor(server: string, reject: (reason: Error) => void): Timer {
    const asked = this.clock.monotonic();
    return this.clock.after(ANSWER_TIMEOUT_MS, () => {
      // One query may be lost on its way. A server that answered another one meanwhile is not silent.
      if ((this.heard.get(server) ?? 0) < asked) {
        remember(this.silent, server, this.clock.monotonic() + SILENT_MS);
      }
      reject(new Error('no answer'));
    });
  }

  private askUdp(query: Buffer, server: string): Promise<Buffer> {
    const port = this.options.port ?? DNS_PORT;
    const family = isIPv4(server) ? 'udp4' : 'udp6';
    const fd = openSocket(this.options.namespace, 'udp', isIPv4(server) ? '0.0.0.0' : '::', 0);
    const socket = createSocket(family);
    return new Promise<Buffer>((resolve, reject) => {
      const timer = this.waitFor(server, reject);
      const settle = (): void => timer.cancel();
      socket.on('error', (error) => {
        settle();
        reject(error);
      });
      socket.on('message', (data) => {
        if (isAnswerTo(query, data)) {
          settle();
          resolve(Buffer.from(data));
        }
      });
      socket.bind({ fd });
      // A connected socket accepts answers from this server only, and reports an unreachable port at once. Wait for the
      // event: Node calls a callback even if there is no route to the server.
      socket.once('connect', () => socket.send(query));
      socket.connect(port, server);
    }).finally(() => socket.close());
  }

  private askTcp(query: Buffer, server: string): Promise<Buffer> {
    const port = this.options.port ?? DNS_PORT;
    const socket = new Socket({ fd: connectSocket(this.options.namespace, server, port) });
    return new Promise<Buffer>((resolve, reject) => {
      const timer = this.waitFor(server, reject);
      let received = Buffer.alloc(0);
      socket.on('error', reject);
      socket.on('close', () => {
        timer.cancel();
        reject(new Error('connection closed'));
      });
      socket.on('data', (chunk: Buffer) => {
        received = Buffer.concat([received, chunk]);
        const length = received.length < TCP_LENGTH_BYTES ? MESSAGE_MAX_BYTES : received.readUInt16BE(0);
        const message = received.subarray(TCP_LENGTH_BYTES, TCP_LENGTH_BYTES + length);
        if (message.length === length && isAnswerTo(query, message)) {
          resolve(message);
        } else if (message.length === length) {
          reject(new Error('the response does not match the query'));
        }
      });
      const prefix = Buffer.alloc(TCP_LENGTH_BYTES);
      prefix.writeUInt16BE(query.length);
      socket.write(Buffer.concat([prefix, query]));
    }).finally(() => socket.destroy());
  }
}

function rcodeOf(answer: Buffer): number {
  return answer.readUInt8(RCODE_OFFSET) & 0xf;
}

function remember(times: Map<string, number>, server: string, time: number): void {
  if (times.size >= REMEMBERED_MAX && !times.has(server)) {
    times.clear();
  }
  times.set(server, time);
}
