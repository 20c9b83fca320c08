// The calls on grants and allowances.
import type { Access, Allowance, GrantSpec } from '../model/access.ts';
import type { Id } from '../model/meta.ts';
import type { NetworkSpec } from '../model/networks/network.ts';
import type { ConfigSpec, SecretSpec } from '../model/secret.ts';
import type { ServiceSpec } from '../model/service.ts';
import type { Reference } from './control.ts';
import type { CallContext } from './peer.ts';

export interface AccessState {
  readonly records: readonly Access[];
  /** Names a manager that would not enforce the roles, and what to do. Empty if there is none. */
  readonly upgradeProblem: string;
}

/** What a client is about to ask for. A service, secret or config replaces the one of its name. */
export interface Intent {
  readonly services: readonly ServiceSpec[];
  readonly removedServices: readonly Id[];
  readonly networks: readonly NetworkSpec[];
  /** Only a certificate needs its data. */
  readonly secrets: readonly SecretSpec[];
  readonly configs: readonly ConfigSpec[];
  /** Names of volumes that must belong to the caller's stacks. */
  readonly volumes: readonly string[];
}

/** The leader answers. */
export interface AccessService {
  list(context: CallContext): Promise<AccessState>;
  addGrant(spec: GrantSpec, context: CallContext): Promise<void>;
  removeGrant(name: Reference, context: CallContext): Promise<void>;
  allow(allowance: Allowance, context: CallContext): Promise<void>;
  disallow(allowance: Allowance, context: CallContext): Promise<void>;
  /** Changes nothing. Refuses what the caller's grant does not allow, and names all that is missing. */
  judge(intent: Intent, context: CallContext): Promise<void>;
}

/** Each manager answers its own daemon from its copy of the store, so grants work during an election. */
export interface AccessFeedService {
  /** The state now, and again after each change. */
  watch(context: CallContext): AsyncIterable<AccessState>;
}
