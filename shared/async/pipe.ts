// Joins streams of which one may have closed already, such as the connection of a client.
import type { Duplex, Readable, Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';

/**
 * After a failure, all streams are destroyed. `pipeline` leaves them open if one had closed before the call, and its form
 * with a callback then throws.
 */
export async function pipe(...streams: readonly [Readable, ...Duplex[], Writable]): Promise<void> {
  try {
    await pipeline(streams);
  } catch (error) {
    for (const stream of streams) {
      stream.destroy();
    }
    throw error;
  }
}
