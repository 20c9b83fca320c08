// Writes what the store knows of backups: the settings, the outcomes, and the nodes that a restore has given up.
import { managerUpgradeProblem } from '../../shared/model/features.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { Node } from '../../shared/model/node.ts';
import { type BackupOutcome, type ClusterBackups, NO_OUTCOME } from '../../shared/model/volumes/backup.ts';
import type { BackupChange, BackupReport } from '../../shared/protocol/backup.ts';
import { nextTime } from '../../shared/schedule/times.ts';
import { beginningOf } from '../../shared/text.ts';
import { notSupported, precondition } from '../control/errors.ts';
import { localHomes } from '../homes/backups.ts';
import { copyOn, putCopy } from '../homes/records.ts';
import type { Store, WriteTransaction } from '../store/api.ts';
import { clusterOf } from '../store/the_cluster.ts';

const MAX_ERROR_LENGTH = 500;
/** Records in one transaction. */
const BATCH = 50;

/** @param series is used if the cluster has none */
export async function changeBackups(store: Store, change: BackupChange, series: Id): Promise<void> {
  const before = clusterOf(store.view)?.backups?.settings.target.repository;
  await store.update((tx) => putBackups(tx, changed(tx, change, series)));
  if (clusterOf(store.view)?.backups?.settings.target.repository !== before) {
    const data = localHomes(store.view).map(({ spec, copy }) => ({ name: spec.name, nodeId: copy.nodeId }));
    await putOutcomes(store, data, () => NO_OUTCOME);
  }
}

export async function recordBackup(store: Store, report: BackupReport): Promise<void> {
  const schedule = clusterOf(store.view)?.backups?.settings.schedule;
  if (schedule === undefined) {
    return;
  }
  const dueAt = nextAfter(schedule, store.now());
  // The next backup gets half a period, and as much time as this one took.
  const oldAt = Math.round((dueAt + nextAfter(schedule, dueAt)) / 2) + store.now() - report.startedAt;
  const outcome = (error: string, before = NO_OUTCOME): BackupOutcome =>
    error === ''
      ? { goodAt: report.startedAt, oldAt, error }
      : { ...before, error: beginningOf(error, MAX_ERROR_LENGTH) };
  await putOutcomes(store, report.data, ({ error }, before) => outcome(error, before));
  await store.update((tx) => {
    const backups = clusterOf(tx)?.backups;
    const pruneError = beginningOf(report.pruneError, MAX_ERROR_LENGTH);
    putBackups(
      tx,
      backups && { ...backups, dueAt, outcome: outcome(report.error, backups.outcome), pruneError },
    );
  });
}

/** The first write of a restored cluster. */
export function noteRestore(tx: WriteTransaction, series: Id, lost: readonly Node[]): void {
  const cluster = clusterOf(tx);
  if (cluster?.backups === undefined) {
    return;
  }
  const lostNodes = [
    ...(cluster.lostNodes ?? []),
    ...lost.map(({ id, description, spec }) => ({
      nodeId: id,
      hostname: description?.hostname ?? '',
      labels: spec.labels,
    })),
  ].filter(({ nodeId, labels }) => tx.volumesByNode(nodeId).length + Object.keys(labels).length > 0);
  const backups = { ...cluster.backups, series, isPaused: true };
  tx.update('cluster', { ...cluster, backups, ...(lostNodes.length > 0 && { lostNodes }) });
}

export async function inheritLabels(store: Store): Promise<void> {
  const heirs = new Map(
    Array.from(store.view.all('node'), ({ id, description }) => [description?.hostname, id]),
  );
  const lost = clusterOf(store.view)?.lostNodes ?? [];
  for (const { nodeId, hostname, labels } of lost.filter((one) => Object.keys(one.labels).length > 0)) {
    await store.update((tx) => {
      const [cluster, heir] = [clusterOf(tx), tx.get('node', heirs.get(hostname) ?? '')];
      if (cluster?.lostNodes !== undefined && heir !== undefined) {
        const lostNodes = cluster.lostNodes.map((one) =>
          one.nodeId === nodeId ? { ...one, labels: {} } : one,
        );
        tx.update('node', { ...heir, spec: { ...heir.spec, labels: { ...labels, ...heir.spec.labels } } });
        tx.update('cluster', { ...cluster, lostNodes });
      }
    });
  }
}

function changed(tx: WriteTransaction, change: BackupChange, series: Id): ClusterBackups | undefined {
  const before = clusterOf(tx)?.backups;
  if (change.kind === 'set') {
    const problem =
      before === undefined ? managerUpgradeProblem(tx.managers(), 'backups', 'a backup target') : undefined;
    if (problem !== undefined) {
      throw notSupported(problem);
    }
    const { settings } = change;
    const isSame = before?.settings.target.repository === settings.target.repository;
    return {
      settings,
      series: before?.series ?? series,
      isPaused: before?.isPaused ?? false,
      // A backup that gave way to this change stays due.
      dueAt:
        before?.settings.schedule === settings.schedule ? before.dueAt : nextAfter(settings.schedule, tx.now),
      outcome: isSame ? before.outcome : NO_OUTCOME,
      pruneError: '',
    };
  }
  if (change.kind === 'off') {
    return undefined;
  }
  if (before === undefined) {
    throw precondition('backups have no target: see `skein backup set --help`');
  }
  return { ...before, isPaused: false, dueAt: nextAfter(before.settings.schedule, tx.now) };
}

function putBackups(tx: WriteTransaction, backups: ClusterBackups | undefined): void {
  for (const { backups: _, ...cluster } of tx.all('cluster')) {
    tx.update('cluster', { ...cluster, ...(backups && { backups }) });
  }
}

async function putOutcomes<T extends { readonly name: string; readonly nodeId: Id }>(
  store: Store,
  data: readonly T[],
  outcomeOf: (one: T, before: BackupOutcome | undefined) => BackupOutcome,
): Promise<void> {
  for (let at = 0; at < data.length; at += BATCH) {
    await store.update((tx) => {
      for (const one of data.slice(at, at + BATCH)) {
        const copy = copyOn(tx, one.name, one.nodeId);
        if (copy !== undefined) {
          putCopy(tx, one.name, { ...copy, backup: outcomeOf(one, copy.backup) });
        }
      }
    });
  }
}

function nextAfter(expression: string, time: number): number {
  return nextTime({ expression, timeZone: 'UTC' }, time, time);
}
