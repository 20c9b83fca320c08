// The interface between a server and the source of its connections. Sockets speak plain HTTP/2 when the server gets
// them.
import type { Duplex } from 'node:stream';
import type { Peer } from '../protocol/peer.ts';

/** The addresses of one connection as node reports them; unix sockets have none. */
export interface ConnectionEnds {
  readonly remoteAddress?: string | undefined;
  readonly remotePort?: number | undefined;
  readonly localAddress?: string | undefined;
  readonly localPort?: number | undefined;
}

/** A name for an open connection. No two have the same four values. */
export function connectionKey(ends: ConnectionEnds): string {
  return `${ends.remoteAddress}|${ends.remotePort}|${ends.localAddress}|${ends.localPort}`;
}

/** A connection as it is handed over. */
export interface AcceptedConnection {
  readonly socket: Duplex;
  /** True when the other end has no certificate, or a refused one. */
  readonly isStranger: boolean;
}

export interface RpcListener {
  /** True for a unix socket. It needs no pings, because the kernel reports when the other end is gone. */
  readonly isLocal: boolean;
  /** Begins to accept; throws `address-in-use`, `address-not-available` or `permission-denied`. */
  start(accept: (connection: AcceptedConnection) => void): Promise<void>;
  /** Accepts no more connections. Open ones stay until `closeConnections`. */
  stop(): Promise<void>;
  closeConnections(): void;
  /** Checks who is at the other end, for every call. Throws when the peer is refused. */
  authenticate(key: string): Peer;
  /** Where it listens, once started: `host:port` or the socket's path. */
  readonly address: string;
}
