// The calls on grants and allowances, as the leader answers them.
import { SkeinError } from '../../shared/errors.ts';
import { newId } from '../../shared/ids.ts';
import {
  type Access,
  type Allowance,
  allowancesAmong,
  type GrantSpec,
  grantsAmong,
} from '../../shared/model/access.ts';
import { same } from '../../shared/model/same.ts';
import type { AccessService, AccessState, Intent } from '../../shared/protocol/access.ts';
import type { Reference } from '../../shared/protocol/control.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import type { Random } from '../../shared/random.ts';
import { notSupported } from '../control/errors.ts';
import type { RaftNode } from '../raft/api.ts';
import type { ReadView, Store } from '../store/api.ts';
import { checkAllowance } from './allowance_checks.ts';
import { checkGrant } from './grant_checks.ts';
import { accessState, accessUpgradeProblem } from './state.ts';
import { wardenOf } from './warden.ts';

/** The store stamps a record when it is committed. */
const UNSTAMPED = { version: 0, createdAt: 0, updatedAt: 0 };

export interface AccessCallsDependencies {
  readonly store: Store;
  readonly raft: Pick<RaftNode, 'readBarrier'>;
  readonly random: Random;
}

export class AccessCalls implements AccessService {
  private readonly dependencies: AccessCallsDependencies;

  constructor(dependencies: AccessCallsDependencies) {
    this.dependencies = dependencies;
  }

  async list({ signal }: CallContext): Promise<AccessState> {
    await this.dependencies.raft.readBarrier(signal);
    return accessState(this.dependencies.store.view);
  }

  async addGrant(asked: GrantSpec): Promise<void> {
    const { store, random } = this.dependencies;
    await store.update((tx) => {
      checkManagers(tx);
      const spec = checkGrant(asked, grantsAmong(tx.all('access')));
      tx.create('access', { id: newId(random), meta: UNSTAMPED, kind: 'grant', spec });
    });
  }

  async removeGrant({ ref }: Reference): Promise<void> {
    await this.dependencies.store.update((tx) => {
      const grant = grantNamed(tx, ref);
      if (grant === undefined) {
        throw new SkeinError(
          'not-found',
          'no-such-grant',
          `no grant is named ${ref}: see \`skein access ls\``,
        );
      }
      tx.remove('access', grant.id);
    });
  }

  async allow(allowance: Allowance): Promise<void> {
    const { store, random } = this.dependencies;
    await store.update((tx) => {
      checkManagers(tx);
      if (recordOf(tx, allowance) === undefined) {
        checkAllowance(allowance, allowancesAmong(tx.all('access')));
        tx.create('access', { id: newId(random), meta: UNSTAMPED, kind: 'allowance', allowance });
      }
    });
  }

  async disallow(allowance: Allowance): Promise<void> {
    await this.dependencies.store.update((tx) => {
      const record = recordOf(tx, allowance);
      if (record === undefined) {
        throw new SkeinError(
          'not-found',
          'no-such-allowance',
          'that is not allowed now: see `skein access ls`',
        );
      }
      tx.remove('access', record.id);
    });
  }

  async judge(intent: Intent, { peer, signal }: CallContext): Promise<void> {
    const { raft, store } = this.dependencies;
    await raft.readBarrier(signal);
    const warden = wardenOf(store.view, peer, store.timeOfDay());
    warden?.refuse(warden.intent(intent));
  }
}

function checkManagers(view: ReadView): void {
  const problem = accessUpgradeProblem(view);
  if (problem !== undefined) {
    throw notSupported(problem);
  }
}

function grantNamed(view: ReadView, name: string): Access | undefined {
  return grantsAmong(view.all('access')).find(({ spec }) => spec.name === name);
}

function recordOf(view: ReadView, allowance: Allowance): Access | undefined {
  return [...view.all('access')].find((one) => one.kind === 'allowance' && same(one.allowance, allowance));
}
