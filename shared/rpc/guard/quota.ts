// Limits the open calls and the unread messages of each caller. A worker counts by its node id over all its
// connections. Managers are trusted. Callers without a certificate cannot be told apart, so each of their calls has a
// small account of its own.
import type { Id } from '../../model/meta.ts';
import type { Peer } from '../../protocol/peer.ts';
import { tooManyCalls } from '../errors.ts';
import {
  MAX_CALLS_PER_WORKER,
  MAX_UNREAD_BYTES_PER_STRANGER_CALL,
  MAX_UNREAD_BYTES_PER_WORKER,
} from '../limits.ts';

/** One call's share of its caller's quota. */
export interface Allowance {
  /** Takes memory for unread messages. False when the caller holds as much as it may. */
  take(bytes: number): boolean;
  give(bytes: number): void;
  /** Call this once, at the end of the call. */
  leave(): void;
}

interface Account {
  calls: number;
  freeBytes: number;
}

export class CallerQuota {
  private readonly workers = new Map<Id, Account>();

  /** Opens a call for the peer of a connection. Undefined for a trusted one. Throws `too-many-calls`. */
  enter(peer: Peer): Allowance | undefined {
    if (peer.kind === 'stranger') {
      return allowanceOf({ calls: 1, freeBytes: MAX_UNREAD_BYTES_PER_STRANGER_CALL }, () => undefined);
    }
    return peer.kind === 'node' && peer.role === 'worker' ? this.open(peer.nodeId) : undefined;
  }

  private open(nodeId: Id): Allowance {
    const account = this.workers.get(nodeId) ?? { calls: 0, freeBytes: MAX_UNREAD_BYTES_PER_WORKER };
    if (account.calls >= MAX_CALLS_PER_WORKER) {
      throw tooManyCalls(MAX_CALLS_PER_WORKER);
    }
    account.calls += 1;
    this.workers.set(nodeId, account);
    return allowanceOf(account, () => {
      account.calls -= 1;
      if (account.calls === 0) {
        this.workers.delete(nodeId);
      }
    });
  }
}

function allowanceOf(account: Account, leave: () => void): Allowance {
  return {
    take: (bytes) => {
      const fits = bytes <= account.freeBytes;
      account.freeBytes -= fits ? bytes : 0;
      return fits;
    },
    give: (bytes) => {
      account.freeBytes += bytes;
    },
    leave,
  };
}
