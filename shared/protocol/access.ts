// The calls on grants and allowances.
import type { Access, Allowance, GrantSpec } from '../model/access.ts';
import type { Reference } from './control.ts';
import type { CallContext } from './peer.ts';

export interface AccessState {
  readonly records: readonly Access[];
  /** Names a manager that would not enforce the roles, and what to do. Empty if there is none. */
  readonly upgradeProblem: string;
}

/** The leader answers. */
export interface AccessService {
  list(context: CallContext): Promise<AccessState>;
  addGrant(spec: GrantSpec, context: CallContext): Promise<void>;
  removeGrant(name: Reference, context: CallContext): Promise<void>;
  allow(allowance: Allowance, context: CallContext): Promise<void>;
  disallow(allowance: Allowance, context: CallContext): Promise<void>;
}

/** Each manager answers its own daemon from its copy of the store, so grants work during an election. */
export interface AccessFeedService {
  /** The state now, and again after each change. */
  watch(context: CallContext): AsyncIterable<AccessState>;
}
