// The name server of one container. It runs in the daemon and listens on 127.0.0.11 inside the container's namespace.
// It answers from the views of the container's networks and forwards all other names upstream.
import { createSocket, type RemoteInfo, type Socket as UdpSocket } from 'node:dgram';
import { closeSync } from 'node:fs';
import { createServer, type Server, type Socket } from 'node:net';
import type { DecodedPacket } from 'dns-packet';
import type { Clock, Timer } from '../../../shared/clock.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import { Semaphore } from '../../../shared/async/semaphore.ts';
import { canTakeDescriptors, takeDescriptor } from '../../kernel/process/descriptor.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import type { NamespaceRef } from '../../kernel/namespace.ts';
import { muteSocket, openSocket, unmuteSocket } from '../../kernel/sockets/socket.ts';
import { RCODE, decide, fitDatagram, parseQuery, tcpResponse, udpResponse } from './answer.ts';
import type { Upstream } from './upstream.ts';
import type { Asker } from './zone.ts';

/** Queries of one container that wait for upstream at a time, so that a flood leaves room for others. */
const CONTAINER_MAX = 100;
/**
 * Longest wait for a free place. Together with upstream's time, the client still gets an answer before it asks again.
 */
const TURN_WAIT_MS = 2_000;
const CONNECTIONS_MAX = 32;
const IDLE_MS = 10_000;
/**
 * Queries and connections that one container may have answered at once, and per second after that. Each costs the
 * daemon about 0.1 ms. The allowance grows in small steps, so that a flood never delays other containers for long.
 */
const BURST_MAX = 1_000;
const QUESTIONS_PER_SECOND = 2_000;
const PIECE_MS = 50;
/** Longest wait for the views of the task's networks. Names outside the cluster resolve without managers. */
const VIEWS_WAIT_MS = 10_000;
const PIECE = (QUESTIONS_PER_SECOND * PIECE_MS) / 1_000;
/** So many addresses in an answer cost as much time as a query: a service may have thousands of tasks. */
const ADDRESSES_PER_QUESTION = 100;

export interface ResolverDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly upstream: Pick<Upstream, 'ask'>;
  /** Views of the task's networks, in the task's order, as they are now. */
  readonly views: () => readonly NetworkView[];
  /** Whether `views` has all of them. After a restart they must first come from the leader or from files. */
  readonly isComplete: () => boolean;
}

export interface ResolverOptions {
  readonly namespace: NamespaceRef;
  readonly address: string;
  /** Port to listen on. Called when sockets are opened, not when kept ones are taken over. */
  readonly port: () => number;
  /** Upstream servers. Read for each forwarded query, because the host's own servers change. */
  readonly servers: () => Promise<readonly string[]>;
  readonly asker?: Asker;
  /** The process that has kept this container's udp and tcp sockets since the last daemon ended. */
  readonly kept?: { readonly pid: number; readonly descriptors: readonly number[] } | undefined;
}

export class Resolver {
  private readonly dependencies: ResolverDependencies;
  private readonly options: ResolverOptions;
  private udp: UdpSocket | undefined;
  private tcp: Server | undefined;
  /** For each connection: the function that handles its received queries. */
  private readonly connections = new Map<Socket, () => void>();
  private turn = 0;
  private readonly outside: Semaphore;
  /** Descriptors of both sockets; they are open as long as `udp` and `tcp` are. */
  private own: readonly number[] = [];
  /** Queries that the container may ask now. Negative if more had arrived before the sockets were muted. */
  private allowed = BURST_MAX;
  /** Runs until the allowance is full again. */
  private refill: Timer | undefined;
  /** Set while the sockets are open but not read yet. */
  private waiting: Timer | undefined;
  private isMuted = false;
  private hasFlooded = false;

  constructor(dependencies: ResolverDependencies, options: ResolverOptions) {
    this.dependencies = dependencies;
    this.options = options;
    const { clock } = dependencies;
    const waitingMax = BURST_MAX - CONTAINER_MAX;
    this.outside = new Semaphore(CONTAINER_MAX, { clock, waitMs: TURN_WAIT_MS, waitingMax });
  }

  /**
   * Opens the sockets, or takes over kept ones. Synchronous, so the namespace can be used for a container right after.
   */
  open(): void {
    this.own = this.takeUp() ?? this.openAnew();
    if (this.own.length > 0) {
      this.waiting = this.dependencies.clock.after(VIEWS_WAIT_MS, () => this.begin());
      this.viewsChanged();
    }
  }

  /** Call this at every new view. Until all views are known, the kernel queues the queries. */
  viewsChanged(): void {
    if (this.waiting !== undefined && this.dependencies.isComplete()) {
      this.begin();
    }
  }

  private begin(): void {
    this.waiting?.cancel();
    this.waiting = undefined;
    const [udpDescriptor = -1, tcpDescriptor = -1] = this.own;
    const udp = createSocket('udp4');
    udp.on('error', (error) => this.failed('udp', error));
    udp.on('message', (data, from) => this.onDatagram(udp, data, from));
    udp.bind({ fd: udpDescriptor });
    this.udp = udp;
    const tcp = createServer((connection) => this.onConnection(connection));
    tcp.maxConnections = CONNECTIONS_MAX;
    tcp.on('error', (error) => this.failed('tcp', error));
    tcp.listen({ fd: tcpDescriptor });
    this.tcp = tcp;
  }

  /**
   * The sockets, for a process that keeps them while no daemon runs. Empty if the next daemon could not take them over.
   */
  get descriptors(): readonly number[] {
    return (this.udp ?? this.waiting) !== undefined && canTakeDescriptors() ? this.own : [];
  }

  private openAnew(): readonly number[] {
    const { namespace, address, kept } = this.options;
    const port = this.options.port();
    const opened: number[] = [];
    try {
      for (const kind of ['udp', 'tcp'] as const) {
        opened.push(openSocket(namespace, kind, address, port));
      }
      return opened;
    } catch (error) {
      opened.forEach(closeSync);
      if (kept === undefined && !hasErrno(error, 'EADDRINUSE')) {
        throw error;
      }
      // Either the process that keeps the sockets does not give them back, or a process of the container took the port
      // while no daemon ran. The task goes without names; the daemon starts all the same.
      this.failed('taken up', asError(error));
      return [];
    }
  }

  /** Takes over the kept sockets, with the queries that wait in them. */
  private takeUp(): readonly number[] | undefined {
    const { kept } = this.options;
    const taken: number[] = [];
    try {
      for (const descriptor of kept?.descriptors ?? []) {
        taken.push(takeDescriptor(kept?.pid ?? 0, descriptor));
      }
      // The last daemon may have ended while they were muted.
      taken.forEach(unmuteSocket);
    } catch (error) {
      this.dependencies.log.warn(
        { reason: errorMessage(error) },
        'cannot take over the sockets of a name server: opening new ones',
      );
      for (const descriptor of taken.splice(0)) {
        closeSync(descriptor);
      }
    }
    return taken.length === 0 ? undefined : taken;
  }

  close(): void {
    this.refill?.cancel();
    if (this.isMuted) {
      // Queries must wait in the sockets again while another process keeps them.
      this.isMuted = false;
      this.own.forEach(unmuteSocket);
    }
    if (this.waiting !== undefined) {
      this.waiting.cancel();
      this.waiting = undefined;
      this.own.forEach(closeSync);
    }
    this.udp?.close();
    this.tcp?.close();
    for (const connection of this.connections.keys()) {
      connection.destroy();
    }
    this.udp = undefined;
    this.tcp = undefined;
  }

  private failed(kind: string, error: Error): void {
    this.dependencies.log.error({ kind, reason: errorMessage(error) }, 'the name server of a task failed');
  }

  /** @param questions what it costs, in queries */
  private count(questions = 1): void {
    this.allowed -= questions;
    this.refill ??= this.dependencies.clock.after(PIECE_MS, () => this.allowMore());
    if (this.allowed <= 0 && !this.isMuted) {
      this.own.forEach(muteSocket);
      this.isMuted = true;
      if (!this.hasFlooded) {
        this.hasFlooded = true;
        this.dependencies.log.warn(
          { namespace: String(this.options.namespace) },
          `a task asks its name server more than ${QUESTIONS_PER_SECOND} times a second: the rest is dropped`,
        );
      }
    }
  }

  private allowMore(): void {
    this.refill = undefined;
    if (this.udp === undefined) {
      return;
    }
    this.allowed = Math.min(BURST_MAX, this.allowed + PIECE);
    if (this.allowed < BURST_MAX) {
      this.refill = this.dependencies.clock.after(PIECE_MS, () => this.allowMore());
    }
    if (this.isMuted && this.allowed > 0) {
      this.isMuted = false;
      this.own.forEach(unmuteSocket);
      for (const take of [...this.connections.values()]) {
        take();
      }
    }
  }

  private onDatagram(socket: UdpSocket, data: Buffer, from: RemoteInfo): void {
    if (this.udp === socket) {
      this.count();
    }
    const query = parseQuery(data);
    // Port 0 is invalid, but a container may forge it. No answer can be sent there.
    if (query === undefined || from.port === 0) {
      return;
    }
    const reply = (packet: Buffer): void => {
      if (this.udp === socket) {
        // The container may have closed its socket. Nobody waits for this answer then.
        socket.send(packet, from.port, from.address, () => undefined);
      }
    };
    const decision = decide(query, this.dependencies.views(), this.nextTurn(), this.options.asker);
    if (decision.kind === 'answer') {
      reply(udpResponse(query, decision.answers, decision.rcode));
      return;
    }
    this.forward(query, data, false)
      .then((answer) => reply(answer === undefined ? failure(query) : fitDatagram(query, answer)))
      .catch((error: unknown) => this.failed('udp', asError(error)));
  }

  private onConnection(connection: Socket): void {
    this.count();
    let received = Buffer.alloc(0);
    // A client that does not read its answers gets no more of them.
    const mustWait = (): boolean => this.isMuted || connection.writableNeedDrain;
    const take = (): void => {
      while (
        !mustWait() &&
        !connection.destroyed &&
        received.length >= 2 &&
        received.length >= 2 + received.readUInt16BE(0)
      ) {
        const length = received.readUInt16BE(0);
        this.count();
        this.onMessage(connection, Buffer.from(received.subarray(2, 2 + length)));
        received = received.subarray(2 + length);
      }
      if (mustWait()) {
        connection.pause();
      } else {
        connection.resume();
      }
    };
    this.connections.set(connection, take);
    connection.setTimeout(IDLE_MS, () => connection.destroy());
    connection.on('close', () => this.connections.delete(connection));
    connection.on('error', () => connection.destroy());
    connection.on('drain', take);
    connection.on('data', (chunk: Buffer) => {
      received = Buffer.concat([received, chunk]);
      take();
    });
  }

  private onMessage(connection: Socket, data: Buffer): void {
    const query = parseQuery(data);
    if (query === undefined) {
      connection.destroy();
      return;
    }
    const decision = decide(query, this.dependencies.views(), this.nextTurn(), this.options.asker);
    if (decision.kind === 'answer') {
      this.count(decision.answers.length / ADDRESSES_PER_QUESTION);
      connection.write(tcpResponse(query, decision.answers, decision.rcode));
      return;
    }
    this.forward(query, data, true)
      .then((answer) => {
        if (!connection.destroyed) {
          connection.write(answer === undefined ? tcpResponse(query, [], RCODE.SERVFAIL) : framed(answer));
        }
      })
      .catch((error: unknown) => this.failed('tcp', asError(error)));
  }

  /** Undefined if no server answered, or if the container asks too much. The client then gets SERVFAIL. */
  private async forward(query: DecodedPacket, data: Buffer, stream: boolean): Promise<Buffer | undefined> {
    const { upstream } = this.dependencies;
    try {
      return await this.outside.run(async () => upstream.ask(data, await this.options.servers(), stream));
    } catch (error) {
      this.dependencies.log.debug(
        { name: query.questions?.[0]?.name ?? '', reason: errorMessage(error) },
        'a query could not be forwarded',
      );
      return undefined;
    }
  }

  private nextTurn(): number {
    this.turn = (this.turn + 1) % 0x7fffffff;
    return this.turn;
  }
}

function failure(query: DecodedPacket): Buffer {
  return udpResponse(query, [], RCODE.SERVFAIL);
}

function framed(answer: Buffer): Buffer {
  const prefix = Buffer.alloc(2);
  prefix.writeUInt16BE(answer.length);
  return Buffer.concat([prefix, answer]);
}

function asError(error: unknown): Error {
  return error instanceof Error ? error : new Error(String(error));
}
