// Writes what the store knows of backups: the settings, the outcomes, and the nodes that a restore has given up.
import { type Feature, managerUpgradeProblem } from '../../../shared/model/features.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Node } from '../../../shared/model/node.ts';
import {
  type BackupOutcome,
  type BackupSettings,
  type ClusterBackups,
  markText,
  NO_OUTCOME,
} from '../../../shared/model/volumes/backup.ts';
import type { Copy } from '../../../shared/model/volumes/volume.ts';
import type { BackupChange, BackupReport, RepositoryContents } from '../../../shared/protocol/backup.ts';
import { beginningOf } from '../../../shared/text.ts';
import { notSupported, precondition } from '../../control/errors.ts';
import { imageVolumesAmong } from '../backup_status/backup_gaps.ts';
import { localHomes, managersKnowChecks } from '../backup_status/backups.ts';
import { lineageOf } from '../homes/marks.ts';
import { changeHome } from '../homes/change_home.ts';
import { copyOn } from '../homes/records.ts';
import type { Store, WriteTransaction } from '../../store/api.ts';
import { clusterOf } from '../../store/the_cluster.ts';
import {
  lastSaved,
  nextAfter,
  oldAfter,
  savedNames,
  withLastGood,
} from '../backup_status/backup_outcomes.ts';
import { withCheck, withoutVerdicts, withRestore, withVerdictsOn } from './soundness.ts';
import { endWorkOfSavedState, makeRoom } from './turns.ts';

/** The store, or an attempt's way to it. */
export type Writer = Pick<Store, 'view' | 'timeOfDay'> & {
  update(write: (tx: WriteTransaction) => void): Promise<void>;
};

const MAX_ERROR_LENGTH = 500;
/** Records in one transaction. */
const BATCH = 50;
const NO_CONTENTS: RepositoryContents = { id: '', completeAt: 0, times: [], ids: [], data: [] };

/** @param series is used if the cluster has none */
export async function changeBackups(store: Writer, change: BackupChange, series: Id): Promise<void> {
  const before = clusterOf(store.view)?.backups;
  const contents = contentsAfter(change, before);
  await store.update((tx) => {
    if (change.kind === 'set' || change.kind === 'resume' || change.kind === 'off') {
      makeRoom(tx);
    }
    const backups = changed(tx, change, series);
    putBackups(tx, backups && contents ? withContents(tx, backups, contents) : backups);
  });
  const schedule = clusterOf(store.view)?.backups?.settings.schedule;
  if (contents === undefined || schedule === undefined) {
    return;
  }
  const byName = new Map<string, RepositoryContents['data']>();
  for (const one of contents.data) {
    byName.set(one.name, [...(byName.get(one.name) ?? []), one]);
  }
  const isSame = change.kind !== 'set' || isSameTarget(before, change.settings);
  const homes = localHomes(store.view).map(({ spec, copy }) => ({ name: spec.name, nodeId: copy.nodeId }));
  await putOutcomes(store, homes, ({ name, nodeId }, copy) => {
    const home = { nodeId, marks: lineageOf(copy).map(markText), backup: copy.backup ?? NO_OUTCOME };
    const last = lastSaved(home, { times: contents.times, data: byName.get(name) ?? [] });
    // The repository also lists a backup that has failed its check. The one before it stays the last good one.
    const { goodAt, error } = home.backup;
    const sinceGood = contents.times.slice(0, Math.max(0, contents.times.indexOf(goodAt)));
    const hasFailedSince = isSame && error !== '' && sinceGood.includes(last.time);
    return hasFailedSince ? home.backup : withLastGood(isSame ? copy.backup : undefined, last, schedule);
  });
}

/** @param close commits the last write, which has the outcome of the whole backup */
export async function recordBackup(store: Writer, report: BackupReport, close = store): Promise<void> {
  const schedule = clusterOf(store.view)?.backups?.settings.schedule;
  if (schedule !== undefined) {
    const tried = { startedAt: report.startedAt, schedule, now: store.timeOfDay() };
    await putOutcomes(store, report.data, ({ error, holds }, copy) => ({
      ...outcomeOf(tried, error, copy.backup),
      ...(error === '' && { holds }),
    }));
  }
  await close.update((tx) => recordOutcome(tx, report));
}

export function recordOutcome(
  tx: WriteTransaction,
  { startedAt, error, pruneError }: Omit<BackupReport, 'data'>,
): void {
  const backups = clusterOf(tx)?.backups;
  if (backups !== undefined) {
    const { schedule } = backups.settings;
    const wasTried = startedAt !== 0;
    putBackups(tx, {
      ...backups,
      dueAt: wasTried ? nextAfter(schedule, tx.timeOfDay) : backups.dueAt,
      outcome: outcomeOf({ startedAt, schedule, now: tx.timeOfDay }, error, backups.outcome),
      pruneError: beginningOf(pruneError, MAX_ERROR_LENGTH),
    });
  }
}

export function skipDueBackup(tx: WriteTransaction): void {
  const backups = clusterOf(tx)?.backups;
  if (backups !== undefined) {
    putBackups(tx, { ...backups, dueAt: nextAfter(backups.settings.schedule, tx.timeOfDay) });
  }
}

function outcomeOf(
  {
    startedAt,
    schedule,
    now,
  }: { readonly startedAt: number; readonly schedule: string; readonly now: number },
  error: string,
  before = NO_OUTCOME,
): BackupOutcome {
  // The next backup may take as long as this one.
  const oldAt = oldAfter(schedule, now) + Math.max(0, now - startedAt);
  return error === ''
    ? { goodAt: startedAt, oldAt, error }
    : { ...before, error: beginningOf(error, MAX_ERROR_LENGTH) };
}

/** For a home that has just got the files of the backup of that time. Later backups have other data. */
export function noteRestoredFiles(tx: WriteTransaction, name: string, nodeId: Id, time: number): void {
  const copy = copyOn(tx, name, nodeId);
  const schedule = clusterOf(tx)?.backups?.settings.schedule;
  if (copy !== undefined && schedule !== undefined) {
    putOutcome(tx, name, copy, withLastGood(copy.backup, { time, holds: 'files' }, schedule));
  }
}

/** The first write of a restored cluster. */
export function noteRestore(tx: WriteTransaction, series: Id, lost: readonly Node[]): void {
  endWorkOfSavedState(tx);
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
  // The state may come from a copy of the repository, which has another id.
  const { repositoryId: _, ...stored } = withoutVerdicts(cluster.backups);
  // A copy is younger than its original, even if a wrong clock has dated that.
  const seriesAt = Math.max(tx.timeOfDay, (stored.seriesAt ?? 0) + 1);
  const backups = { ...stored, series, seriesAt, isPaused: true };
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

function managersKnowRules(tx: WriteTransaction): boolean {
  return managerUpgradeProblem(tx.managers(), 'backup-rules', '') === undefined;
}

function isSameTarget(before: ClusterBackups | undefined, { target }: BackupSettings): boolean {
  return before?.settings.target.repository === target.repository;
}

/** Undefined: the store knows them. Nothing is known of a new target that was not opened. */
function contentsAfter(
  change: BackupChange,
  before: ClusterBackups | undefined,
): RepositoryContents | undefined {
  if (change.kind === 'set') {
    return change.contents ?? (isSameTarget(before, change.settings) ? undefined : NO_CONTENTS);
  }
  return change.kind === 'contents' ? change.contents : undefined;
}

function withContents(
  tx: WriteTransaction,
  before: ClusterBackups,
  contents: RepositoryContents,
): ClusterBackups {
  const { repositoryId: _id, saved: _saved, ...backups } = withVerdictsOn(before, contents);
  const isKnown = managersKnowRules(tx);
  return {
    ...backups,
    outcome: withLastGood(backups.outcome, { time: contents.completeAt }, backups.settings.schedule),
    ...(isKnown && contents.id !== '' && { repositoryId: contents.id }),
    ...(isKnown && contents.data.length > 0 && { saved: savedNames(contents.data) }),
  };
}

function changed(tx: WriteTransaction, change: BackupChange, series: Id): ClusterBackups | undefined {
  const before = clusterOf(tx)?.backups;
  if (change.kind === 'set') {
    const { settings } = change;
    requireUpgrade(tx, before, settings);
    return {
      ...before,
      settings,
      series: before?.series ?? series,
      ...(before === undefined && managersKnowChecks(tx) && { seriesAt: tx.timeOfDay }),
      isPaused: before?.isPaused ?? false,
      // A backup that gave way to this change stays due.
      dueAt:
        before?.settings.schedule === settings.schedule
          ? before.dueAt
          : nextAfter(settings.schedule, tx.timeOfDay),
      outcome: before !== undefined && isSameTarget(before, settings) ? before.outcome : NO_OUTCOME,
      pruneError: '',
    };
  }
  if (change.kind === 'off') {
    return undefined;
  }
  if (before === undefined) {
    throw precondition('backups have no target: see `skein backup set --help`');
  }
  if (change.kind === 'unnamed') {
    const { imageVolumes: _, ...backups } = before;
    const imageVolumes = managersKnowRules(tx) ? imageVolumesAmong(tx, change.volumes) : [];
    return { ...backups, ...(imageVolumes.length > 0 && { imageVolumes }) };
  }
  if (change.kind === 'chosen') {
    return { ...before, restoredFrom: change.backup };
  }
  if (change.kind === 'checked' && managersKnowChecks(tx)) {
    return withCheck(before, change.check);
  }
  if (change.kind === 'read' && managersKnowChecks(tx)) {
    return withRestore(before, change.restore);
  }
  return change.kind === 'resume'
    ? { ...before, isPaused: false, dueAt: nextAfter(before.settings.schedule, tx.timeOfDay) }
    : before;
}

function requireUpgrade(
  tx: WriteTransaction,
  before: ClusterBackups | undefined,
  settings: BackupSettings,
): void {
  const needs: readonly (readonly [isUsed: boolean, Feature, part: string])[] = [
    [before === undefined, 'backups', 'a backup target'],
    [settings.periods !== undefined, 'backup-rules', 'keeping backups by hours, days, weeks or months'],
    [settings.isAppendOnly === true, 'backup-rules', 'an append-only target'],
  ];
  for (const [isUsed, feature, part] of needs) {
    const problem = isUsed ? managerUpgradeProblem(tx.managers(), feature, part) : undefined;
    if (problem !== undefined) {
      throw notSupported(problem);
    }
  }
}

function putBackups(tx: WriteTransaction, backups: ClusterBackups | undefined): void {
  for (const { backups: _, ...cluster } of tx.all('cluster')) {
    tx.update('cluster', { ...cluster, ...(backups && { backups }) });
  }
}

async function putOutcomes<T extends { readonly name: string; readonly nodeId: Id }>(
  store: Writer,
  data: readonly T[],
  outcomeFor: (one: T, copy: Copy) => BackupOutcome,
): Promise<void> {
  for (let at = 0; at < data.length; at += BATCH) {
    await store.update((tx) => {
      for (const one of data.slice(at, at + BATCH)) {
        const copy = copyOn(tx, one.name, one.nodeId);
        if (copy !== undefined) {
          putOutcome(tx, one.name, copy, outcomeFor(one, copy));
        }
      }
    });
  }
}

function putOutcome(tx: WriteTransaction, name: string, copy: Copy, outcome: BackupOutcome): void {
  const { holds: _, ...ofEveryRelease } = outcome;
  changeHome(tx, 'noted', name, { ...copy, backup: managersKnowRules(tx) ? outcome : ofEveryRelease });
}
