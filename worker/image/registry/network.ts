// Opens TCP connections and resolves names. All requests to registries use this interface. So a test with another `Network` can
// be sure that nothing leaves the machine.
import { lookup } from 'node:dns/promises';
import type { Socket } from 'node:net';
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import { systemClock } from '../../../shared/clock.ts';
import { dial } from '../../../shared/dial.ts';

export interface Address {
  readonly host: string;
  readonly port: number;
}

export interface Network {
  /** Rejects if there is no connection in time, or with the signal's reason. */
  dial(address: Address, limitMs: number, signal: AbortSignal): Promise<Socket>;
  /** The addresses of a name. Rejects if it has none. */
  resolve(host: string): Promise<readonly string[]>;
}

/** After this time without data, the kernel checks whether the peer still exists. */
const KEEP_ALIVE_MS = 30_000;

export const systemNetwork: Network = {
  dial: dialDirectly,
  resolve: async (host) => (await lookup(host, { all: true })).map(({ address }) => address),
};

async function dialDirectly({ host, port }: Address, limitMs: number, signal: AbortSignal): Promise<Socket> {
  const late = () => new Error(`no connection to port ${port} within ${limitMs / 1000} s`);
  const socket = await withTimeLimit({ clock: systemClock, limitMs, signal, late }, (within) =>
    dial(host, port, systemClock, within),
  );
  return socket.setNoDelay().setKeepAlive(true, KEEP_ALIVE_MS);
}
