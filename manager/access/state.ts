// Reads grants and allowances from the store.
import { grantEnded } from '../../shared/access/errors.ts';
import { type GrantSpec, hasEnded } from '../../shared/model/access.ts';
import { managerUpgradeProblem } from '../../shared/model/features.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { AccessState } from '../../shared/protocol/access.ts';
import type { ReadView } from '../store/api.ts';

export function accessState(view: ReadView): AccessState {
  // A manager that has not described itself is joining. Raft admits none of an earlier release while there are grants.
  const described = view.managers().filter(({ description }) => description !== undefined);
  const upgradeProblem = managerUpgradeProblem(described, 'access', 'a grant') ?? '';
  return { records: [...view.all('access')], upgradeProblem };
}

export function accessUpgradeProblem(view: ReadView): string | undefined {
  return managerUpgradeProblem(view.managers(), 'access', 'a grant');
}

/** @throws SkeinError `grant-ended` */
export function livingGrant(view: ReadView, grantId: Id, now: number): GrantSpec {
  const record = view.get('access', grantId);
  if (record?.kind !== 'grant' || hasEnded(record.spec, now)) {
    throw grantEnded(record?.kind === 'grant' ? record.spec.name : '');
  }
  return record.spec;
}
