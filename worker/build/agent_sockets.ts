// `RUN --mount=type=ssh`: a socket for the step that leads to the client's SSH agent. The client hears of each connection by a
// ticket, and calls back with it. Keys never come to this node.
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { SkeinError } from '../../shared/errors.ts';
import { newId } from '../../shared/ids.ts';
import type { Random } from '../../shared/random.ts';

/** Of one step at a time. Each costs the client a connection. */
const CONNECTIONS_MAX = 64;
/** For the client to call back. */
const CALL_BACK_MS = 30_000;

export class AgentSockets {
  private readonly random: Random;
  private readonly waiting = new Map<string, Socket>();

  constructor({ random }: { readonly random: Random }) {
    this.random = random;
  }

  /** @returns the function that closes the socket and its connections */
  async listen(path: string, onCall: (ticket: string) => void): Promise<() => void> {
    const sockets = new Set<Socket>();
    const server = createServer({ allowHalfOpen: true }, (socket) => {
      const ticket = newId(this.random);
      sockets.add(socket);
      this.waiting.set(ticket, socket);
      socket.setTimeout(CALL_BACK_MS, () => socket.destroy());
      socket.on('error', () => undefined);
      socket.once('close', () => {
        sockets.delete(socket);
        this.waiting.delete(ticket);
      });
      onCall(ticket);
    });
    server.maxConnections = CONNECTIONS_MAX;
    await once(server.listen(path), 'listening');
    // A connection that cannot be accepted fails in the step.
    server.on('error', () => undefined);
    return () => {
      server.close();
      for (const socket of sockets) {
        socket.destroy();
      }
    };
  }

  /** The step's connection. A ticket counts once. @throws SkeinError `no-such-ticket` */
  take(ticket: string): Socket {
    const socket = this.waiting.get(ticket);
    if (socket === undefined) {
      throw new SkeinError('not-found', 'no-such-ticket', 'no step of a build waits for this SSH agent');
    }
    this.waiting.delete(ticket);
    return socket.setTimeout(0);
  }
}
