// Limits how long one turn of the event loop reads from workers. Node.js reads all ready sockets in one turn, and thousands
// of nodes may report or close together. So a full turn stops the ready sockets, and the next turns start them again in groups.
import type { Duplex } from 'node:stream';
import type { Clock } from '../clock.ts';
import { errorMessage } from '../errors.ts';
import type { Logger } from '../log.ts';
import type { Id } from '../model/meta.ts';
import type { Arrivals } from './arrivals.ts';
import { KEEPALIVE_TIMEOUT_MS } from './limits.ts';
import { descriptorOf, handleOf } from './socket_handle.ts';

export const READ_PACE = {
  /** So few connections cannot make a long turn, and are not paced. */
  fewConnections: 16,
  turnMs: 10,
  /** A turn reads from at least so many workers. So one worker cannot make the others wait. */
  leastInTurn: 4,
  /** Connections that start again in one turn. A larger group would mostly be stopped again, unread. */
  group: 128,
  /** After this wait, one turn reads everything, because a long turn does less harm than a lost session. */
  longestWaitMs: 2_500,
};
/** The same happens after this share of the patience, which is half a heartbeat period. */
const PATIENCE_SHARE = 0.25;
/** Until then, a turn's time and group grow with the wait, up to this factor. So a burst rarely needs the long turn. */
const MOST_STRETCH = 3;
const BLOCKED_RETRY_MS = 100;

export interface ReadPaceDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly openArrivals: () => Promise<Arrivals>;
  /** A peer may take at least this long to answer a ping. */
  readonly patienceMs?: () => number;
}

interface Peer {
  readonly socket: Duplex;
  readonly workerId: Id;
  isStopped: boolean;
  /** When its last wait began. */
  sinceMs: number;
}

export class ReadPace {
  private readonly dependencies: ReadPaceDependencies;
  private readonly limits: typeof READ_PACE;
  /** By the descriptor of the socket. */
  private readonly peers = new Map<number, Peer>();
  private arrivals: Arrivals | undefined;
  private opening: Promise<void> | undefined;
  /** The longest wait first. */
  private readonly stopped: Peer[] = [];
  private startedInTurn: readonly Peer[] = [];
  private readonly heardInTurn = new Set<Peer>();
  private readonly workersInTurn = new Set<Id>();
  private firstHeardMs = 0;
  /** Multiplies the time and the group of this turn. Infinite when it reads everything. */
  private stretch = 1;
  private nextTurn: NodeJS.Immediate | undefined;

  constructor(dependencies: ReadPaceDependencies, limits = READ_PACE) {
    this.dependencies = dependencies;
    this.limits = limits;
  }

  /** @returns a function to call whenever something was read from the socket */
  add(socket: Duplex, workerId: Id): () => void {
    const { peers } = this;
    const descriptor = descriptorOf(socket);
    const peer = { socket, workerId, isStopped: false, sinceMs: 0 };
    const onHeard = (): void => this.hear(peer);
    socket.on('end', onHeard).on('error', onHeard);
    // When a socket closes, its descriptor may already belong to another one.
    socket.on('close', () => peers.get(descriptor) === peer && peers.delete(descriptor));
    peers.set(descriptor, peer);
    this.arrivals?.watch(descriptor);
    if (peers.size > this.limits.fewConnections) {
      this.opening ??= this.open();
    }
    return onHeard;
  }

  /** Call this when no more sockets are added. */
  async stop(): Promise<void> {
    await this.opening;
    this.arrivals?.close();
    this.arrivals = undefined;
  }

  private async open(): Promise<void> {
    try {
      this.arrivals = await this.dependencies.openArrivals();
      for (const descriptor of this.peers.keys()) {
        this.arrivals.watch(descriptor);
      }
    } catch (error) {
      this.dependencies.log.warn({ error: errorMessage(error) }, 'reads from workers are not paced');
    }
  }

  private hear(peer: Peer): void {
    const { heardInTurn, workersInTurn, limits } = this;
    const nowMs = this.dependencies.clock.monotonic();
    if (heardInTurn.size === 0) {
      this.firstHeardMs = nowMs;
      this.awaitTurn();
    }
    heardInTurn.add(peer);
    workersInTurn.add(peer.workerId);
    if (
      workersInTurn.size >= limits.leastInTurn &&
      nowMs - this.firstHeardMs >= limits.turnMs * this.stretch
    ) {
      this.endTurn();
    }
  }

  /** May run again in the same turn, because sockets can become ready before Node.js asks the kernel for them. */
  private endTurn(): void {
    // This turn has not reached them, so they keep their places.
    const unheard = this.startedInTurn.filter((peer) => !peer.isStopped && !this.heardInTurn.has(peer));
    unheard.forEach(stopReading);
    this.stopped.unshift(...unheard);
    this.startedInTurn = [];
    this.queueArrivals();
  }

  private queueArrivals(): void {
    for (const descriptor of this.arrivals?.take() ?? []) {
      const peer = this.peers.get(descriptor);
      if (peer?.isStopped === false) {
        stopReading(peer);
        this.queue(peer);
      }
    }
  }

  private queue(peer: Peer): void {
    peer.sinceMs = this.dependencies.clock.monotonic();
    this.stopped.push(peer);
    this.awaitTurn();
  }

  private awaitTurn(): void {
    this.nextTurn ??= setImmediate(() => this.beginTurn());
  }

  private beginTurn(): void {
    const { stopped, limits } = this;
    this.nextTurn = undefined;
    this.heardInTurn.clear();
    this.workersInTurn.clear();
    this.stretch = stopped[0] === undefined ? 1 : this.stretchFor(stopped[0]);
    if (stopped.length > 0) {
      // Otherwise they would be read before those that have waited.
      this.queueArrivals();
    }
    this.startedInTurn = stopped.splice(0, limits.group * this.stretch);
    for (const peer of this.startedInTurn) {
      this.start(peer);
      this.awaitTurn();
    }
  }

  private stretchFor({ sinceMs }: Peer): number {
    const { clock, patienceMs } = this.dependencies;
    const byPatienceMs = (patienceMs?.() ?? KEEPALIVE_TIMEOUT_MS) * PATIENCE_SHARE;
    const longestMs = Math.min(this.limits.longestWaitMs, byPatienceMs);
    const waitMs = clock.monotonic() - sinceMs;
    return waitMs >= longestMs ? Number.POSITIVE_INFINITY : 1 + ((MOST_STRETCH - 1) * waitMs) / longestMs;
  }

  private start(peer: Peer): void {
    const { socket } = peer;
    if (socket.destroyed) {
      return;
    }
    const handle = handleOf(socket);
    // HTTP/2 reads nothing from a peer that takes no answers, which limits the memory. A start would undo that.
    if ((handle?.writeQueueSize ?? 0) > 0) {
      this.dependencies.clock.after(BLOCKED_RETRY_MS, () => this.queue(peer));
      return;
    }
    peer.isStopped = false;
    handle?.readStart?.();
  }
}

function stopReading(peer: Peer): void {
  peer.isStopped = true;
  handleOf(peer.socket)?.readStop?.();
}
