// Lets only a few TLS handshakes end in one turn of the event loop. A slow caller goes on without a place (admission.ts). So
// hundreds may send their certificates together, and Node.js would read and check them all in one turn.
import type { Socket } from 'node:net';
import { MAX_HANDSHAKES_PER_TURN } from './limits.ts';
import { handleOf } from './socket_handle.ts';

export class HandshakePace {
  /** The plain sockets below the unfinished handshakes, by connection key. */
  private readonly unfinished = new Map<string, Socket>();
  private stopped: ReadonlyMap<string, Socket> = new Map();
  /** Those that the turn before has stopped. */
  private resumed: ReadonlyMap<string, Socket> = new Map();
  private nextTurn: NodeJS.Immediate | undefined;
  private endedInTurn = 0;

  begin(key: string, socket: Socket): void {
    this.unfinished.set(key, socket);
    // When a socket closes, its key may already belong to another connection.
    socket.once('close', () => this.unfinished.get(key) === socket && this.unfinished.delete(key));
  }

  /** The handshake has succeeded. Failures do not count, because a stranger's cheap junk would then slow the members. */
  end(key: string): void {
    this.unfinished.delete(key);
    this.awaitTurn();
    // After a stop, only resumed handshakes count. Otherwise a flood of new callers could keep them stopped.
    if (this.resumed.size > 0 && !this.resumed.has(key)) {
      return;
    }
    this.endedInTurn += 1;
    if (this.endedInTurn === MAX_HANDSHAKES_PER_TURN) {
      this.stopped = new Map(this.unfinished);
      for (const socket of this.stopped.values()) {
        handleOf(socket)?.readStop?.();
      }
    }
  }

  private awaitTurn(): void {
    this.nextTurn ??= setImmediate(() => this.beginTurn());
  }

  private beginTurn(): void {
    [this.resumed, this.stopped] = [this.stopped, new Map()];
    this.nextTurn = undefined;
    this.endedInTurn = 0;
    for (const socket of this.resumed.values()) {
      handleOf(socket)?.readStart?.();
      this.awaitTurn();
    }
  }
}
