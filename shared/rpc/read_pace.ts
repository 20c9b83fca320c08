// Limits how long one turn of the event loop reads from workers. Node.js reads all ready sockets in one turn, and thousands
// of nodes may report or close together. So a full turn stops all reads, and the next turns start them again in groups.
import type { Duplex } from 'node:stream';
import type { Clock } from '../clock.ts';
import { KEEPALIVE_TIMEOUT_MS, MAX_CONNECTIONS_PER_WORKER } from './limits.ts';
import { handleOf } from './socket_handle.ts';

const READ_PACE = {
  turnMs: 16,
  /** A turn reads at least so many connections. So one worker cannot make the others wait. */
  leastInTurn: MAX_CONNECTIONS_PER_WORKER + 1,
  /** Connections that start again in one turn. */
  group: 512,
  /** After this wait, one turn reads everything, because a long turn does less harm than a lost session. */
  waitMsPerConnection: 0.5,
};
/** The same happens after this share of the patience, which is half a heartbeat period. */
const PATIENCE_SHARE = 0.25;
const BLOCKED_RETRY_MS = 100;

export interface ReadPaceDependencies {
  readonly clock: Clock;
  /** A peer may take at least this long to answer a ping. */
  readonly patienceMs?: () => number;
}

interface Peer {
  readonly socket: Duplex;
  /** When its last wait began. */
  sinceMs: number;
}

export class ReadPace {
  private readonly clock: Clock;
  private readonly patienceMs: () => number;
  private readonly limits: typeof READ_PACE;
  private readonly reading = new Set<Peer>();
  /** The longest wait first. */
  private readonly stopped: Peer[] = [];
  private startedInTurn: readonly Peer[] = [];
  private readonly heardInTurn = new Set<Peer>();
  private firstHeardMs = 0;
  private mayStop = true;
  private nextTurn: NodeJS.Immediate | undefined;

  constructor({ clock, patienceMs }: ReadPaceDependencies, limits = READ_PACE) {
    this.clock = clock;
    this.patienceMs = patienceMs ?? (() => KEEPALIVE_TIMEOUT_MS);
    this.limits = limits;
  }

  /** @returns a function to call whenever something was read from the socket */
  add(socket: Duplex): () => void {
    const peer = { socket, sinceMs: this.clock.monotonic() };
    const onHeard = (): void => this.hear(peer);
    this.reading.add(peer);
    socket.on('end', onHeard).on('error', onHeard);
    socket.on('close', () => this.reading.delete(peer));
    return onHeard;
  }

  private hear(peer: Peer): void {
    const { heardInTurn, limits } = this;
    const nowMs = this.clock.monotonic();
    if (heardInTurn.size === 0) {
      this.firstHeardMs = nowMs;
      this.awaitTurn();
    }
    heardInTurn.add(peer);
    if (
      this.mayStop &&
      heardInTurn.size >= limits.leastInTurn &&
      nowMs - this.firstHeardMs >= limits.turnMs
    ) {
      this.stopAll(nowMs);
    }
  }

  /** Allocates nothing for each peer, because allocation is very slow while V8 marks the heap. */
  private stopAll(nowMs: number): void {
    const { reading, heardInTurn, stopped } = this;
    this.mayStop = false;
    // This turn may not have reached them, so they keep their places.
    const unheard = this.startedInTurn.filter((peer) => !heardInTurn.has(peer) && reading.delete(peer));
    unheard.forEach(stop);
    stopped.unshift(...unheard);
    reading.forEach((peer) => {
      stop(peer);
      peer.sinceMs = nowMs;
      stopped.push(peer);
    });
    reading.clear();
  }

  private awaitTurn(): void {
    this.nextTurn ??= setImmediate(() => this.beginTurn());
  }

  private beginTurn(): void {
    const { stopped, limits } = this;
    this.nextTurn = undefined;
    this.heardInTurn.clear();
    this.mayStop = stopped[0] === undefined || !this.isOverdue(stopped[0]);
    this.startedInTurn = stopped.splice(0, this.mayStop ? limits.group : stopped.length);
    for (const peer of this.startedInTurn) {
      this.start(peer);
      this.awaitTurn();
    }
  }

  private isOverdue({ sinceMs }: Peer): boolean {
    const bySizeMs = (this.stopped.length + this.reading.size) * this.limits.waitMsPerConnection;
    return this.clock.monotonic() - sinceMs > Math.min(bySizeMs, this.patienceMs() * PATIENCE_SHARE);
  }

  private start(peer: Peer): void {
    const { socket } = peer;
    if (socket.destroyed) {
      return;
    }
    const handle = handleOf(socket);
    // HTTP/2 reads nothing from a peer that takes no answers, which limits the memory. A start would undo that.
    if ((handle?.writeQueueSize ?? 0) > 0) {
      this.clock.after(BLOCKED_RETRY_MS, () => this.start(peer));
      return;
    }
    this.reading.add(peer);
    handle?.readStart?.();
  }
}

function stop({ socket }: Peer): void {
  handleOf(socket)?.readStop?.();
}
