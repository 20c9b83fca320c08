// The socket to which HAProxy's workers send their rings. It gives whole lines, and knows nothing of what they say.
import { once } from 'node:events';
import { chmod, chown, rm } from 'node:fs/promises';
import { createServer, type Server, type Socket } from 'node:net';
import { endsWithin } from '../../../shared/async/time_limit.ts';
import type { Clock } from '../../../shared/clock.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import { LINE_MAX_BYTES } from './config.ts';

/** A reader that has caught up rests so long. Lines then come in batches, and not with a wake-up for each. */
const REST_MS = 20;
/** A smaller chunk shows that nothing more waits. */
const BATCH_BYTES = 16 * 1024;
/** Each worker has one, and a reload leaves few workers that still send. */
const MAX_CONNECTIONS = 64;
/** For the lines that are under way when skeind stops. */
const LAST_LINES_MS = 500;

export interface ReceiverDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  /** @param lines in Latin-1, without their line feeds */
  readonly take: (lines: readonly string[]) => void;
}

export class Receiver {
  private readonly dependencies: ReceiverDependencies;
  private readonly server: Server;
  private readonly readers = new Map<Socket, Promise<void>>();

  constructor(dependencies: ReceiverDependencies) {
    this.dependencies = dependencies;
    // Node reads ahead up to this mark, which would undo the rest.
    this.server = createServer({ highWaterMark: 1 }, (socket) => {
      this.readers.set(
        socket,
        this.read(socket).finally(() => this.readers.delete(socket)),
      );
    });
    this.server.maxConnections = MAX_CONNECTIONS;
    this.server.on('error', (error) => this.warn(error));
  }

  /** @param user the only one besides root who may connect */
  async listen(path: string, user: number): Promise<void> {
    await rm(path, { force: true });
    await once(this.server.listen(path), 'listening');
    await chmod(path, 0o600);
    await chown(path, user, user);
  }

  /** HAProxy keeps later lines in its ring. */
  async close(): Promise<void> {
    this.server.close();
    for (const socket of this.readers.keys()) {
      socket.end();
    }
    await endsWithin(this.dependencies.clock, LAST_LINES_MS, Promise.all(this.readers.values()));
    for (const socket of this.readers.keys()) {
      socket.destroy();
    }
  }

  private async read(socket: Socket): Promise<void> {
    const { clock, take } = this.dependencies;
    let begun = '';
    let hasRested = false;
    try {
      for await (const chunk of socket as AsyncIterable<Buffer>) {
        const lines = (begun + chunk.toString('latin1')).split('\n');
        begun = (lines.pop() ?? '').slice(0, LINE_MAX_BYTES);
        take(lines);
        // The first chunk after a rest was read before it, so it does not tell what waits.
        hasRested = !hasRested && chunk.length < BATCH_BYTES;
        if (hasRested) {
          await clock.sleep(REST_MS);
        }
      }
    } catch (error) {
      this.warn(error);
    }
  }

  private warn(error: unknown): void {
    this.dependencies.log.warn({ error: errorMessage(error) }, 'cannot read the access log');
  }
}
