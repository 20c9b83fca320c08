// Brings a node into a cluster for the first time, as its founder or by joining it: gets a certificate, starts the
// manager if the node is one, and saves both. `swarm_node.ts` removes all traces when this fails.
import type { Identity } from '../../shared/identity/identity.ts';
import type { ManagerStart } from '../../shared/protocol/manager_process.ts';
import type { JoinRequest } from '../api/backend.ts';
import { interfacesOf, type resolveAddresses } from '../host/addresses.ts';
import type { Renewals } from './certificate_keeper.ts';
import type { IdentityStore } from './identity_store.ts';
import type { ManagerSupervisor } from './manager_supervisor.ts';
import type { NodeState, StateFile } from './state_file.ts';
import { withdraw, type WithdrawDependencies } from './withdraw.ts';

type Addresses = ReturnType<typeof resolveAddresses>;

export interface Enrolment extends Renewals {
  join(request: {
    readonly addresses: readonly string[];
    readonly token: string;
    readonly availability: JoinRequest['availability'];
  }): Promise<Identity>;
}

export interface FirstEntryDependencies {
  readonly manager: Pick<ManagerSupervisor, 'start'>;
  readonly identities: Pick<IdentityStore, 'fresh' | 'save'>;
  readonly file: Pick<StateFile, 'save'>;
}

/** What a member of a cluster begins with. */
export interface FirstEntry {
  readonly identity: Identity;
  readonly state: NodeState;
}

/** This node becomes the only manager of a new cluster, or of a restored one. */
export async function foundCluster(
  { manager, identities, file }: FirstEntryDependencies,
  addresses: Addresses,
  start: Extract<ManagerStart, { kind: 'bootstrap' | 'restore' }>,
): Promise<FirstEntry> {
  const alone: NodeState = { ...addresses, interfaces: interfacesOf(addresses), managers: [] };
  const nodeId = await manager.start(alone, start);
  const state = { ...alone, managers: [{ nodeId, address: addresses.advertiseAddress }] };
  await file.save(state);
  const identity = await identities.fresh();
  await identities.save(identity);
  return { identity, state };
}

/** @param remotes `host:port` of the managers to ask */
export async function joinCluster(
  {
    clock,
    log,
    manager,
    identities,
    file,
    enrolment,
  }: FirstEntryDependencies & WithdrawDependencies & { readonly enrolment: Enrolment },
  addresses: Addresses,
  remotes: readonly string[],
  { joinToken, availability }: JoinRequest,
): Promise<FirstEntry> {
  const identity = await enrolment.join({ addresses: remotes, token: joinToken, availability });
  await identities.save(identity);
  const managers = remotes.map((address) => ({ nodeId: '', address }));
  const state = { ...addresses, interfaces: interfacesOf(addresses), managers };
  if (identity.role === 'manager') {
    await manager.start(state, { kind: 'join', managers: remotes }).catch(async (error: unknown) => {
      await withdraw({ clock, log }, identity, remotes);
      throw error;
    });
  }
  await file.save(state);
  return { identity, state };
}
