// Judges the backups: data without one, a failed one, an old one, and what they leave out. Pure.
import { namesText } from '../formats/amount_text.ts';
import {
  type BackupState,
  type BackupStatus,
  backupState,
  BEFORE_LOADING,
  type DataBackup,
  GAP_CURES,
  GAP_REASONS,
  gapsOf,
  SURPRISING_GAPS,
} from '../api/backups.ts';
import { EXCLUDE_LABEL } from '../model/volumes/backup.ts';
import { dataText } from '../model/volumes/volume.ts';
import { type Finding, spanText } from './finding.ts';

const WAYS_BACK = {
  files: '`skein volume restore` brings the earlier data back.',
  dump: `\`skein volume restore --stdout\` gives you the earlier dump, which you must load yourself. ${BEFORE_LOADING}.`,
};

export function* checkBackups(status: BackupStatus, now: number): Generator<Finding> {
  const { Cluster, Data, PausedTasks = [] } = status;
  const wanted = Data.filter(({ Method }) => Method !== 'excluded');
  const textOf = (data: readonly DataBackup[]) => namesText(data.map(({ Name }) => dataText(Name)));
  const dataThatIs = (state: BackupState) =>
    textOf(wanted.filter((one) => one.EarlierAt === undefined && backupState(one, now) === state));
  if (Cluster?.Paused) {
    const problem = 'This cluster was restored, and makes no backups. Resume them when its data is right.';
    yield { ...finding('backup-paused', 'warning', problem, 'resume'), aspect: 'paused' };
    return;
  }
  if (dataThatIs('none') !== '') {
    yield finding(
      'backup-none',
      'note',
      `There is no backup of ${dataThatIs('none')}.`,
      Cluster === undefined ? 'set --help' : 'now',
    );
  }
  if (Cluster === undefined) {
    const saved = textOf(wanted.filter(({ GoodAt }) => GoodAt > 0));
    if (saved !== '') {
      yield finding(
        'backup-none',
        'note',
        `Backups are off. Their former target has the last one of ${saved}.`,
        'set --help',
      );
    }
    return;
  }
  for (const [method, way] of Object.entries(WAYS_BACK)) {
    const anew = textOf(
      wanted.filter(({ EarlierAt, Method, Holds = Method }) => EarlierAt !== undefined && Holds === method),
    );
    if (anew !== '') {
      yield finding(
        'backup-none',
        'note',
        `The backups of ${anew} have earlier data, and not yet the present one. ${way}`,
        'ls',
      );
    }
  }
  if (PausedTasks.length > 0) {
    yield finding('backup-running', 'note', `A backup has paused ${namesText(PausedTasks)}.`, 'status');
  }
  yield* checkLeftOut(status);
  const age =
    Cluster.GoodAt === 0
      ? 'There is no complete backup.'
      : `The last complete backup is ${spanText(now - Cluster.GoodAt)} old.`;
  if (Cluster.Error !== '') {
    yield finding(
      'backup-failed',
      'warning',
      `The last backup has failed: ${Cluster.Error.replaceAll('\n', '. ')}. ${age}`,
      'now',
    );
  } else if (backupState(Cluster, now) === 'old') {
    yield finding('backup-failed', 'warning', `A backup is overdue. ${age}`, 'now');
  } else if (dataThatIs('old') !== '') {
    yield finding('backup-failed', 'warning', `The backup of ${dataThatIs('old')} is old.`, 'now');
  }
  if (Cluster.PruneError !== '') {
    yield finding('backup-failed', 'note', `Old backups were not removed: ${Cluster.PruneError}`, 'ls');
  }
}

function* checkLeftOut(status: BackupStatus): Generator<Finding> {
  for (const { reason, names } of gapsOf(status)) {
    const severity = SURPRISING_GAPS.includes(reason) ? 'warning' : 'note';
    const problem = `Backups leave out ${names}, because ${GAP_REASONS[reason]}. To have it saved, ${GAP_CURES[reason]}. If it needs no backup, mount it read-only, or name its path in the container in the label ${EXCLUDE_LABEL}.`;
    yield { ...finding('backup-gap', severity, problem, 'status'), aspect: reason };
  }
}

function finding(
  kind: Finding['kind'],
  severity: Finding['severity'],
  problem: string,
  verb: string,
): Finding {
  return { kind, severity, check: 'backups', node: '', problem, command: `skein backup ${verb}` };
}
