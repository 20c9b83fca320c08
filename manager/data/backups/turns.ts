// Begins backups and restores, and says which of them may run beside each other. docs/design/backups.md has the rule.
import { managerUpgradeProblem } from '../../../shared/model/features.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { dataClaim, type Operation } from '../../../shared/model/operation.ts';
import { BACKUPS_CLAIM, NEW_BACKUP, type RestoreDetails } from '../../../shared/model/volumes/backup_work.ts';
import { same } from '../../../shared/model/same.ts';
import { namesText } from '../../../shared/formats/amount_text.ts';
import { shortId } from '../../../shared/formats/units.ts';
import type { BackupWork, BeginRequest, Begun } from '../../../shared/protocol/backup.ts';
import { backupFailed } from './errors.ts';
import { beginOperation, openOperations } from '../../operations/records.ts';
import type { ReadView, WriteTransaction } from '../../store/api.ts';
import { clusterOf } from '../../store/the_cluster.ts';

type Open = Operation & BackupWork;

export function openWork(view: ReadView): readonly Open[] {
  return openOperations(view).filter((one) => one.kind === 'backup' || one.kind === 'restore');
}

/** @param data what a restore would bring back now, with its homes */
export function beginWork(
  tx: WriteTransaction,
  id: Id,
  { wish, author }: BeginRequest,
  data: RestoreDetails['homes'],
): Begun {
  const backups = clusterOf(tx)?.backups;
  if (backups === undefined) {
    throw backupFailed('backups have no target: see `skein backup set --help`');
  }
  if (wish.kind === 'backup' && backups.isPaused) {
    throw backupFailed(
      'this cluster was restored, so it makes no backups yet: check its data, then run `skein backup resume`',
    );
  }
  const { work, subject, claims } = formOf(wish, data);
  if (managerUpgradeProblem(tx.managers(), 'operations', '') !== undefined) {
    return { id: '', work };
  }
  const twin = openWork(tx).find((open) => doesTheSame(open, work));
  if (twin !== undefined) {
    return { id: twin.id, work };
  }
  endScheduled(tx, `it gave way to ${author}`);
  beginOperation(tx, { ...work, id, subject, claims, author });
  return { id, work };
}

/** For a change of the settings. A scheduled backup stays due. */
export function makeRoom(tx: WriteTransaction): void {
  endScheduled(tx, 'it gave way to a change of the settings');
  const [open] = openWork(tx);
  if (open !== undefined) {
    throw underWay(open);
  }
}

/** A restore takes no lock in the repository, so nothing may be deleted while one waits or runs. */
export function requireNoRestore(view: ReadView): void {
  const restore = openWork(view).find(({ kind }) => kind === 'restore');
  if (restore !== undefined) {
    throw underWay(restore);
  }
}

export function isForgetting(view: ReadView): boolean {
  return openWork(view).some((open) => open.kind === 'backup' && open.backup.phase === 'forgetting');
}

export function isBeingRestored(view: ReadView, name: string): boolean {
  return openWork(view).some(
    (open) =>
      open.kind === 'restore' &&
      open.state === 'running' &&
      open.claims.includes(dataClaim(name)) &&
      !open.restore.restored.includes(name),
  );
}

/** A saved state has the backup that saved it, and perhaps a restore. Both have long ended. */
export function endWorkOfSavedState(tx: WriteTransaction): void {
  for (const open of openWork(tx)) {
    tx.update('operation', {
      ...open,
      state: 'cancelled',
      error: 'the cluster was restored from a state of its time',
    });
  }
}

function formOf(wish: BeginRequest['wish'], data: RestoreDetails['homes']) {
  const claims = [BACKUPS_CLAIM];
  switch (wish.kind) {
    case 'backup': {
      const backup = { ...NEW_BACKUP, isScheduled: wish.isScheduled };
      return { work: { kind: 'backup', backup } as const, subject: 'the cluster', claims };
    }
    case 'forget': {
      const backup = { ...NEW_BACKUP, phase: 'tidying', forgets: wish.ids } as const;
      return { work: { kind: 'backup', backup } as const, subject: `forget ${namesText(wish.ids)}`, claims };
    }
    case 'restore': {
      const { names, node, as, backup, at } = wish;
      const restore: RestoreDetails = {
        names,
        node,
        as,
        backup,
        ...(at !== undefined && { at }),
        homes: names.length > 0 && as === '' ? data : [],
        latestAt: 0,
        restored: [],
        lacks: [],
      };
      return {
        work: { kind: 'restore', restore } as const,
        subject: names.length === 0 ? 'all lost data' : `${namesText(names)}${as && ` as ${as}`}`,
        claims: [...new Set(as === '' ? data.map(({ name }) => name) : [as])].map(dataClaim),
      };
    }
  }
}

/** People repeat a restore when their connection has dropped. A second `backup now` must save what was written since. */
function doesTheSame(open: Open, work: BackupWork): boolean {
  if (work.kind === 'backup') {
    return work.backup.isScheduled && open.kind === 'backup';
  }
  const asked = ({ names, node, as, backup, at }: RestoreDetails) => [names, node, as, backup, at];
  return open.kind === 'restore' && open.cancelledBy === '' && same(asked(open.restore), asked(work.restore));
}

function endScheduled(tx: WriteTransaction, error: string): void {
  for (const open of openWork(tx)) {
    if (open.kind === 'backup' && open.backup.isScheduled && open.cancelledBy === '') {
      tx.update('operation', { ...open, state: 'cancelled', error, backup: { ...open.backup, saved: [] } });
    }
  }
}

function underWay({ kind, id }: Open) {
  return backupFailed(
    `a ${kind} is under way: try again when it has ended, or end it with \`skein operation cancel ${shortId(id)}\``,
  );
}
