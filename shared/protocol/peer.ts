// The caller of a method, according to its verified certificate or the local socket.
import type { Id } from '../model/meta.ts';
import type { NodeRole } from '../model/node.ts';

export type Peer =
  /** The node's own daemon over the unix socket of its manager. With a grant it calls for a client with fewer rights. */
  | { readonly kind: 'local'; readonly grantId?: Id }
  | {
      readonly kind: 'node';
      readonly nodeId: Id;
      readonly role: NodeRole;
      readonly clusterId: Id;
      readonly address: string;
    }
  /** No certificate: only the joining calls accept it. */
  | { readonly kind: 'stranger'; readonly address: string };

export interface CallContext {
  readonly peer: Peer;
  readonly signal: AbortSignal;
  /**
   * A cheaper listener of `signal`. Calls once with the reason, at once if the call has ended. Returns a function
   * that removes the listener. Only contexts of received calls have it; `whenEnded` in shared/rpc works with all.
   */
  whenEnded?(listener: (reason: unknown) => void): () => void;
  /** True when a manager has forwarded the call for `peer`. It must not be forwarded again. */
  readonly forwarded?: boolean;
}
