// The socket to which the forced command of ssh connects (bin/ssh_command.js). The command sends a line with a grant's name
// and id, gets one byte, and then speaks HTTP. Only the account's user is believed.
import { once } from 'node:events';
import { chmod, chown, rm } from 'node:fs/promises';
import { createServer, type Socket } from 'node:net';
import { grantEnded, grantsUnknown, tooManyConnections } from '../../shared/access/errors.ts';
import { GRANT_NAME } from '../../shared/api/access.ts';
import type { Clock } from '../../shared/clock.ts';
import { SkeinError } from '../../shared/errors.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Grant } from '../../shared/model/access.ts';
import { peerUser } from '../../worker/kernel/sockets/peer_user.ts';
import type { AccessBook } from './access_book.ts';

/** Each costs the manager two processes. `docker stats` and `docker compose` open one for each container. */
export const MAX_CONNECTIONS = 100;
/** For the first line, and for a refused client to ask its question and read the reason. */
const SHORT_STAY_MS = 10_000;

/** A connection that only learns why it is not served. */
export interface Refusal {
  readonly name: string;
  readonly error: SkeinError;
}

export interface GrantSocketDependencies {
  readonly clock: Clock;
  readonly book: AccessBook;
  /** @throws SkeinError that says why this node has no working manager */
  readonly requireManager: () => void;
  readonly serve: (connection: Socket, verdict: Grant | Refusal) => void;
}

export class GrantSocket implements Startable {
  private readonly dependencies: GrantSocketDependencies;
  private readonly path: string;
  private readonly server = createServer({ allowHalfOpen: true }, (socket) => this.greet(socket));
  /** With the id of the grant, once that is admitted. */
  private readonly open = new Map<Socket, string>();
  private trustedUid: number | undefined;

  constructor(dependencies: GrantSocketDependencies, options: { readonly path: string }) {
    this.dependencies = dependencies;
    this.path = options.path;
  }

  async start(): Promise<void> {
    await rm(this.path, { force: true });
    await once(this.server.listen(this.path), 'listening');
    await chmod(this.path, 0o600);
  }

  /** The API ends the connections that it has. */
  async stop(): Promise<void> {
    this.server.close();
  }

  async trust(uid: number | undefined): Promise<void> {
    if (uid !== this.trustedUid) {
      this.trustedUid = undefined;
      await chown(this.path, uid ?? 0, -1);
      this.trustedUid = uid;
    }
  }

  private greet(socket: Socket): void {
    socket.on('error', () => undefined);
    if (this.trustedUid === undefined || peerUser(socket)?.uid !== this.trustedUid) {
      socket.destroy();
      return;
    }
    const limit = this.dependencies.clock.after(SHORT_STAY_MS, () => socket.destroy());
    socket.once('close', () => {
      limit.cancel();
      this.open.delete(socket);
    });
    // A unix socket does not split a write of this size.
    socket.once('data', (line: Buffer) => {
      const [, name = '', id = ''] = /^(\S+) (\w+)\n$/.exec(line.toString('latin1')) ?? [];
      if (!GRANT_NAME.test(name) || !this.server.listening) {
        socket.destroy();
        return;
      }
      const verdict = this.judge(name, id);
      if ('id' in verdict) {
        limit.cancel();
        this.open.set(socket, id);
        this.dependencies.book.connections.note(socket, [verdict]);
      }
      this.dependencies.serve(socket, verdict);
      socket.write('\n');
    });
  }

  private judge(name: string, id: string): Grant | Refusal {
    const { book } = this.dependencies;
    if (book.standing !== 'known') {
      return { name, error: this.whyUnknown() };
    }
    const grant = book.living(name, id);
    if (grant === undefined) {
      return { name, error: grantEnded(name) };
    }
    const count = [...this.open.values()].filter((other) => other === id).length;
    return count < MAX_CONNECTIONS ? grant : { name, error: tooManyConnections(name, MAX_CONNECTIONS) };
  }

  private whyUnknown(): SkeinError {
    try {
      this.dependencies.requireManager();
      return grantsUnknown();
    } catch (error) {
      return error instanceof SkeinError && error.code !== 'locked' ? error : lockedManager();
    }
  }
}

function lockedManager(): SkeinError {
  return new SkeinError(
    'unavailable',
    'locked',
    'this manager is locked, so it knows no grants: use another manager, or let root run `skein swarm unlock` there',
  );
}
