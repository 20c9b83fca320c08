// Limits the open calls and the unread messages of each caller. A worker counts by its node id over all its
// connections. Managers are trusted. Callers without a certificate cannot be told apart, so each connection has
// small limits of its own (MAX_CALLS_PER_STRANGER).
import type { Peer } from '../protocol/peer.ts';
import { tooManyCalls } from './errors.ts';
import {
  MAX_CALLS_PER_WORKER,
  MAX_MESSAGE_BYTES,
  MAX_STRANGER_MESSAGE_BYTES,
  MAX_UNREAD_BYTES_PER_WORKER,
} from './limits.ts';
import { type ReadBudget, UNCOUNTED } from './message_reader.ts';

/** Permission for one call. Call `leave` once at its end. */
export interface Admission {
  readonly maxMessageBytes: number;
  /** Memory that a message gets before its bytes have come. */
  readonly firstBytes: number;
  readonly budget: ReadBudget;
  leave(): void;
}

interface Account {
  calls: number;
  bytes: number;
}

/** Untrusted callers get little more memory than they have sent bytes. */
const FIRST_BYTES = 1024;
const WITHOUT_ACCOUNT = { budget: UNCOUNTED, leave: () => undefined } as const;
const STRANGER: Admission = {
  ...WITHOUT_ACCOUNT,
  maxMessageBytes: MAX_STRANGER_MESSAGE_BYTES,
  firstBytes: FIRST_BYTES,
};
const TRUSTED: Admission = {
  ...WITHOUT_ACCOUNT,
  maxMessageBytes: MAX_MESSAGE_BYTES,
  // A manager's message gets its whole memory at once, so that raft's data is not copied twice.
  firstBytes: MAX_MESSAGE_BYTES,
};

export class CallerQuota {
  private readonly workers = new Map<string, Account>();

  /** Opens a call for the peer of a connection. Throws `too-many-calls`. */
  enter(peer: Peer): Admission {
    if (peer.kind === 'stranger') {
      return STRANGER;
    }
    return peer.kind === 'node' && peer.role === 'worker' ? this.open(peer.nodeId) : TRUSTED;
  }

  private open(nodeId: string): Admission {
    const account = this.workers.get(nodeId) ?? { calls: 0, bytes: 0 };
    if (account.calls >= MAX_CALLS_PER_WORKER) {
      throw tooManyCalls(MAX_CALLS_PER_WORKER);
    }
    account.calls += 1;
    this.workers.set(nodeId, account);
    let isOpen = true;
    return {
      maxMessageBytes: MAX_MESSAGE_BYTES,
      firstBytes: FIRST_BYTES,
      budget: {
        take: (bytes) => {
          const fits = account.bytes + bytes <= MAX_UNREAD_BYTES_PER_WORKER;
          account.bytes += fits ? bytes : 0;
          return fits;
        },
        give: (bytes) => {
          account.bytes -= bytes;
        },
      },
      leave: () => {
        account.calls -= isOpen ? 1 : 0;
        isOpen = false;
        if (account.calls === 0) {
          this.workers.delete(nodeId);
        }
      },
    };
  }
}
