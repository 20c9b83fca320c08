// The identity of this node: its certificate, its key and the trusted roots. CurrentIdentity lets a renewal or a
// new root replace them while servers and clients run.
import type { Id } from '../model/meta.ts';
import type { NodeRole } from '../model/node.ts';

export interface Identity {
  readonly nodeId: Id;
  readonly clusterId: Id;
  /** Role that the certificate carries. */
  readonly role: NodeRole;
  /** PEM, leaf first, then intermediates. */
  readonly certificateChainPem: string;
  /** PKCS#8 PEM. */
  readonly keyPem: string;
  /** PEM of every trusted root: one, or two while the root is being rotated. */
  readonly rootPem: string;
}

/** The identity in use now; servers and clients ask it at every new connection. */
export class CurrentIdentity {
  private current: Identity;
  private readonly listeners = new Set<(identity: Identity) => void>();
  private readonly derivations = new Map<unknown, unknown>();

  constructor(identity: Identity) {
    this.current = identity;
  }

  get(): Identity {
    return this.current;
  }

  /** The result of `derive` for the present identity, computed once. Pass the same function each time. */
  derived<T>(derive: (identity: Identity) => T): T {
    if (!this.derivations.has(derive)) {
      this.derivations.set(derive, derive(this.current));
    }
    return this.derivations.get(derive) as T;
  }

  /** Replaces the identity and tells every listener; existing connections stay. */
  set(identity: Identity): void {
    this.current = identity;
    this.derivations.clear();
    for (const listener of this.listeners) {
      listener(identity);
    }
  }

  /** Calls the listener after each replacement. Returns a function that removes it. */
  onChange(listener: (identity: Identity) => void): () => void {
    this.listeners.add(listener);
    return () => {
      this.listeners.delete(listener);
    };
  }
}
