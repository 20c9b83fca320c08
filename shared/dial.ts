// Opens a TCP connection to a name with several addresses (RFC 8305). Node gives up an attempt when it starts the next one, so a
// slow host is lost if its other address has no route. Here all attempts go on, and the first connection wins.
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { untilAborted } from './async/until_aborted.ts';
import type { Clock } from './clock.ts';

/** The next address is tried after this time, or when the one before has failed. */
const STAGGER_MS = 250;
/** Addresses of each family that are tried. */
const MAX_ADDRESSES = 4;
/** For connections that Node or a library opens: Node's time for each address. Enough for one lost packet. */
export const ADDRESS_ATTEMPT_MS = 2_500;

/** @throws the most telling error, or the signal's reason */
export async function dial(host: string, port: number, clock: Clock, signal: AbortSignal): Promise<Socket> {
  const found = await untilAborted(lookup(host, { all: true }), signal);
  const preferred = found.filter(({ family }) => family === found[0]?.family);
  const others = found.filter(({ family }) => family !== found[0]?.family);
  const inTurns = Array.from({ length: MAX_ADDRESSES }, (_, at) => [preferred[at], others[at]]).flat();
  const openers = inTurns.flatMap((one) =>
    one === undefined ? [] : [() => connect({ host: one.address, port })],
  );
  return firstConnected(openers, clock, signal);
}

export async function firstConnected(
  openers: readonly (() => Socket)[],
  clock: Clock,
  signal: AbortSignal,
): Promise<Socket> {
  const sockets: Socket[] = [];
  const attempts: Promise<Socket>[] = [];
  const pauses = new AbortController();
  let winner: Socket | undefined;
  try {
    for (const open of openers) {
      signal.throwIfAborted();
      const socket = open().on('error', () => undefined);
      const attempt = once(socket, 'connect').then(() => socket);
      sockets.push(socket);
      attempts.push(attempt);
      const pause = clock.sleep(STAGGER_MS, pauses.signal).then(() => undefined);
      const news = Promise.race([Promise.any(attempts), attempt, pause]).catch(() => undefined);
      if ((await untilAborted(news, signal)) !== undefined) {
        break;
      }
    }
    winner = await untilAborted(Promise.any(attempts), signal);
    return winner;
  } catch (error) {
    throw error instanceof AggregateError ? mostTelling(error.errors) : error;
  } finally {
    pauses.abort();
    for (const socket of sockets.filter((one) => one !== winner)) {
      socket.destroy();
    }
  }
}

/** A family that this host lacks says nothing about the server. */
function mostTelling(errors: readonly NodeJS.ErrnoException[]): unknown {
  return errors.find(({ code }) => code !== 'ENETUNREACH' && code !== 'EADDRNOTAVAIL') ?? errors[0];
}
