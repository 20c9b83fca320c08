// Checks every call before any of its messages is read. The listener says who calls, the method table says whether
// the caller may, and the quota limits how much it may have open.
import type { Metadata } from '@grpc/grpc-js';
import type { Peer } from '../../protocol/peer.ts';
import { callerNotAllowed, messageTooLarge } from '../errors.ts';
import { forwardedPeer, withGrant } from '../forwarded_peer.ts';
import { MAX_HEADER_BYTES } from '../limits.ts';
import type { RpcListener } from '../listener.ts';
import type { Caller } from '../method.ts';
import type { AnyMethod } from '../method_entries.ts';
import { type Allowance, CallerQuota } from './quota.ts';

/** HTTP/2 counts this for each field, besides its name and value (RFC 9113, 6.5.2). */
const FIELD_OVERHEAD_BYTES = 32;

export interface AllowedCaller {
  /** The original caller where a manager passed the call on. */
  readonly peer: Peer;
  readonly forwarded: boolean;
  /** Undefined for a trusted caller. */
  readonly allowance: Allowance | undefined;
}

export class Gate {
  private readonly listener: Pick<RpcListener, 'authenticate'>;
  private readonly quota = new CallerQuota();

  constructor(dependencies: { readonly listener: Pick<RpcListener, 'authenticate'> }) {
    this.listener = dependencies.listener;
  }

  /**
   * Lets a call in and counts it; what a manager passes on is the manager's own.
   * @param connection the listener's key of the connection that the call came by
   * Throws what the listener throws for a refused peer, `caller-not-allowed`, `forward-untrusted`, or the quota's word.
   */
  allow(connection: string, metadata: Metadata, method: AnyMethod): AllowedCaller {
    const connectionPeer = this.listener.authenticate(connection);
    if (bytesOf(metadata) > MAX_HEADER_BYTES) {
      throw messageTooLarge(`the headers of a call may have ${MAX_HEADER_BYTES} bytes`);
    }
    const original = forwardedPeer(metadata, connectionPeer);
    const peer = original ?? withGrant(metadata, connectionPeer);
    const caller = callerOf(peer);
    if (!method.allow.includes(caller)) {
      throw callerNotAllowed(method.path, caller);
    }
    return { peer, forwarded: original !== undefined, allowance: this.quota.enter(connectionPeer) };
  }
}

function callerOf(peer: Peer): Caller {
  return peer.kind === 'node' ? peer.role : peer.kind;
}

function bytesOf(metadata: Metadata): number {
  let bytes = 0;
  for (const name of Object.keys(metadata.getMap())) {
    for (const value of metadata.get(name)) {
      bytes += name.length + value.length + FIELD_OVERHEAD_BYTES;
    }
  }
  return bytes;
}
